// Guests and nodes from /cluster/resources.
import type { ReportedGuest, ReportedNode, ReportedPool, ReportedStorage } from '../api/answers';
import type { Shape } from '../ui/shapes';
import { duration } from '../ui/units';
import { t } from '../ui/words';

export type NodeRow = ReportedNode;
export type StorageRow = ReportedStorage;
export type Guest = ReportedGuest;
export type Resource = NodeRow | StorageRow | Guest | ReportedPool;

/** The guest's path in the API. */
export const pathOf = (guest: Pick<Guest, 'node' | 'type' | 'vmid'>) => `/nodes/${guest.node}/${guest.type}/${guest.vmid}`;

/** The guest's ID as an HA resource. */
export const sidOf = (guest: Pick<Guest, 'type' | 'vmid'>) => `${guest.type === 'lxc' ? 'ct' : 'vm'}:${guest.vmid}`;

/** The guest in a sentence: "web-01 (100)". */
export const label = (guest: Pick<Guest, 'name' | 'vmid'>) => (guest.name ? `${guest.name} (${guest.vmid})` : String(guest.vmid));

/** By VMID. */
export const guestsIn = (rows: Resource[] | undefined): Guest[] =>
  (rows ?? [])
    .filter((row): row is Guest => row.type === 'qemu' || row.type === 'lxc')
    // QEMU's own memory comes on top of the guest's.
    .map(row => (row.mem > row.maxmem ? { ...row, mem: row.maxmem } : row))
    .sort((a, b) => a.vmid - b.vmid);

/** By name. */
export const nodesIn = (rows: Resource[] | undefined): NodeRow[] =>
  (rows ?? []).filter((row): row is NodeRow => row.type === 'node').sort((a, b) => a.node.localeCompare(b.node));

export function nodeSign({ status, unresponsive }: NodeRow): Sign {
  if (status === 'online' && !unresponsive) {
    return { shape: 'ok', tone: 'ok', word: t('online') };
  }
  return { shape: 'warn', tone: 'bad', word: unresponsive ? t('not responding') : t('offline') };
}

export const onlineIn = (rows: Resource[] | undefined): NodeRow[] =>
  nodesIn(rows).filter(node => node.status === 'online' && !node.unresponsive);

export const storagesIn = (rows: Resource[] | undefined): StorageRow[] =>
  (rows ?? []).filter((row): row is StorageRow => row.type === 'storage');

export const isUnknown = (guest: Guest) => guest.status === 'unknown';

/** Whether the guest's node is offline, and so accepts no requests. */
export const isOffline = (guest: Guest, rows: Resource[] | undefined) =>
  nodesIn(rows).some(row => row.node === guest.node && row.status === 'offline');

/** A paused guest's status stays running. */
export const isPaused = ({ status, qmpstatus = status }: Pick<Guest, 'status' | 'qmpstatus'>) =>
  /^(?:paused|suspended|io-error|prelaunch|watchdog|frozen)$/.test(qmpstatus);

/** Its node has no HA lease. It resumes automatically, and can only be stopped meanwhile. */
export const isHeld = ({ held }: Pick<Guest, 'held'>) => held !== undefined;

/** The guest or QEMU has crashed; its process is still there. */
export const isHalted = ({ qmpstatus = '' }: Pick<Guest, 'qmpstatus'>) => /^(?:guest-panicked|internal-error|shutdown)$/.test(qmpstatus);

export const isHibernated = (guest: Pick<Guest, 'status' | 'lock'>) => guest.status === 'stopped' && guest.lock === 'suspended';

export interface Sign {
  shape: Shape;
  tone: string;
  word: string;
}

