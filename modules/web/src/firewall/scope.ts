// Whose firewall a page shows.
import { mayOn } from '../api/session.svelte';
import { label, pathOf, type Guest } from '../guests/guests';
import { t } from '../ui/words';

export interface Scope {
  kind: 'cluster' | 'node' | 'guest';
  /** In the API. */
  path: string;
  /** In the console, without "#/". */
  page: string;
  title: string;
  modifies: boolean;
  readsLog: boolean;
  node?: string;
  guest?: Guest;
}

export const clusterScope = (): Scope => ({
  kind: 'cluster',
  path: '/cluster/firewall',
  page: 'firewall',
  title: t('Firewall of the cluster'),
  modifies: mayOn('/', 'Sys.Modify'),
  readsLog: false,
});

export const nodeScope = (node: string): Scope => ({
  kind: 'node',
  path: `/nodes/${node}/firewall`,
  page: `node/${node}/firewall`,
  title: t('Firewall of {name}', { name: node }),
  modifies: mayOn(`/nodes/${node}`, 'Sys.Modify'),
  readsLog: mayOn(`/nodes/${node}`, 'Sys.Syslog'),
  node,
});

export const guestScope = (guest: Guest): Scope => ({
  kind: 'guest',
  path: `${pathOf(guest)}/firewall`,
  page: `guest/${guest.vmid}/firewall`,
  title: t('Firewall of {name}', { name: label(guest) }),
  modifies: mayOn(`/vms/${guest.vmid}`, 'VM.Config.Network'),
  readsLog: mayOn(`/vms/${guest.vmid}`, 'VM.Console'),
  node: guest.node,
  guest,
});
