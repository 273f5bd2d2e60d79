// Bulk actions on guests.
import { t } from '../ui/words';
import type { Guest } from './guests';

export interface Kind {
  what: 'status/start' | 'status/shutdown' | 'status/stop';
  danger?: boolean;
  privilege: string;
  label: () => string;
  /** The description shown before the action. */
  tells: () => string;
  /** Why a guest is skipped. */
  obstacle: (guest: Guest) => string | undefined;
}

const isOff = (guest: Guest) => guest.status === 'stopped';
const never = (guest: Guest) => (guest.template ? t('is a template') : guest.status === 'unknown' ? t('its node is gone') : undefined);

export const BULK: Kind[] = [
  { what: 'status/start', privilege: 'VM.PowerMgmt', label: () => t('Start'), tells: () => t('They are started a few at a time.'), obstacle: guest => never(guest) ?? (isOff(guest) ? undefined : t('runs already')) },
  { what: 'status/shutdown', privilege: 'VM.PowerMgmt', label: () => t('Shut down'), tells: () => t('Their power buttons are pressed; each has a minute.'), obstacle: guest => never(guest) ?? (isOff(guest) ? t('is off already') : undefined) },
  { what: 'status/stop', privilege: 'VM.PowerMgmt', danger: true, label: () => t('Stop'), tells: () => t('At once; what they have not written is lost.'), obstacle: guest => never(guest) ?? (isOff(guest) ? t('is off already') : undefined) },
];

/** More parallel actions would saturate a node's disks. */
const AT_ONCE = 3;

/** Runs the action on all guests, in order, a few at a time. */
export async function eachOf(guests: Guest[], one: (guest: Guest) => Promise<unknown>) {
  const waiting = [...guests];
  const worker = async () => {
    for (let next = waiting.shift(); next; next = waiting.shift()) {
      await one(next);
    }
  };
  await Promise.all(Array.from({ length: AT_ONCE }, worker));
}
