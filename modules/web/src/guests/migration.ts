// Guest migration, including through HA.
import { call } from '../api/session.svelte';
import { parse, pathOf, type Task } from '../tasks/tasks';
import { t } from '../ui/words';
import { ended } from './actions';
import type { Guest } from './guests';
import type { Way } from './ways';

const LOOK_EVERY_MS = 1000;

const pause = () => new Promise(resolve => setTimeout(resolve, LOOK_EVERY_MS));

/** The task in which HA executes the request; undefined if the request ended before one was seen. */
async function ofHa(upid: string): Promise<string | undefined> {
  const order = parse(upid);
  for (; ; await pause()) {
    const tasks = await call<Task[]>('GET', '/cluster/tasks');
    const its = tasks.find(task => task.type === 'qmigrate' && task.id === order.id && task.starttime >= order.starttime);
    if (its) {
      return its.upid;
    }
    const state = await call<{ status: string }>('GET', `${pathOf(upid)}/status`);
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
  const path = `/nodes/${guest.node}/qemu/${guest.vmid}`;
  if (eject.length) {
    await call('PUT', `${path}/config`, Object.fromEntries(eject.map(drive => [drive, 'none,media=cdrom'])));
  }
  const order = await call<string>('POST', `${path}/migrate`, { target, ...(guest.status === 'running' ? { online: '1' } : {}), ...(copy.length ? { 'with-local-disks': '1' } : {}) });
  follow(order);
  await (parse(order).type === 'hamigrate' ? throughHa(order, target, follow) : ended(order));
}
