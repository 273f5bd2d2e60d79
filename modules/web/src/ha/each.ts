// One request for each of several guests.
import { label, type Guest } from '../guests/guests';
import { changed } from './ha';

/** Tries all guests, and then fails with those that were refused. @param done is skipped, and gets those that succeed */
export async function forEach<G extends Pick<Guest, 'name' | 'vmid'>>(
  guests: G[],
  done: number[],
  request: (guest: G) => Promise<unknown>,
) {
  const failures: string[] = [];
  for (const guest of guests.filter(each => !done.includes(each.vmid))) {
    try {
      await request(guest);
      done.push(guest.vmid);
    } catch (error) {
      failures.push(`${label(guest)}: ${(error as Error).message}`);
    }
  }
  changed();
  if (failures.length) {
    throw new Error(failures.join('; '));
  }
}
