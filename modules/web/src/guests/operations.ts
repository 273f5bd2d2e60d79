// Operations on a guest: who may begin them, and how their tasks end.
import { onDestroy } from 'svelte';
import { say } from '../ui/messages';
import type { TaskState } from '../api/answers';
import { lookAgain } from '../api/live.svelte';
import { ApiError } from '../api/request';
import { call, mayOn } from '../api/session.svelte';
import { TaskFailure, tell } from '../frame/messages.svelte';
import { parse, pathOf, title } from '../tasks/tasks';
import type { Choice } from '../ui/choice';
import { t } from '../ui/words';
import type { Guest } from './guests';

const LOOK_EVERY_MS = 700;

/** Longer than a restart of quorate-clusterfs. */
const REFUSED_MS = 30_000;

const SERVER_ERROR = 500;

const pause = () => new Promise(resolve => setTimeout(resolve, LOOK_EVERY_MS));

export const mayUse = (guest: Pick<Guest, 'vmid'>, privilege: string) => mayOn(`/vms/${guest.vmid}`, privilege);

export const mayConfigure = (guest: Guest) =>
  ['Options', 'CPU', 'Memory', 'Disk', 'Network', 'HWType', 'CDROM'].some(part => mayUse(guest, `VM.Config.${part}`));

/** A task goes on while its node briefly refuses requests, as when creating or joining a cluster remounts /etc/pve. */
async function stateOf(upid: string): Promise<TaskState> {
  for (const began = Date.now(); ; await pause()) {
    try {
      return await call<TaskState>('GET', `${pathOf(upid)}/status`);
    } catch (error) {
      if (!(error instanceof ApiError && error.status >= SERVER_ERROR) || Date.now() - began > REFUSED_MS) {
        throw error;
      }
    }
  }
}

/**
 * Waits for a task to finish.
 * @param upid null = there is no task
 * @throws Error the task's error, if it failed
 */
export async function ended(upid: string | null) {
  while (upid) {
    const task = await stateOf(upid);
    if (task.status === 'stopped') {
      lookAgain();
      const end = task.exitstatus ?? '';
      if (end !== 'OK' && !end.startsWith('WARNINGS')) {
        throw new Error(say(task, 'exitstatus'));
      }
      return;
    }
    await pause();
  }
}

/** A function that waits for the task that a request starts, and then refreshes the data of these paths. */
export const finishing = (paths: RegExp) => async (request: Promise<string | null>) => {
  await ended(await request);
  lookAgain(paths);
};

function report(guest: Guest, upid: string, error: unknown, remedy?: Choice) {
  tell({
    title: t('{task} failed', { task: title(parse(upid), guest.name) }),
    text: (error as Error).message,
    href: `#/task/${upid}`,
    remedy,
  });
}

/**
 * Returns as soon as the API has accepted an operation. A later failure of its task becomes a message.
 * @param request answers with the task, or with null if there is none
 */
export async function begin(guest: Guest, request: Promise<string | null>, remedy?: Choice) {
  const upid = await request;
  lookAgain();
  if (upid) {
    ended(upid).catch(error => report(guest, upid, error, remedy));
  }
}

/**
 * For a dialog that waits for its task; call it while the dialog initialises. If the user closes
 * the dialog meanwhile, a failure becomes a message.
 * @returns a function that waits, and tells whether the dialog is still open
 */
export function taskWaiter(): (upid: string) => Promise<boolean> {
  let open = true;
  onDestroy(() => (open = false));
  return async upid => {
    lookAgain(/tasks/);
    try {
      await ended(upid);
    } catch (error) {
      throw new TaskFailure(upid, error as Error);
    }
    return open;
  };
}
