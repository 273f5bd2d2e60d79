// Names and VMIDs of new guests.
import type { Flaw } from '../ui/Field.svelte';
import { t } from '../ui/words';
import type { Guest } from './guests';

const FIRST_ID = 100;

/** Valid names, and the closest valid name to the input. */
export function nameFlaw(name: string): Flaw | undefined {
  if (name === '') {
    return { text: t('A name is required.') };
  }
  if (/^[A-Za-z0-9]([A-Za-z0-9-]*[A-Za-z0-9])?(\.[A-Za-z0-9]([A-Za-z0-9-]*[A-Za-z0-9])?)*$/.test(name)) {
    return undefined;
  }
  const instead = name
    .normalize('NFD')
    .replace(/\p{M}/gu, '')
    .replace(/[^A-Za-z0-9.]+/g, '-')
    .replace(/^[-.]+|[-.]+$/g, '');
  return { text: t('Letters, digits and hyphens only.'), instead: instead || undefined };
}

/** The lowest VMID that no visible guest uses; only the API knows all guests. */
export function freeId(guests: Guest[]): string {
  const taken = new Set(guests.map(guest => guest.vmid));
  let id = FIRST_ID;
  while (taken.has(id)) {
    id++;
  }
  return String(id);
}

export function idFlaw(id: string, guests: Guest[]): Flaw | undefined {
  if (!/^[1-9][0-9]{2,8}$/.test(id)) {
    return { text: t('The ID must be 100 or higher.'), instead: freeId(guests) };
  }
  const owner = guests.find(guest => String(guest.vmid) === id);
  return owner && { text: t('This ID is already used by {name}.', { name: owner.name }), instead: freeId(guests) };
}
