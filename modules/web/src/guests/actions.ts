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
    return { label: t('Force stop'), run: () => act(guest, 'status/stop', t('Could not stop {guest}', { guest: label(guest) })) };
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
  const keptOff = guest.hastate ? t('sends an ACPI shutdown request; HA keeps the guest stopped') : t('sends an ACPI shutdown request');
  switch (guest.status) {
    case 'stopped':
      return [choice('start', t('Start'), t('Could not start {guest}', name))];
    case 'paused':
    case 'suspended':
      return [choice('resume', t('Resume'), t('Could not resume {guest}', name), t('continues from the paused state')), choice('stop', t('Stop'), t('Could not stop {guest}', name), t('powers off immediately; unsaved data is lost'), true)];
    default:
      return [
        choice('shutdown', t('Shut down'), t('Could not shut down {guest}', name), keptOff),
        choice('reboot', t('Reboot'), t('Could not reboot {guest}', name), t('shuts down and starts again; applies pending changes')),
        choice('suspend', t('Pause'), t('Could not pause {guest}', name), t('halts the CPUs and keeps the memory')),
        choice('reset', t('Reset'), t('Could not reset {guest}', name), t('hard reset; unsaved data is lost'), true),
        choice('stop', t('Stop'), t('Could not stop {guest}', name), t('powers off immediately; unsaved data is lost'), true),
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
    !guest.template && may('VM.Snapshot') && { label: t('Take a snapshot…'), hint: t('saves the current disk state for a rollback'), run: () => open(TakeSnapshot, { guest }) },
    !guest.template && may('VM.Backup') && { label: t('Back up…'), hint: t('to a backup storage, without downtime'), run: () => open(BackUp, { guests: [guest] }) },
    may('VM.Config.Options') && { label: t('Name, tags, pool…'), run: () => open(ChangeName, { guest }) },
    may('VM.Clone') && { label: t('Clone…'), hint: t('a full clone, including disks'), run: () => open(CloneGuest, { guest }) },
    !guest.template &&
      may('Sys.Console') &&
      (guest.hastate
        ? { label: t('Remove from HA'), hint: t('keeps running, but no longer fails over'), run: () => haste(guest) }
        : { label: t('Add to HA'), hint: t('fails over if its node fails'), run: () => haste(guest) }),
    !guest.template &&
      guest.status === 'stopped' &&
      may('VM.Allocate') && { label: t('Convert to template'), hint: t('can then be cloned, but no longer started'), run: () => act(guest, 'template', t('Could not convert {guest}', { guest: label(guest) })) },
    guest.lock !== undefined && current()?.user === 'root@pam' && { label: t('Unlock'), hint: t('only if the operation that holds the lock was interrupted'), danger: true, run: () => unlock(guest) },
    may('VM.Allocate') && { label: t('Remove…'), hint: t('including its disks'), danger: true, run: () => open(RemoveGuest, { guest }) },
  ];
  return choices.filter(choice => choice !== false);
}

const mayMove = (guest: Guest) => isReachable(guest) && !guest.template && may('VM.Migrate');

/** Migration, where permitted. */
export const migration = (guest: Guest): Choice[] =>
  mayMove(guest) ? [{ label: t('Migrate…'), hint: guest.status === 'running' ? t('live, to another node') : t('to another node'), run: () => open(Migrate, { guests: [guest] }) }] : [];

/** All actions. */
export const every = (guest: Guest): Choice[] => [...power(guest), ...migration(guest), ...further(guest)];
