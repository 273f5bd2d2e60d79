// A node in the API, and its tabs.
import { mayPermit } from '../access/rights';
import type { Answer } from '../api/live.svelte';
import { mayOn } from '../api/session.svelte';
import type { Resource } from '../guests/guests';
import type { Loader } from '../ui/Lazy.svelte';
import { t } from '../ui/words';

/** What every tab is given; it declares what it uses. */
export interface NodeProperties {
  node: string;
  /** Of the node, in the API and in permissions. */
  path: string;
  online: boolean;
  resources: Answer<Resource[]>;
}

export interface NodeTab {
  id: string;
  label: string;
  key?: string;
  load: Loader<NodeProperties> | Loader<{ path: string }>;
  /** It sends no request to the node itself. */
  offline?: boolean;
}

/** The tabs that the user may use. */
export function tabsOf(node: string): NodeTab[] {
  const path = `/nodes/${node}`;
  const audits = mayOn(path, 'Sys.Audit');
  const all: [boolean, NodeTab][] = [
    [true, { id: '', label: t('Summary'), offline: true, load: () => import('./Summary.svelte') }],
    [true, { id: 'guests', label: t('Guests'), offline: true, load: () => import('./NodeGuests.svelte') }],
    [mayOn(path, 'Sys.Console'), { id: 'shell', label: t('Shell'), key: 'c', load: () => import('./Shell.svelte') }],
    [audits, { id: 'network', label: t('Network'), load: () => import('./Network.svelte') }],
    [audits, { id: 'system', label: t('System'), load: () => import('./system/System.svelte') }],
    [audits, { id: 'certificates', label: t('Certificates'), load: () => import('./system/Certificates.svelte') }],
    [audits, { id: 'disks', label: t('Disks'), load: () => import('./disks/Disks.svelte') }],
    [audits, { id: 'services', label: t('Services'), load: () => import('./system/Services.svelte') }],
    [audits, { id: 'updates', label: t('Updates'), load: () => import('./system/Packages.svelte') }],
    [mayOn(path, 'Sys.Syslog'), { id: 'log', label: t('System log'), load: () => import('./system/SystemLog.svelte') }],
    [true, { id: 'tasks', label: t('Tasks'), load: () => import('./NodeTasks.svelte') }],
    [mayPermit(path), { id: 'permissions', label: t('Permissions'), offline: true, load: () => import('../access/PermissionsOn.svelte') }],
  ];
  return all.flatMap(([allowed, tab]) => (allowed ? [tab] : []));
}
