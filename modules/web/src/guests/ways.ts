// Obstacles to a migration, and their remedies.
import type { MigrationTargets, VmMigrationTargets } from '../api/answers';
import { codedEach, translated, type Coded } from '../ui/messages';
import type { Guest } from './guests';

/** The API's preconditions for one guest; a container's keys have hyphens, a VM's underscores. */
export type Conditions = Partial<MigrationTargets & VmMigrationTargets>;

/** The migration plan for one guest and target. */
export interface Way {
  /** Drives whose CD is ejected first. */
  eject: string[];
  /** Drives that are copied. */
  copy: string[];
  /** Obstacles without a remedy: the guest cannot migrate there. */
  obstacles: string[];
}

function refusals(conditions: Conditions, target: string): Coded[] {
  return codedEach((conditions.not_allowed_nodes ?? conditions['not-allowed-nodes'])?.[target] ?? {}, 'reasons');
}

/** A node of 0.3.0 names the drive only at the start of the text. */
const concerns = ({ code, args, text }: Coded, drive: string) =>
  code === 'verbatim' ? text.startsWith(`${drive}: `) : code === 'migration.drive-obstacle' && args.key === drive;

/** A host device cannot be copied, nor can a volume whose storage is gone. */
const isCopyable = ({ code, args }: Coded) => code === 'verbatim' || (args.reason as Coded).code === 'migration.local-disk';

/** @param guest whether HA manages it: HA migrates only guests on shared resources */
export function way(conditions: Conditions, target: string, { hastate }: Pick<Guest, 'hastate'>): Way {
  const found: Way = { eject: [], copy: [], obstacles: [] };
  for (const reason of refusals(conditions, target)) {
    const drive = conditions.local_disks?.find(each => concerns(reason, each.drivename));
    if (drive?.cdrom) {
      found.eject.push(drive.drivename);
    } else if (drive && isCopyable(reason) && conditions.running && !hastate) {
      found.copy.push(drive.drivename);
    } else {
      found.obstacles.push(translated(reason));
    }
  }
  return found;
}

/** Why it is not known whether the guest can migrate there; it may still be tried. */
export function doubts(conditions: Conditions | Error | undefined, target: string): string[] {
  if (!conditions || conditions instanceof Error) {
    return [];
  }
  const unknown = codedEach((conditions.unknown_nodes ?? conditions['unknown-nodes'])?.[target] ?? {}, 'reasons');
  return unknown.filter(doubt => !refusals(conditions, target).some(reason => reason.text === doubt.text)).map(translated);
}
