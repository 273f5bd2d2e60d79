// A node in the API, and its tabs.
import type { Answers } from '../api/answers';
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

export type NodeConfig = Answers['GET /nodes/{node}/config'];

export interface NodeTab {
  id: string;
  label: () => string;
  key?: string;
  load: Loader<NodeProperties> | Loader<{ path: string }>;
  /** Whether the user may use it, by the node's path. */
  allowed?: (path: string) => boolean;
  /** It sends no request to the node itself. */
  offline?: boolean;
}

const needs = (privilege: string) => (path: string) => mayOn(path, privilege);
const audits = needs('Sys.Audit');

export const TABS: NodeTab[] = [
  { id: '', label: () => t('Summary'), offline: true, load: () => import('./Summary.svelte') },
  { id: 'guests', label: () => t('Guests'), offline: true, load: () => import('./NodeGuests.svelte') },
  { id: 'shell', label: () => t('Shell'), key: 'c', allowed: needs('Sys.Console'), load: () => import('./Shell.svelte') },
  { id: 'network', label: () => t('Network'), allowed: audits, load: () => import('./Network.svelte') },
  { id: 'firewall', label: () => t('Firewall'), allowed: audits, load: () => import('../firewall/NodeFirewall.svelte') },
  { id: 'system', label: () => t('System'), allowed: audits, load: () => import('./system/System.svelte') },
  { id: 'certificates', label: () => t('Certificates'), allowed: audits, load: () => import('./system/Certificates.svelte') },
  { id: 'disks', label: () => t('Disks'), allowed: audits, load: () => import('./disks/Disks.svelte') },
  { id: 'services', label: () => t('Services'), allowed: audits, load: () => import('./system/Services.svelte') },
  { id: 'updates', label: () => t('Updates'), allowed: audits, load: () => import('./system/Packages.svelte') },
  { id: 'log', label: () => t('System log'), allowed: needs('Sys.Syslog'), load: () => import('./system/SystemLog.svelte') },
  { id: 'tasks', label: () => t('Tasks'), load: () => import('./NodeTasks.svelte') },
  {
    id: 'permissions',
    label: () => t('Permissions'),
    offline: true,
    allowed: mayPermit,
    load: () => import('../access/PermissionsOn.svelte'),
  },
];
