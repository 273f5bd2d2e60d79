// The storage types and their required options.
import { t } from '../ui/words';

interface Property {
  key: string;
  label: string;
  placeholder?: string;
  secret?: boolean;
}

export interface Kind {
  type: string;
  label: string;
  properties: Property[];
  /** The supported content types. */
  content: string[];
}

const FILES = ['images', 'iso', 'backup', 'vztmpl', 'snippets'];

export const kinds = (): Kind[] => [
  { type: 'nfs', label: t('NFS'), properties: [{ key: 'server', label: t('Server') }, { key: 'export', label: t('Export'), placeholder: '/srv/vms' }], content: FILES },
  { type: 'cifs', label: t('SMB/CIFS'), properties: [{ key: 'server', label: t('Server') }, { key: 'share', label: t('Share') }, { key: 'username', label: t('User') }, { key: 'password', label: t('Password'), secret: true }], content: FILES },
  { type: 'dir', label: t('Directory'), properties: [{ key: 'path', label: t('Path'), placeholder: '/mnt/disks' }], content: FILES },
  { type: 'lvmthin', label: t('LVM-Thin'), properties: [{ key: 'vgname', label: t('Volume group'), placeholder: 'pve' }, { key: 'thinpool', label: t('Thin pool'), placeholder: 'data' }], content: ['images'] },
  { type: 'lvm', label: 'LVM', properties: [{ key: 'vgname', label: t('Volume group') }], content: ['images'] },
  { type: 'zfspool', label: 'ZFS', properties: [{ key: 'pool', label: t('Pool'), placeholder: 'rpool/data' }], content: ['images'] },
  { type: 'rbd', label: 'Ceph RBD', properties: [{ key: 'pool', label: t('Pool') }, { key: 'monhost', label: t('Monitors (external cluster)'), placeholder: '10.0.3.1 10.0.3.2 10.0.3.3' }], content: ['images'] },
  { type: 'iscsi', label: 'iSCSI', properties: [{ key: 'portal', label: t('Server'), placeholder: '10.0.0.9' }, { key: 'target', label: t('Target'), placeholder: 'iqn.2026-01.example:store' }], content: ['images'] },
];

/** The labels of content types. */
export const contentName = (content: string): string =>
  ({ images: t('disk images'), iso: t('ISO images'), backup: t('backups'), vztmpl: t('container templates'), snippets: t('snippets'), rootdir: t('containers'), import: t('imports') })[content] ?? content;
