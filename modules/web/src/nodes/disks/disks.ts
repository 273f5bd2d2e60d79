// A node's local disks, and the kinds of storage that can be created on them.
import type { PhysicalDisk } from '../../api/answers';
import { filled, type Values } from '../../api/edit';
import { call, mayOn } from '../../api/session.svelte';
import { finishing } from '../../guests/operations';
import { openForm, plain, type FormField } from '../../ui/forms';
import { size } from '../../ui/units';
import { t } from '../../ui/words';

export type Kind = 'directory' | 'lvm' | 'lvmthin' | 'zfs';

/** A directory, volume group, thin pool or ZFS pool. */
export interface Volume {
  kind: Kind;
  name: string;
  /** Of a thin pool. */
  group?: string;
  on: string;
  total?: number;
  used?: number;
  health?: string;
}

export const kindLabel = (kind: Kind) => ({ directory: t('Directory'), lvm: 'LVM', lvmthin: 'LVM-Thin', zfs: 'ZFS' })[kind];

export const isUnused = (disk: PhysicalDisk) => !disk.used && !disk.mounted;

export function diskUsage(disk: PhysicalDisk): string {
  const osds = disk['osdid-list'] ?? [];
  if (osds.length > 0) {
    return `Ceph (${osds.map(id => `osd.${id}`).join(', ')})`;
  }
  if (isUnused(disk)) {
    return t('unused');
  }
  return disk.used && disk.used !== 'mounted' ? disk.used : t('mounted');
}

export const diskLabel = (disk: PhysicalDisk) => [disk.devpath, size(disk.size), disk.model, disk.serial].filter(Boolean).join(', ');

/** Waits for the task that a request starts. */
export const finished = finishing(/disks|resources|storage/);

const RAID_LEVELS = () => [
  { value: 'single', label: t('Single disk or stripe (no redundancy)') },
  { value: 'mirror', label: t('Mirror') },
  ...['raid10', 'raidz', 'raidz2', 'raidz3', 'draid', 'draid2', 'draid3'].map(value => ({
    value,
    label: value.toUpperCase().replace('DRAID', 'dRAID'),
  })),
];

const managesStorages = () => mayOn('/storage', 'Datastore.Allocate');

export function createVolume(node: string, disks: PhysicalDisk[]) {
  const options = disks.filter(isUnused).map(disk => ({ value: disk.devpath, label: diskLabel(disk) }));
  const zfs = (values: Values) => values.kind === 'zfs';
  const fields: FormField[] = [
    {
      name: 'kind',
      label: t('Type'),
      options: (['lvmthin', 'zfs', 'lvm', 'directory'] as const).map(value => ({ value, label: kindLabel(value) })),
    },
    { name: 'name', label: t('Name'), required: true },
    {
      name: 'device',
      label: t('Disk'),
      options: [{ value: '', label: t('Select a disk') }, ...options],
      required: true,
      when: values => !zfs(values),
    },
    { name: 'devices', label: t('Disks'), type: 'checks', options, required: true, when: zfs },
    { name: 'filesystem', label: t('File system'), options: plain(['ext4', 'xfs']), when: values => values.kind === 'directory' },
    { name: 'raidlevel', label: t('RAID level'), options: RAID_LEVELS(), when: zfs },
    { name: 'compression', label: t('Compression'), options: plain(['on', 'off', 'lz4', 'zstd', 'gzip', 'lzjb', 'zle']), when: zfs },
    {
      name: 'ashift',
      label: 'ashift',
      type: 'number',
      placeholder: '12',
      hint: t('The sector size as a power of two: 12 is 4 KiB.'),
      when: zfs,
    },
    { name: 'add_storage', label: t('Add a storage with the same name'), type: 'check', when: managesStorages },
  ];
  openForm({
    title: t('Create a local storage on {node}', { node }),
    text: t('The selected disks are formatted. Only unused disks are listed.'),
    action: t('Create'),
    danger: true,
    fields,
    initial: { add_storage: '1' },
    save: ({ kind, ...values }) => finished(call('POST', `/nodes/${node}/disks/${kind}`, filled(values))),
  });
}

export const removeVolume = (node: string, { kind, name, group }: Volume) =>
  openForm({
    title: t('Remove {type} {name} on {node}', { type: kindLabel(kind), name, node }),
    text:
      kind === 'directory'
        ? t('The disk is unmounted. Its data is kept unless you wipe it.')
        : t('It is destroyed. This is refused while it contains volumes.'),
    action: t('Remove'),
    danger: true,
    typed: name,
    fields: [
      { name: 'cleanup-config', label: t('Remove it from the storage configuration'), type: 'check', when: managesStorages },
      { name: 'cleanup-disks', label: t('Wipe the disks'), type: 'check', hint: t('All data on them is lost.') },
    ],
    initial: { 'cleanup-config': '1' },
    save: values =>
      finished(
        call('DELETE', `/nodes/${node}/disks/${kind}/${encodeURIComponent(name)}`, filled({ ...values, 'volume-group': group ?? '' })),
      ),
  });
