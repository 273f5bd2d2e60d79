// The actions on a VM or container, as menu choices. Their dialogs are fetched when they are needed.
import { lookAgain } from '../api/live.svelte';
import { call, isRoot, mayOn } from '../api/session.svelte';
import { confirm, openLazily } from '../frame/dialogs.svelte';
import { attempt } from '../frame/messages.svelte';
import type { Choice } from '../ui/choice';
import { t } from '../ui/words';
import { isRestoring, isUnknown, label, lockName, pathOf, sidOf, type Guest } from './guests';
import { begin, mayUse } from './operations';
import { power } from './power';

export { label } from './guests';
export { ended } from './operations';
export { power } from './power';

export const mayManageHa = () => mayOn('/', 'Sys.Console');

/** HA keeps the guest as it is now. */
export async function addToHa(guest: Guest) {
  await call('POST', '/cluster/ha/resources', { sid: sidOf(guest), state: guest.status === 'stopped' ? 'stopped' : 'started' });
  lookAgain(/resources|\/ha\//);
}

export async function removeFromHa(guest: Guest) {
  await call('DELETE', `/cluster/ha/resources/${sidOf(guest)}`);
  lookAgain(/resources|\/ha\//);
}

export function highAvailability(guest: Guest): Choice[] {
  const name = { guest: label(guest) };
  if (guest.template || !mayManageHa()) {
    return [];
  }
  if (guest.hastate) {
    const text = t('The guest stays as it is, but no longer fails over if its node fails. It is also removed from all HA rules.');
    const remove = () =>
      confirm({ title: t('Remove {guest} from HA', name), text, action: t('Remove from HA'), run: () => removeFromHa(guest) });
    return [
      { label: t('HA settings…'), run: () => openLazily(() => import('../ha/GuestHa.svelte'), { guest }) },
      { label: t('Remove from HA…'), hint: t('keeps running, but no longer fails over'), run: remove },
    ];
  }
  return isUnknown(guest)
    ? []
    : [
        {
          label: t('Add to HA'),
          hint: t('fails over if its node fails'),
          run: () => attempt(t('Could not add {guest} to HA', name), () => addToHa(guest)),
        },
      ];
}

const convert = (guest: Guest) =>
  confirm({
    title: t('Convert {guest} to a template', { guest: label(guest) }),
    text: t(
      'Its disks become read-only base images. A template can be cloned, but no longer started. A guest with snapshots cannot be converted.',
    ),
    action: t('Convert to template'),
    run: () => begin(guest, call('POST', `${pathOf(guest)}/template`)),
  });

const unlock = (guest: Guest) =>
  confirm({
    title: t('Unlock {guest}', { guest: label(guest) }),
    text:
      guest.lock === 'suspended'
        ? t('The saved memory of the hibernated guest is discarded. Its next start is a cold boot.')
        : t(
            'The lock "{lock}" is removed. If the operation that holds it is still running, another operation can then damage the guest’s disks.',
            { lock: lockName(guest.lock ?? '') },
          ),
    action: t('Unlock'),
    run: () => begin(guest, call('PUT', `${pathOf(guest)}/config`, { delete: 'lock', skiplock: '1' })),
  });

export const takeSnapshot = (guest: Guest) => openLazily(() => import('./TakeSnapshot.svelte'), { guest });

/** @param snapshot preselected as the source */
export const clone = (guest: Guest, snapshot = '') => openLazily(() => import('./CloneGuest.svelte'), { guest, snapshot });

export const backUp = (guests: Guest[]) => openLazily(() => import('../backup/BackUp.svelte'), { guests });

export const migrate = (guests: Guest[]) => openLazily(() => import('./Migrate.svelte'), { guests });

/** Actions on the whole guest. */
export function further(guest: Guest): Choice[] {
  if (isUnknown(guest)) {
    return highAvailability(guest);
  }
  const may = (privilege: string) => mayUse(guest, privilege);
  const choices: (Choice | false)[] = [
    !guest.template &&
      may('VM.Snapshot') && {
        label: t('Take snapshot…'),
        hint: t('saves the current disk state for a rollback'),
        run: () => takeSnapshot(guest),
      },
    !guest.template && may('VM.Backup') && { label: t('Back up…'), hint: t('to a backup storage'), run: () => backUp([guest]) },
    may('VM.Config.Options') && { label: t('Name, tags, pool…'), run: () => openLazily(() => import('./EditGuest.svelte'), { guest }) },
    may('VM.Clone') && {
      label: t('Clone…'),
      hint: guest.template ? t('a linked or a full clone') : t('a full clone, including disks'),
      run: () => clone(guest),
    },
    ...highAvailability(guest),
    !guest.template &&
      guest.status === 'stopped' &&
      may('VM.Allocate') && {
        label: t('Convert to template…'),
        hint: t('can then be cloned, but no longer started'),
        run: () => convert(guest),
      },
    guest.lock !== undefined &&
      !isRestoring(guest) &&
      isRoot() && {
        label: t('Unlock…'),
        hint: t('only if the operation that holds the lock was interrupted'),
        danger: true,
        run: () => unlock(guest),
      },
    may('VM.Allocate') && {
      label: t('Remove…'),
      hint: t('including its disks'),
      danger: true,
      run: () => openLazily(() => import('./RemoveGuest.svelte'), { guest }),
    },
  ];
  return choices.filter(choice => choice !== false);
}

/** Migration, where permitted. */
export function migration(guest: Guest): Choice[] {
  const running = guest.type === 'lxc' ? t('restarts on another node') : t('live, to another node');
  return isUnknown(guest) || !mayUse(guest, 'VM.Migrate')
    ? []
    : [{ label: t('Migrate…'), hint: guest.status === 'running' ? running : t('to another node'), run: () => migrate([guest]) }];
}

/** All actions. */
export const every = (guest: Guest): Choice[] => [...power(guest), ...migration(guest), ...further(guest)];
