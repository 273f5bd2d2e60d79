// Ceph in the API.
import type { CephOsd, CrushBucket, CrushRoots } from '../api/answers';
import { mayOn } from '../api/session.svelte';
import { finishing } from '../guests/operations';

/** All OSDs of a tree of hosts, racks and the like. */
export function osdsIn(branch: CrushRoots | CrushBucket | CephOsd | undefined): CephOsd[] {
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
