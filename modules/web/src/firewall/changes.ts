// What all changes of the firewall have in common.
import type { Values } from '../api/edit';
import { lookAgain, lookAnew } from '../api/live.svelte';
import { ApiError } from '../api/request';
import { Overridable } from '../ui/form.svelte';

const LOCKOUT = 'firewall.lockout';

/**
 * Sends a change from a dialog, which offers to force it if it would cut off the user's connection.
 * @param send adds its argument to the request's parameters
 */
export async function guarded(send: (force: Values) => Promise<unknown>, force: Values = {}): Promise<void> {
  try {
    await send(force);
  } catch (error) {
    // After a conflict, the next dialog needs the new digest.
    lookAgain(/firewall/);
    throw error instanceof ApiError && error.code === LOCKOUT ? new Overridable(error.message, () => guarded(send, { force: '1' })) : error;
  }
  lookAgain(/firewall\/status/);
  await lookAnew(/firewall\/(?:rules|options|aliases|ipset|groups|refs)/);
}
