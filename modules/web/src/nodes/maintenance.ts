// What the server says about the guests of a node that is being emptied.
import type { RemainingGuest } from '../api/answers';
import { coded, type Coded } from '../ui/messages';

export const vmidOf = (left: RemainingGuest) => Number(left.sid.split(':')[1]);

/** A drive's obstacle can be at any depth of a reason. */
function drivesWithLocalImage(value?: Coded['args'][string]): string[] {
  if (typeof value !== 'object') {
    return [];
  }
  if (Array.isArray(value)) {
    return value.flatMap(drivesWithLocalImage);
  }
  const { code, args } = value;
  return code === 'migration.drive-obstacle' && (args.reason as Coded).code === 'migration.local-image'
    ? [String(args.key)]
    : drivesWithLocalImage(Object.values(args));
}

/** The drives whose local CD image prevents the migration. */
export const localCds = (left: RemainingGuest) => drivesWithLocalImage(coded(left, 'reason'));
