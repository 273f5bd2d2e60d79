// Guest migration, including through HA.
import type { TaskState } from '../api/answers';
import { hold } from '../api/live.svelte';
import { call } from '../api/session.svelte';
import { parse, pathOf, type Task } from '../tasks/tasks';
import { t } from '../ui/words';
import { ejectCds } from './configure';
import { pathOf as guestPath, type Guest } from './guests';
import { ended } from './operations';
import type { Way } from './ways';

const LOOK_EVERY_MS = 1000;

/** After a guest has left its node, the list of resources tells so within this time. */
const SETTLE_MS = 4000;

/** Stops refreshing a guest's data at a path that it may leave. @returns what to call when the operation has ended */
export function holdWhileLeaving(path: string): () => void {
  const release = hold(`${path}/`);
  return () => void setTimeout(release, SETTLE_MS);
}

/** The lock and HA's state also show the migrations of other users, whose tasks may be hidden. */
export const isMigrating = (guest: Guest, tasks: Task[] = []) =>
  guest.lock === 'migrate' ||
  guest.hastate === 'migrate' ||
  guest.hastate === 'relocate' ||
  tasks.some(task => task.id === String(guest.vmid) && task.node === guest.node && !task.endtime && task.type.endsWith('migrate'));

const pause = () => new Promise(resolve => setTimeout(resolve, LOOK_EVERY_MS));

/** The task in which HA executes the request; undefined if the request ended before one was seen. */
async function ofHa(upid: string): Promise<string | undefined> {
  const order = parse(upid);
  for (; ; await pause()) {
    const tasks = await call<Task[]>('GET', '/cluster/tasks');
    const its = tasks.find(task => /^(?:q|vz)migrate$/.test(task.type) && task.id === order.id && task.starttime >= order.starttime);
    if (its) {
      return its.upid;
    }
    const state = await call<TaskState>('GET', `${pathOf(upid)}/status`);
    if (state.status === 'stopped') {
      return undefined;
    }
  }
}

/** Follows a request to HA, which also ends if HA has deferred it. */
async function throughHa(order: string, target: string, follow: (upid: string) => void) {
  const its = await ofHa(order);
  if (its) {
    follow(its);
    await ended(its);
  }
  await ended(order);
  const guests = await call<Guest[]>('GET', '/cluster/resources', { type: 'vm' });
  if (!its && !guests.some(guest => String(guest.vmid) === parse(order).id && guest.node === target)) {
    throw new Error(t('HA has not migrated the guest yet: see the guest’s page for the reason.'));
  }
}

/** Migrates the guest and waits for completion. @param follow is called with each task */
export async function move(guest: Guest, target: string, { eject, copy }: Way, follow: (upid: string) => void) {
  const path = guestPath(guest);
  if (eject.length) {
    await ejectCds(guest, eject);
  }
  const running: Record<string, string> = guest.type === 'lxc' ? { restart: '1' } : { online: '1' };
  const release = holdWhileLeaving(path);
  try {
    const order = await call<string>('POST', `${path}/migrate`, {
      target,
      ...(guest.status === 'running' ? running : {}),
      ...(copy.length ? { 'with-local-disks': '1' } : {}),
    });
    follow(order);
    await (parse(order).type === 'hamigrate' ? throughHa(order, target, follow) : ended(order));
  } finally {
    release();
  }
}
