// The tabs of a guest's page. Each one's code is fetched when it is first shown.
import type { Answer } from '../api/live.svelte';
import { isRoot, mayOn } from '../api/session.svelte';
import type { Loader } from '../ui/Lazy.svelte';
import { t } from '../ui/words';
import type { Guest, Resource } from './guests';

/** What every tab is given; it declares what it uses. */
export interface TabProperties {
  guest: Guest;
  resources: Answer<Resource[]>;
}

export interface GuestTab {
  /** The last part of the address. A VM's and a container's tab may share one. */
  id: string;
  label: () => string;
  load: Loader<TabProperties>;
  /** The only guest type that has it. */
  type?: Guest['type'];
  /** The user needs one of these on the guest. */
  privileges?: string[];
  /** A further condition. */
  allowed?: (guest: Guest) => boolean;
  /** Templates do not have it. */
  noTemplates?: boolean;
  /** It is also shown while the guest's node is offline, and then asks that node nothing. */
  offline?: boolean;
}

/** The API shows the history of a container's file to root only. */
export const mayReadHistory = (guest: Guest) => (guest.type === 'lxc' ? isRoot() : mayOn(`/nodes/${guest.node}`, 'Sys.Audit'));

/** In the order shown. */
const TABS: GuestTab[] = [
  { id: '', label: () => t('Summary'), offline: true, load: () => import('./Summary.svelte') },
  {
    id: 'console',
    label: () => t('Console'),
    privileges: ['VM.Console'],
    noTemplates: true,
    load: () => import('../console/GuestConsole.svelte'),
  },

  { id: 'hardware', label: () => t('Hardware'), type: 'qemu', load: () => import('./hardware/HardwareTab.svelte') },
  { id: 'cloud-init', label: () => 'Cloud-init', type: 'qemu', load: () => import('./hardware/CloudInitTab.svelte') },
  { id: 'options', label: () => t('Options'), type: 'qemu', load: () => import('./hardware/OptionsTab.svelte') },

  { id: 'resources', label: () => t('Resources'), type: 'lxc', load: () => import('../containers/ResourcesTab.svelte') },
  { id: 'network', label: () => t('Network'), type: 'lxc', load: () => import('../containers/NetworkTab.svelte') },
  { id: 'dns', label: () => 'DNS', type: 'lxc', load: () => import('../containers/DnsTab.svelte') },
  { id: 'options', label: () => t('Options'), type: 'lxc', load: () => import('../containers/OptionsTab.svelte') },

  { id: 'firewall', label: () => t('Firewall'), load: () => import('../firewall/GuestFirewall.svelte') },
  { id: 'snapshots', label: () => t('Snapshots'), noTemplates: true, load: () => import('./SnapshotsTab.svelte') },

  { id: 'backup', label: () => t('Backup'), privileges: ['VM.Backup'], offline: true, load: () => import('../backup/GuestBackups.svelte') },
  {
    id: 'replication',
    label: () => t('Replication'),
    privileges: ['VM.Replicate', 'Sys.Audit'],
    noTemplates: true,
    offline: true,
    load: () => import('../replication/GuestReplication.svelte'),
  },
  {
    id: 'protection',
    label: () => t('Recovery'),
    allowed: () => mayOn('/', 'Sys.Audit'),
    noTemplates: true,
    offline: true,
    load: () => import('../protection/GuestStatement.svelte'),
  },

  { id: 'tasks', label: () => t('Tasks'), offline: true, load: () => import('./TasksTab.svelte') },
  { id: 'history', label: () => t('History'), allowed: mayReadHistory, load: () => import('./HistoryTab.svelte') },

  {
    id: 'permissions',
    label: () => t('Permissions'),
    privileges: ['Permissions.Modify', 'VM.Allocate'],
    offline: true,
    load: () => import('../access/GuestPermissions.svelte'),
  },
];

const isPermitted = (tab: GuestTab, guest: Guest) =>
  (tab.privileges?.some(privilege => mayOn(`/vms/${guest.vmid}`, privilege)) ?? true) && (tab.allowed?.(guest) ?? true);

export const tabsOf = (guest: Guest) =>
  TABS.filter(tab => (tab.type ?? guest.type) === guest.type && !(tab.noTemplates && guest.template) && isPermitted(tab, guest));
