// The actions on a guest and their results.
import { lookAgain } from '../api/live.svelte';
import { call, current, may } from '../api/session.svelte';
import BackUp from '../backup/BackUp.svelte';
import { open } from '../frame/dialogs.svelte';
import { attempt, tell } from '../frame/messages.svelte';
import { parse, pathOf, title } from '../tasks/tasks';
import type { Choice } from '../ui/choice';
import { t } from '../ui/words';
import ChangeName from './change/ChangeName.svelte';
import CloneGuest from './CloneGuest.svelte';
import type { Guest } from './guests';
import Migrate from './Migrate.svelte';
import RemoveGuest from './RemoveGuest.svelte';
import TakeSnapshot from './TakeSnapshot.svelte';

const LOOK_EVERY_MS = 700;

interface TaskState {
  status: string;
  exitstatus?: string;
}

/**
 * Waits for a task to finish. @param upid null = there is no task @throws Error the task's error,
 * if it failed
 */
export async function ended(upid: string | null) {
  while (upid) {
    const task = await call<TaskState>('GET', `${pathOf(upid)}/status`);
    if (task.status === 'stopped') {
      lookAgain();
      const end = task.exitstatus ?? '';
      if (end !== 'OK' && !end.startsWith('WARNINGS')) {
        throw new Error(end);
      }
      return;
    }
    await new Promise(resolve => setTimeout(resolve, LOOK_EVERY_MS));
  }
}

export const label = (guest: Guest) => `${guest.name} (${guest.vmid})`;

/** The remedy for an error, if the console can apply it. */
function remedy(guest: Guest, what: string, why: string): Choice | undefined {
  if (what === 'status/shutdown' && /shut ?down|timeout|within/i.test(why)) {
    return { label: t('Stop it at once'), run: () => act(guest, 'status/stop', t('Could not stop {guest}', { guest: label(guest) })) };
  }
  return undefined;
}

/** @param what the method: status/start, migrate @param refused the title of the error message */
export async function act(guest: Guest, what: string, refused: string, parameters: Record<string, string> = {}) {
  let task = '';
  try {
    task = await call<string>('POST', `/nodes/${guest.node}/qemu/${guest.vmid}/${what}`, parameters);
    lookAgain();
    await ended(task);
  } catch (error) {
    const why = (error as Error).message;
    tell({ title: task ? t('{task} failed', { task: title(parse(task), guest.name) }) : refused, text: why, href: task && `#/task/${task}`, remedy: remedy(guest, what, why) });
  }
}

/** An offline node accepts no requests. */
const isReachable = (guest: Guest) => guest.type === 'qemu' && guest.status !== 'unknown';

/** The power actions, the most likely first. */
export function power(guest: Guest): Choice[] {
  if (!isReachable(guest) || guest.template || !may('VM.PowerMgmt')) {
    return [];
  }
  const name = { guest: label(guest) };
  const choice = (what: string, text: string, refused: string, hint?: string, danger?: boolean): Choice => ({ label: text, hint, danger, run: () => act(guest, `status/${what}`, refused) });
  const keptOff = guest.hastate ? t('presses its power button; HA keeps it off') : t('presses its power button');
  switch (guest.status) {
    case 'stopped':
      return [choice('start', t('Start'), t('Could not start {guest}', name))];
    case 'paused':
    case 'suspended':
      return [choice('resume', t('Resume'), t('Could not resume {guest}', name), t('goes on where it was')), choice('stop', t('Stop'), t('Could not stop {guest}', name), t('at once; what it has not written is lost'), true)];
    default:
      return [
        choice('shutdown', t('Shut down'), t('Could not shut down {guest}', name), keptOff),
        choice('reboot', t('Reboot'), t('Could not reboot {guest}', name), t('shuts it down and starts it; takes up waiting changes')),
        choice('suspend', t('Pause'), t('Could not pause {guest}', name), t('its memory stays, its processors stand still')),
        choice('reset', t('Reset'), t('Could not reset {guest}', name), t('presses its reset button; what it has not written is lost'), true),
        choice('stop', t('Stop'), t('Could not stop {guest}', name), t('at once; what it has not written is lost'), true),
      ];
  }
}

const haste = (guest: Guest) =>
  attempt(t('Could not change the HA management of {guest}', { guest: label(guest) }), async () => {
    if (guest.hastate) {
      await call('DELETE', `/cluster/ha/resources/vm:${guest.vmid}`);
    } else {
      await call('POST', '/cluster/ha/resources', { sid: `vm:${guest.vmid}`, state: guest.status === 'running' ? 'started' : 'stopped' });
    }
    lookAgain(/resources|why|ha/);
  });

const unlock = (guest: Guest) =>
  attempt(t('Could not unlock {guest}', { guest: label(guest) }), async () => {
    await call('PUT', `/nodes/${guest.node}/qemu/${guest.vmid}/config`, { delete: 'lock', skiplock: '1' });
    lookAgain(/resources|config/);
  });

/** Actions on the whole guest. */
export function further(guest: Guest): Choice[] {
  if (!isReachable(guest)) {
    return [];
  }
  const choices: (Choice | false)[] = [
    !guest.template && may('VM.Snapshot') && { label: t('Take a snapshot…'), hint: t('its disks as they are now, to go back to'), run: () => open(TakeSnapshot, { guest }) },
    !guest.template && may('VM.Backup') && { label: t('Back up…'), hint: t('to a storage for backups, while it runs'), run: () => open(BackUp, { guests: [guest] }) },
    may('VM.Config.Options') && { label: t('Name, tags, pool…'), run: () => open(ChangeName, { guest }) },
    may('VM.Clone') && { label: t('Clone…'), hint: guest.status === 'running' ? t('needs it shut down') : t('a full copy with its disks'), run: () => open(CloneGuest, { guest }) },
    !guest.template &&
      may('Sys.Console') &&
      (guest.hastate
        ? { label: t('Take out of HA'), hint: t('runs on; if its node fails, it stays off'), run: () => haste(guest) }
        : { label: t('Put under HA'), hint: t('if its node fails, it runs again elsewhere'), run: () => haste(guest) }),
    !guest.template &&
      guest.status === 'stopped' &&
      may('VM.Allocate') && { label: t('Make it a template'), hint: t('to be copied; it never starts again'), run: () => act(guest, 'template', t('Could not convert {guest}', { guest: label(guest) })) },
    guest.lock !== undefined && current()?.user === 'root@pam' && { label: t('Unlock'), hint: t('only when what locked it was broken off'), danger: true, run: () => unlock(guest) },
    may('VM.Allocate') && { label: t('Remove…'), hint: t('with its disks'), danger: true, run: () => open(RemoveGuest, { guest }) },
  ];
  return choices.filter(choice => choice !== false);
}

const mayMove = (guest: Guest) => isReachable(guest) && !guest.template && may('VM.Migrate');

/** Migration, where permitted. */
export const migration = (guest: Guest): Choice[] =>
  mayMove(guest) ? [{ label: t('Migrate…'), hint: guest.status === 'running' ? t('to another node, while it runs') : t('to another node'), run: () => open(Migrate, { guests: [guest] }) }] : [];

/** All actions. */
export const every = (guest: Guest): Choice[] => [...power(guest), ...migration(guest), ...further(guest)];
