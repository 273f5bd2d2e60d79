// Ceph's status from the API, and its descriptions for users.
import { n, t } from '../ui/words';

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

/** The health in one sentence. */
export function verdict(troubles: Trouble[], osds: Osd[]): string {
  const down = osds.filter(osd => osd.status !== 'up').length;
  if (troubles.some(trouble => trouble.severity === 'error')) {
    return t('Some Ceph data is unavailable.');
  }
  if (down) {
    return n(down, '{n} of {all} OSDs is down.', '{n} of {all} OSDs are down.', { all: osds.length });
  }
  return troubles.length ? n(troubles.length, 'Ceph is available; {n}\u00a0issue needs attention.', 'Ceph is available; {n}\u00a0issues need attention.') : t('Ceph is healthy: all data is fully replicated.');
}
