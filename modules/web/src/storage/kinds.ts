// The storage types with their options, and the content types.
import { t } from '../ui/words';
import { DATASTORE } from './volumes';

/** A scan of the API that suggests values for an option. */
export interface Scan {
  method: 'cifs' | 'iscsi' | 'lvm' | 'lvmthin' | 'nfs' | 'zfs';
  /** The field of its rows that has the value. */
  field: string;
  /** Its parameters, each with the option that fills it; the first is required. */
  from?: Record<string, string>;
}

export interface Property {
  key: string;
  label: string;
  hint?: string;
  placeholder?: string;
  type?: 'flag' | 'password' | 'key';
  choices?: string[];
  /** It is a schedule, with these suggestions; the first is the default. */
  schedules?: string[];
  /** It names another storage of the same type. */
  peer?: boolean;
  /** It is shown only while this other option is set. */
  needs?: string;
  /** A flag that is on unless it is set. */
  on?: boolean;
  required?: boolean;
  /** It identifies the storage, and cannot be changed later. */
  fixed?: boolean;
  advanced?: boolean;
  scan?: Scan;
}

export interface Kind {
  type: string;
  label: string;
  properties: Property[];
  /** The supported content types. */
  content: string[];
  /** Those of a new storage. */
  usual: string[];
}

const DISKS = ['images', 'rootdir'];
const FILES = [...DISKS, 'iso', 'vztmpl', 'backup', 'import', 'snippets'];
const IDENTITY = { required: true, fixed: true };