export function sign(guest: Pick<Guest, 'status' | 'template' | 'qmpstatus' | 'lock' | 'held'>): Sign {
  if (guest.template) {
    return { shape: 'template', tone: 'off', word: t('template') };
  }
  if (guest.held !== undefined) {
    return { shape: 'pause', tone: 'bad', word: t('held for {time}', { time: duration(guest.held) }) };
  }
  if (isPaused(guest)) {
    return { shape: 'pause', tone: 'warn', word: t('paused') };
  }
  if (isHalted(guest)) {
    return { shape: 'warn', tone: 'bad', word: t('halted') };
  }
  if (isHibernated(guest)) {
    return { shape: 'pause', tone: 'off', word: t('hibernated') };
  }
  switch (guest.status) {
    case 'running':
      return guest.qmpstatus === 'unknown'
        ? { shape: 'warn', tone: 'warn', word: t('not responding') }
        : { shape: 'run', tone: 'ok', word: t('running') };
    case 'stopped':
      return { shape: 'stop', tone: 'off', word: t('stopped') };
    default:
      return { shape: 'unknown', tone: 'warn', word: t('unknown') };
  }
}

/** Labels for the HA states that add to "running" and "stopped". */
const HA_WORDS: Record<string, () => string> = {
  error: () => t('needs intervention'),
  fence: () => t('waiting for fencing'),
  recovery: () => t('recovering'),
  freeze: () => t('frozen'),
  waiting: () => t('waiting'),
  paused: () => t('paused'),
  held: () => t('held'),
  migrate: () => t('migrating'),
  relocate: () => t('migrating'),
  request_stop: () => t('stopping'),
  request_start: () => t('starting'),
};

/** The states of an ordinary start, stop or migration, which are no cause for a warning. */
const ROUTINE = ['migrate', 'relocate', 'request_stop', 'request_start'];

export function haWord(guest: Guest): { text: string; tone: string } | null {
  if (!guest.hastate) {
    return null;
  }
  const word = HA_WORDS[guest.hastate]?.();
  const tone = guest.hastate === 'error' ? 'is-bad' : word && !ROUTINE.includes(guest.hastate) ? 'is-warn' : '';
  return { text: word ? `HA: ${word}` : 'HA', tone };
}

/** Empty if HA does not manage the guest. */
export const haState = ({ hastate }: Guest) =>
  hastate
    ? (HA_WORDS[hastate]?.() ??
      (hastate === 'started' || hastate === 'stopped' ? t('managed') : hastate === 'unknown' ? t('unknown') : hastate))
    : '';

const LOCKS: Record<string, () => string> = {
  'live-restore': () => t('live restore'),
  backup: () => t('backup'),
  clone: () => t('clone'),
  create: () => t('creation'),
  destroyed: () => t('removal'),
  disk: () => t('disk change'),
  migrate: () => t('migration'),
  mounted: () => t('mounted'),
  rollback: () => t('rollback'),
  snapshot: () => t('snapshot'),
  'snapshot-delete': () => t('snapshot removal'),
  suspended: () => t('hibernated'),
  migrated: () => t('migrated to another cluster'),
  replica: () => t('receives recovery points'),
  switchover: () => t('switchover to another cluster'),
  suspending: () => t('hibernation'),
};

/** Only the end of the live restore removes this lock. */
export const isRestoring = (guest: Guest) => guest.lock === 'live-restore';

/** What holds a guest's lock, in words. */
export const lockName = (lock: string) => LOCKS[lock]?.() ?? lock;

export const tagsOf = (guest: Guest) => (guest.tags ?? '').split(/[;, ]+/).filter(Boolean);

/** Every search word must match some field. */
export function find(guests: Guest[], wanted: string): Guest[] {
  const words = wanted.toLowerCase().split(/\s+/).filter(Boolean);
  return words.length === 0
    ? guests
    : guests.filter(guest => {
        const text = [
          guest.vmid,
          guest.name,
          guest.node,
          guest.status,
          sign(guest).word,
          guest.tags,
          guest.pool,
          guest.hastate && `ha ${guest.hastate}`,
        ]
          .join(' ')
          .toLowerCase();
        return words.every(word => text.includes(word));
      });
}
