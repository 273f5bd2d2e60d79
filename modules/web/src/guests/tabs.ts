// The tabs of a guest's page. Each one's code is fetched when it is first shown.
import type { Answer } from '../api/live.svelte';
import { mayOn } from '../api/session.svelte';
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
  /** Templates do not have it. */
  noTemplates?: boolean;
  /** It is also shown while the guest's node is offline, and then asks that node nothing. */
  offline?: boolean;
}

/** In the order shown. */
const TABS: GuestTab[] = [
  // Summary, Console

  // Hardware, Cloud-init, Options of a VM

  // Resources, Network, DNS, Options of a container

  // Snapshots

  // Backup, Replication

  { id: 'snapshots', label: () => t('Snapshots'), noTemplates: true, load: () => import('./Snapshots.svelte') },

  { id: 'permissions', label: () => t('Permissions'), privileges: ['Permissions.Modify', 'VM.Allocate'], offline: true, load: () => import('../access/GuestPermissions.svelte') },
];

export const tabsOf = (guest: Guest) =>
  TABS.filter(tab => (tab.type ?? guest.type) === guest.type && !(tab.noTemplates && guest.template) && (tab.privileges?.some(privilege => mayOn(`/vms/${guest.vmid}`, privilege)) ?? true));
