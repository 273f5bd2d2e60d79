// Ceph in the API.
import { mayOn } from '../api/session.svelte';
import { finishing } from '../guests/operations';

/** A row of /cluster/ceph/health. */
export interface Trouble {
  check: string;
  severity: 'error' | 'warning';
  summary: string;
  remedy: string;
}

export interface Osd {
  id: number;
  name: string;
  host: string;
  /** up or down */
  status: string;
  in: number;
  device_class?: string;
  total_space: number;
  bytes_used: number;
  pgs: number;
}

interface Branch {
  leaf: number;
  children?: (Branch | Osd)[];
}

export interface Pool {
  pool_name: string;
  size: number;
  min_size: number;
  pg_num: number;
  pg_autoscale_mode?: string;
  crush_rule_name?: string;
  type?: string;
  bytes_used: number;
  /** A fraction. */
  percent_used: number;
}

export interface Daemon {
  name: string;
  host: string;
  state: string;
  quorum?: number;
  ceph_version_short?: string;
}

/** All OSDs of a tree of hosts, racks and the like. */
export function osdsIn(branch: Branch | Osd | undefined): Osd[] {
  if (!branch) {
    return [];
  }
  return 'status' in branch ? [branch] : (branch.children ?? []).flatMap(osdsIn);
}

/** What each part of the page is given. */
export interface CephProperties {
  /** The online node that answers for the cluster. */
  node: string;
  /** All online nodes. */
  nodes: string[];
}

export const mayChange = () => mayOn('/', 'Sys.Modify');

/** Waits for the task that a request starts. */
export const finished = finishing(/ceph|resources|health/);

/** Whether Ceph can be asked. @param config the text of ceph.conf */
export const hasMonitor = (config: string) => /^\s*mon[ _]host\s*=[ \t]*\S/m.test(config);
