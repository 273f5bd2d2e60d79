// A node's bridges.
import { call } from '../api/session.svelte';

/** Empty when the node does not answer. */
export async function bridgesOn(node: string): Promise<string[]> {
  const found = await call<{ iface: string }[]>('GET', `/nodes/${node}/network`, { type: 'any_bridge' }).catch(() => []);
  return found.map(each => each.iface);
}
