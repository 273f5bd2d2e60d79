// Guest migration, including through HA.
import { call } from '../api/session.svelte';
import { parse, type Task } from '../tasks/tasks';
import { t } from '../ui/words';
import { ended } from './actions';
import type { Guest } from './guests';
import type { Way } from './ways';

const LOOK_EVERY_MS = 1000;

/** HA migrates a guest within its next rounds, unless something prevents it. */
const HA_PATIENCE_MS = 60_000;

const pause = () => new Promise(resolve => setTimeout(resolve, LOOK_EVERY_MS));

/** The task in which HA executes the request; undefined if the guest arrived without one. */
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
  throw new Error(t('HA has not migrated the guest yet: see the guest’s page for the reason.'));
}

/** Migrates the guest and waits for completion. @param follow is called with each task */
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
