// The rows of the cluster's and HA's status.

/** A row of /cluster/status. */
export interface StatusRow {
  type: 'cluster' | 'node';
  name: string;
  quorate?: number;
  online?: number;
  /** Whether it is the responding node. */
  local?: number;
}

export interface Capacity {
  /** The number of node failures that the cluster tolerates. */
  absorbs: number;
  /** 0 = only some of the failures were simulated. */
  exact?: number;
  kept?: number;
  text: string;
}
