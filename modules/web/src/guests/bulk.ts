// Bulk actions on guests.
import { n, t } from '../ui/words';
import { addToHa, mayManageHa, removeFromHa } from './actions';
import { configure, retag } from './configure';
import { isUnknown, label, type Guest } from './guests';
import { ended, mayUse } from './operations';
import { command, type Command } from './power';

export interface Kind {
  label: () => string;
  /** The description shown before the action. */
  tells: () => string;
  /** It interrupts a service or removes configuration. */
  danger?: boolean;
  /** It asks for tags. */
  tags?: boolean;
  allowed: (guest: Guest) => boolean;
  /** Why a guest is skipped; false if it is not. */
  obstacle: (guest: Guest) => string | false;
  run: (guest: Guest, tags: string[]) => Promise<unknown>;
}

const unreachable = (guest: Guest) => isUnknown(guest) && t('its status is unknown');
const unusable = (guest: Guest) => (guest.template ? t('is a template') : unreachable(guest));
const off = (guest: Guest) => unusable(guest) || (guest.status === 'stopped' && t('already stopped'));

const powered = (what: Command) => ({
  allowed: (guest: Guest) => mayUse(guest, 'VM.PowerMgmt'),
  run: async (guest: Guest) => ended(await command(guest, what)),
});
const tagged = { tags: true, allowed: (guest: Guest) => mayUse(guest, 'VM.Config.Options'), obstacle: unreachable };

export const POWER: Kind[] = [
  {
    ...powered('start'),
    label: () => t('Start'),
    tells: () => t('The guests are started a few at a time.'),
    obstacle: guest => unusable(guest) || (guest.status !== 'stopped' && t('already running')),
  },
  {
    ...powered('shutdown'),
    danger: true,
    label: () => t('Shut down'),
    tells: () => t('Each guest’s operating system is asked to shut down. Its services are unavailable until you start it again.'),
    obstacle: off,
  },
  {
    ...powered('stop'),
    danger: true,
    label: () => t('Stop'),
    tells: () => t('The guests are stopped immediately; unsaved data is lost.'),
    obstacle: off,
  },
];

export const FURTHER: Kind[] = [
  {
    label: () => t('Add to HA'),
    tells: () => t('Running guests fail over if their node fails. Stopped guests stay stopped.'),
    allowed: mayManageHa,
    obstacle: guest => unusable(guest) || (Boolean(guest.hastate) && t('already managed by HA')),
    run: addToHa,
  },
  {
    label: () => t('Remove from HA'),
    tells: () => t('The guests stay as they are, but no longer fail over. They are also removed from all HA rules.'),
    danger: true,
    allowed: mayManageHa,
    obstacle: guest => !guest.hastate && t('not managed by HA'),
    run: removeFromHa,
  },
  {
    ...tagged,
    label: () => t('Add tags'),
    tells: () => t('The guests keep their other tags.'),
    run: (guest, tags) => configure(guest, config => ({ tags: retag(config, tags, []) })),
  },
  {
    ...tagged,
    danger: true,
    label: () => t('Remove tags'),
    tells: () => t('The guests keep their other tags.'),
    run: (guest, tags) => configure(guest, config => ({ tags: retag(config, [], tags) })),
  },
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

/** The one error of an action on several guests. @param listed whether its dialog still shows each guest's reason */
export const failureOf = (failures: [Guest, Error][], listed: boolean) =>
  new Error(
    listed
      ? n(
          failures.length,
          'The action failed for {n} guest: see the reason next to it.',
          'The action failed for {n} guests: see the reason next to each.',
        )
      : failures.map(([guest, error]) => `${label(guest)}: ${error.message}`).join('; '),
  );
