// What is in the way of a guest that is to move, and what helps against it.
import type { Guest } from './guests';

/** As the API tells them of one guest. */
export interface Conditions {
  running: number;
  not_allowed_nodes?: Record<string, { reasons?: string[] }>;
  /** Drives whose volumes only its node has. */
  local_disks?: { drivename: string; cdrom: number }[];
}

export interface Prediction {
  memory: number;
  /** Without seconds it changes its memory faster than it can be sent. */
  times: { speed: string; seconds?: number }[];
}

/** How a guest gets to a node. */
export interface Way {
  /** Drives whose CD is taken out first. */
  eject: string[];
  /** Drives whose content is sent too. */
  copy: string[];
  /** What nothing helps against: it cannot go there. */
  obstacles: string[];
}

/** @param guest whether HA steers it: it moves only what all nodes have */
export function way(conditions: Conditions, target: string, { hastate }: Pick<Guest, 'hastate'>): Way {
  const found: Way = { eject: [], copy: [], obstacles: [] };
  for (const reason of conditions.not_allowed_nodes?.[target]?.reasons ?? []) {
    const drive = conditions.local_disks?.find(each => reason.startsWith(`${each.drivename}: `));
    if (drive?.cdrom) {
      found.eject.push(drive.drivename);
    } else if (drive && conditions.running && !hastate) {
      found.copy.push(drive.drivename);
    } else {
      found.obstacles.push(reason);
    }
  }
  return found;
}