export function kinds(): Kind[] {
  const server: Property = { key: 'server', label: t('Server'), required: true };
  const shared: Property = {
    key: 'shared',
    label: t('Shared'),
    type: 'flag',
    hint: t('All nodes already see the same data here. This option does not share anything itself.'),
  };
  const options: Property = { key: 'options', label: t('Mount options'), advanced: true };
  const subdir: Property = { key: 'subdir', label: t('Subdirectory'), placeholder: '/', advanced: true };
  const group: Property = { key: 'vgname', label: t('Volume group'), ...IDENTITY, scan: { method: 'lvm', field: 'vg' } };
  const local: Property[] = [
    { key: 'path', label: t('Directory'), placeholder: '/mnt/disks', ...IDENTITY },
    shared,
    {
      key: 'is_mountpoint',
      label: t('Mount point'),
      hint: t('The storage is inactive while nothing is mounted at this path.'),
      advanced: true,
    },
    { key: 'create-base-path', label: t('Create the directory if it is missing'), type: 'flag', on: true, advanced: true },
  ];
  const ceph = (secret: string): Property[] => [
    {
      key: 'monhost',
      label: t('Monitors'),
      placeholder: '10.0.3.1 10.0.3.2 10.0.3.3',
      hint: t('Only for an external Ceph cluster, as are the user and the key.'),
    },
    { key: 'username', label: t('User'), placeholder: 'admin' },
    { key: 'keyring', label: secret, type: 'key' },
  ];
  const iscsi: Property[] = [
    { key: 'portal', label: t('Portal'), placeholder: '10.0.0.9', ...IDENTITY },
    {
      key: 'target',
      label: t('Target'),
      placeholder: 'iqn.2026-01.org.example:storage',
      ...IDENTITY,
      scan: { method: 'iscsi', field: 'target', from: { portal: 'portal' } },
    },
  ];
  const files = (type: string, label: string, own: Property[], usual = [...DISKS, 'iso', 'vztmpl', 'backup']): Kind => ({
    type,
    label,
    content: FILES,
    usual,
    properties: [
      ...own,
      { key: 'format', label: t('Default disk format'), choices: ['raw', 'qcow2'], advanced: true },
      { key: 'preallocation', label: t('Preallocation'), choices: ['off', 'metadata', 'falloc', 'full'], advanced: true },
      { key: 'max-protected-backups', label: t('Maximum protected backups per guest'), advanced: true },
    ],
  });
  const disks = (type: string, label: string, properties: Property[], content = DISKS): Kind => ({
    type,
    label,
    properties,
    content,
    usual: content,
  });

  return [
    files('nfs', 'NFS', [
      server,
      {
        key: 'export',
        label: t('Export'),
        placeholder: '/srv/vms',
        ...IDENTITY,
        scan: { method: 'nfs', field: 'path', from: { server: 'server' } },
      },
      { ...options, placeholder: 'vers=4.2' },
    ]),
    files('cifs', 'SMB/CIFS', [
      server,
      { key: 'username', label: t('User'), placeholder: t('guest access') },
      { key: 'password', label: t('Password'), type: 'password' },
      {
        key: 'share',
        label: t('Share'),
        ...IDENTITY,
        scan: { method: 'cifs', field: 'share', from: { server: 'server', username: 'username', password: 'password', domain: 'domain' } },
      },
      { key: 'domain', label: t('Domain'), advanced: true },
      subdir,
      { key: 'smbversion', label: t('SMB version'), choices: ['2.0', '2.1', '3', '3.0', '3.11'], advanced: true },
      options,
    ]),
    files('dir', t('Directory'), local),
    files('btrfs', 'Btrfs', [...local, { key: 'nocow', label: t('Disable copy-on-write'), type: 'flag', advanced: true }]),
    {
      type: DATASTORE,
      label: t('Backup datastore'),
      content: ['backup'],
      usual: ['backup'],
      properties: [
        {
          key: 'path',
          label: t('Directory'),
          placeholder: '/mnt/backups',
          hint: t('An empty directory, or an existing datastore. Set up encryption on the storage’s page, before the first backup.'),
          ...IDENTITY,
        },
        shared,
        { key: 'gc-schedule', label: t('Garbage collection'), schedules: ['06:00', 'sun 06:00'] },
        { key: 'verify-schedule', label: t('Verification'), schedules: ['sat 08:00', 'monthly'] },
        {
          key: 'sync-to',
          label: t('Sync target'),
          peer: true,
          hint: t('New backups are copied to this datastore, which has its own retention.'),
        },
        { key: 'sync-schedule', label: t('Sync schedule'), schedules: ['hourly', '05:00'], needs: 'sync-to' },
        ...local.filter(({ key }) => key === 'is_mountpoint'),
        { key: 'namespace', label: t('Namespace'), hint: t('Only for a datastore of Proxmox Backup Server.'), fixed: true, advanced: true },
        { key: 'max-protected-backups', label: t('Maximum protected backups per guest'), advanced: true },
      ],
    },
    disks('lvm', 'LVM', [
      group,
      shared,
      {
        key: 'base',
        label: t('Base volume'),
        hint: t('The iSCSI LUN that holds the volume group, as STORAGE:LUN.'),
        fixed: true,
        advanced: true,
      },
      { key: 'saferemove', label: t('Wipe removed volumes'), type: 'flag', on: true, advanced: true },
      { key: 'tagged_only', label: t('Only volumes with a guest’s tag'), type: 'flag', advanced: true },
    ]),
    disks('lvmthin', 'LVM-Thin', [
      group,
      { key: 'thinpool', label: t('Thin pool'), ...IDENTITY, scan: { method: 'lvmthin', field: 'lv', from: { vg: 'vgname' } } },
    ]),
    disks('zfspool', 'ZFS', [
      { key: 'pool', label: t('ZFS pool'), placeholder: 'rpool/data', ...IDENTITY, scan: { method: 'zfs', field: 'pool' } },
      { key: 'sparse', label: t('Thin provisioning'), type: 'flag' },
      { key: 'blocksize', label: t('Block size'), choices: ['4k', '8k', '16k', '32k', '64k', '128k'], advanced: true },
    ]),
    disks('rbd', 'Ceph RBD', [
      { key: 'pool', label: t('Pool'), placeholder: 'rbd' },
      ...ceph(t('Keyring')),
      { key: 'krbd', label: 'KRBD', type: 'flag', hint: t('Maps the disks with the kernel’s driver.'), advanced: true },
      { key: 'namespace', label: t('Namespace'), advanced: true },
      { key: 'data-pool', label: t('Data pool'), hint: t('For erasure coding.'), advanced: true },
    ]),
    files(
      'cephfs',
      'CephFS',
      [
        { key: 'fs-name', label: t('File system') },
        ...ceph(t('Secret key')),
        subdir,
        { key: 'fuse', label: t('Mount with FUSE'), type: 'flag', advanced: true },
        options,
      ],
      ['iso', 'vztmpl', 'backup'],
    ),
    disks('iscsi', 'iSCSI', iscsi, ['images']),
    disks('iscsidirect', t('iSCSI (user mode)'), iscsi, ['images']),
  ];
}

/** A type that only other nodes support has no options here. */
export const kindOf = (type: string): Kind =>
  kinds().find(kind => kind.type === type) ?? { type, label: type, properties: [], content: FILES, usual: [] };

/** The labels of content types. */
export const contentName = (content: string): string =>
  ({
    images: t('VM disks'),
    rootdir: t('CT volumes'),
    iso: t('ISO images'),
    backup: t('Backups'),
    vztmpl: t('CT templates'),
    snippets: t('Snippets'),
    import: t('Import'),
  })[content] ?? content;
