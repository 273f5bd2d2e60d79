// Moving guests to another node, also by HA.
import { call } from '../api/session.svelte';
import { parse, type Task } from '../tasks/tasks';
import { t } from '../ui/words';
import { ended } from './actions';
import type { Guest } from './guests';
import type { Way } from './ways';

const LOOK_EVERY_MS = 1000;

/** HA moves a guest in its next rounds, or has a reason not to. */
const HA_PATIENCE_MS = 60_000;

const pause = () => new Promise(resolve => setTimeout(resolve, LOOK_EVERY_MS));

/** The task in which HA does what it was told to; undefined when the guest is there without one. */
async function ofHa(order: Task, target: string): Promise<string | undefined> {
  for (const began = Date.now(); Date.now() - began < HA_PATIENCE_MS; await pause()) {
    const tasks = await call<Task[]>('GET', '/cluster/tasks');
    const its = tasks.find(task => task.type === 'qmigrate' && task.id === order.id && task.starttime >= order.starttime);
    if (its) {
      return its.upid;
    }
    const guests = await call<Guest[]>('GET', '/cluster/resources', { type: 'vm' });
    if (guests.some(guest => String(guest.vmid) === order.id && guest.node === target)) {
      return undefined;
    }
  }
  throw new Error(t('HA has not moved it yet: its page says why.'));
}

/** Moves it and waits until it is there. @param follow is told each task that does it */
export async function move(guest: Guest, target: string, { eject, copy }: Way, follow: (upid: string) => void) {
  const path = `/nodes/${guest.node}/qemu/${guest.vmid}`;
  if (eject.length) {
    await call('PUT', `${path}/config`, Object.fromEntries(eject.map(drive => [drive, 'none,media=cdrom'])));
  }
  const order = await call<string>('POST', `${path}/migrate`, { target, ...(guest.status === 'running' ? { online: '1' } : {}), ...(copy.length ? { 'with-local-disks': '1' } : {}) });
  follow(order);
  await ended(order);
  if (parse(order).type === 'hamigrate') {
    const its = await ofHa(parse(order), target);
    if (its) {
      follow(its);
      await ended(its);
    }
  }
}
