// A node's bridges.
import type { HostInterface } from '../api/answers';
import { call } from '../api/session.svelte';

/** Empty when the node does not answer. */
export async function bridgesOn(node: string): Promise<string[]> {
  const found = await call<HostInterface[]>('GET', `/nodes/${node}/network`, { type: 'any_bridge' }).catch(() => []);
  return found.map(each => each.iface);
}
