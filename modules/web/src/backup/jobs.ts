// Backup jobs: what they select, and the requests that edit and run them.
import type { BackupJobRow } from '../api/answers';
import { edits, filled, isOn, type Values } from '../api/edit';
import type { Guest } from '../guests/guests';
import type { Option } from '../ui/Field.svelte';
import { list, n, t } from '../ui/words';

/** A row of /cluster/backup, with any options of vzdump. */
export type Job = BackupJobRow;

export const text = (job: Job | undefined, option: string) => String(job?.[option] ?? '');

const ids = (job: Job | undefined, option: string) =>
  text(job, option)
    .split(/[,; ]+/)
    .filter(Boolean);

/** Older jobs have days and a time instead. */
export const scheduleOf = (job: Job) => text(job, 'schedule') || `${text(job, 'dow')} ${text(job, 'starttime')}`.trim();

/** Older jobs have a number of files instead. */
export const retentionOf = (job: Job) => text(job, 'prune-backups') || (text(job, 'maxfiles') && `keep-last=${job.maxfiles}`);

export const nameOf = (job: Job) => (job.comment ? `${job.comment} (${job.id})` : job.id);

export interface Selection {
  /** With `none`, the job saves only the cluster's configuration. */
  mode: 'all' | 'selected' | 'pool' | 'none';
  pool: string;
  selected: string[];
  excluded: string[];
}

export function selectionOf(job?: Job): Selection {
  const excluded = ids(job, 'exclude');
  const rest = isOn(job?.['cluster-config']) && !isOn(job?.all) && excluded.length === 0 ? 'none' : 'all';
  const mode = ids(job, 'vmid').length ? 'selected' : text(job, 'pool') ? 'pool' : rest;
  return {
    mode,
    pool: text(job, 'pool'),
    selected: ids(job, 'vmid').filter(id => !excluded.includes(id)),
    excluded: mode === 'selected' ? [] : excluded,
  };
}

const joined = (vmids: string[]) => vmids.toSorted((a, b) => Number(a) - Number(b)).join(',');

export const selectionValues = ({ mode, pool, selected, excluded }: Selection): Values => ({
  all: mode === 'all' ? '1' : '',
  pool: mode === 'pool' ? pool : '',
  vmid: mode === 'selected' ? joined(selected) : '',
  exclude: mode === 'selected' || mode === 'none' ? '' : joined(excluded),
});

const NAMES_SHOWN = 3;

export function selectionText(job: Job, guests: Guest[]): string {
  const { mode, pool, selected, excluded } = selectionOf(job);
  if (mode === 'none') {
    return t('Only the cluster configuration');
  }
  const named = (vmids: string[]) =>
    vmids.length > NAMES_SHOWN
      ? n(vmids.length, '{n} guest', '{n} guests')
      : list(vmids.map(id => guests.find(guest => String(guest.vmid) === id)?.name || id));
  const base = mode === 'selected' ? named(selected) : mode === 'pool' ? t('pool {name}', { name: pool }) : t('all guests');
  const chosen = excluded.length ? t('{guests} except {others}', { guests: base, others: named(excluded) }) : base;
  return job.node ? t('{state} on {nodes}', { state: chosen, nodes: text(job, 'node') }) : chosen;
}

/** Options that together say one thing, with the older ones that the form reads but does not write. */
const GROUPS = [
  ['all', 'pool', 'vmid', 'exclude'],
  ['schedule', 'dow', 'starttime'],
  ['prune-backups', 'maxfiles'],
];

/** The parameters of a PUT. If one option of a group changes, the whole group is made to say what the form shows. */
export function jobEdits(job: Job, before: Values, after: Values): Values {
  const touched = GROUPS.filter(group => group.some(option => before[option] !== after[option])).flat();
  const each = (value: (option: string) => string) => Object.fromEntries(touched.map(option => [option, value(option)]));
  return edits({ ...before, ...each(option => text(job, option)) }, { ...after, ...each(option => after[option] ?? '') });
}

const NOT_OF_A_RUN = ['id', 'type', 'enabled', 'next-run', 'schedule', 'dow', 'starttime', 'repeat-missed', 'comment'];

/** The parameters of vzdump for a job's run on one node. @param own the job's guests on that node */
export function runValues(job: Job, own: Guest[]): Values {
  const values = Object.fromEntries(
    Object.keys(job)
      .filter(option => !NOT_OF_A_RUN.includes(option))
      .map(option => [option, text(job, option)]),
  );
  return filled({ ...values, vmid: values.vmid ? own.map(guest => guest.vmid).join(',') : '' });
}

export const isEnabled = (job: Job) => isOn(job.enabled);

export const modes = (): Option[] => [
  { value: 'snapshot', label: t('Snapshot (live)') },
  { value: 'suspend', label: t('Suspend (containers)') },
  { value: 'stop', label: t('Stop (shut down)') },
];

export const modeHint = (mode: string) =>
  ({
    stop: t('Guests are shut down for the backup, and started again.'),
    suspend: t('Containers are frozen for a second copy; VMs keep running.'),
  })[mode] ?? t('Guests keep running.');

export const compressions = (): Option[] => [
  { value: 'zstd', label: 'ZSTD' },
  { value: 'gzip', label: 'GZIP' },
  { value: 'lzo', label: 'LZO' },
  { value: '0', label: t('none') },
];

export const formats = (): Option[] => [
  { value: 'tar', label: t('tar, with checksums') },
  { value: 'vma', label: t('VMA, for Proxmox VE') },
];
