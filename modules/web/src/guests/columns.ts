// The columns of the guest list.
import type { Column } from '../ui/columns';
import { duration, percent, size, sizeOf } from '../ui/units';
import { t } from '../ui/words';
import type { Details } from './details.svelte';
import { haState, sign, tagsOf, type Guest } from './guests';

export const runs = (guest: Guest) => guest.status === 'running';

/** Guests that do not run come before all that do. */
const whileRunning = (value: (guest: Guest) => number) => (guest: Guest) => (runs(guest) ? value(guest) : -1);

/** @param used whether any guest is a container, or in a pool */
export const columnsOf = (details: Details, used: { containers: boolean; pools: boolean }): Column<Guest>[] => [
  { id: 'name', label: t('Name'), text: guest => guest.name },
  { id: 'id', label: t('ID'), text: guest => String(guest.vmid) },
  { id: 'type', label: t('Type'), text: guest => (guest.type === 'lxc' ? t('Container') : t('VM')), optional: !used.containers },
  { id: 'status', label: t('Status'), text: guest => sign(guest).word, optional: true, exported: true },
  { id: 'node', label: t('Node'), text: guest => guest.node },
  { id: 'ha', label: t('HA'), text: haState },
  { id: 'pool', label: t('Pool'), text: guest => guest.pool ?? '', optional: !used.pools },
  { id: 'tags', label: t('Tags'), text: guest => tagsOf(guest).join(' ') },
  { id: 'cpu', label: t('CPU'), text: guest => (runs(guest) ? percent(guest.cpu) : ''), order: whileRunning(guest => guest.cpu) },
  {
    id: 'memory',
    label: t('Memory'),
    text: guest => (runs(guest) ? sizeOf(guest.mem, guest.maxmem) : ''),
    order: whileRunning(guest => guest.mem),
  },
  {
    id: 'disk',
    label: t('Boot disk'),
    text: ({ disk, maxdisk }) => (!maxdisk ? '' : disk ? sizeOf(disk, maxdisk) : size(maxdisk)),
    order: guest => guest.maxdisk ?? 0,
    right: true,
    optional: true,
  },
  {
    id: 'uptime',
    label: t('Uptime'),
    text: guest => (runs(guest) ? duration(guest.uptime) : ''),
    order: whileRunning(guest => guest.uptime),
    right: true,
  },
  { id: 'addresses', label: t('IP addresses'), text: guest => details.addresses.get(guest.id) ?? '', optional: true, partial: true },
  { id: 'notes', label: t('Notes'), text: guest => details.notes.get(guest.id) ?? '', optional: true, partial: true },
];

/** A phone shows the other columns only on request, but still exports them. */
export const onPhone = (column: Column<Guest>): Column<Guest> =>
  column.optional || ['name', 'id', 'node', 'ha'].includes(column.id) ? column : { ...column, optional: true, exported: true };
