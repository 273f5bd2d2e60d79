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
const never = (guest: Guest) => (guest.template ? t('is a template') : guest.status === 'unknown' ? t('its node is offline') : undefined);

export const BULK: Kind[] = [
  { what: 'status/start', privilege: 'VM.PowerMgmt', label: () => t('Start'), tells: () => t('The guests are started a few at a time.'), obstacle: guest => never(guest) ?? (isOff(guest) ? undefined : t('already running')) },
  { what: 'status/shutdown', privilege: 'VM.PowerMgmt', label: () => t('Shut down'), tells: () => t('Each guest receives an ACPI shutdown request, with a timeout of one minute.'), obstacle: guest => never(guest) ?? (isOff(guest) ? t('already stopped') : undefined) },
  { what: 'status/stop', privilege: 'VM.PowerMgmt', danger: true, label: () => t('Stop'), tells: () => t('The guests are stopped immediately; unsaved data is lost.'), obstacle: guest => never(guest) ?? (isOff(guest) ? t('already stopped') : undefined) },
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
