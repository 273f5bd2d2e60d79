// Obstacles to a migration, and their remedies.
import type { Guest } from './guests';

/** The API's preconditions for one guest. */
export interface Conditions {
  running: number;
  not_allowed_nodes?: Record<string, { reasons?: string[] }>;
  /** A container's name for the same. */
  'not-allowed-nodes'?: Conditions['not_allowed_nodes'];
  /** The nodes that could not be checked. */
  unknown_nodes?: Conditions['not_allowed_nodes'];
  'unknown-nodes'?: Conditions['not_allowed_nodes'];
  /** Drives on local storage. */
  local_disks?: { drivename: string; cdrom: number }[];
}

export interface Prediction {
  memory: number;
  /** Without seconds, the guest dirties memory faster than it can be sent. */
  times: { speed: string; seconds?: number }[];
}

/** The migration plan for one guest and target. */
export interface Way {
  /** Drives whose CD is ejected first. */
  eject: string[];
  /** Drives that are copied. */
  copy: string[];
  /** Obstacles without a remedy: the guest cannot migrate there. */
  obstacles: string[];
}

function refusals(conditions: Conditions, target: string): string[] {
  return (conditions.not_allowed_nodes ?? conditions['not-allowed-nodes'])?.[target]?.reasons ?? [];
}

/** @param guest whether HA manages it: HA migrates only guests on shared resources */
export function way(conditions: Conditions, target: string, { hastate }: Pick<Guest, 'hastate'>): Way {
  const found: Way = { eject: [], copy: [], obstacles: [] };
  for (const reason of refusals(conditions, target)) {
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

/** Why it is not known whether the guest can migrate there; it may still be tried. */
export function doubts(conditions: Conditions | Error | undefined, target: string): string[] {
  if (!conditions || conditions instanceof Error) {
    return [];
  }
  const unknown = (conditions.unknown_nodes ?? conditions['unknown-nodes'])?.[target]?.reasons ?? [];
  return unknown.filter(reason => !refusals(conditions, target).includes(reason));
}
