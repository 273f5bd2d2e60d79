// Starts vzdump on several nodes.
import type { Values } from '../api/edit';
import { lookAgain } from '../api/live.svelte';
import { call } from '../api/session.svelte';
import { t } from '../ui/words';

/**
 * Shows the tasks once all have started.
 * @param started the task of each node; a second attempt leaves those nodes out
 * @throws Error that says which nodes refused, and which have begun
 */
export async function startOn(requests: [node: string, parameters: Values][], started: Map<string, string>) {
  const refusals: string[] = [];
  await Promise.all(
    requests
      .filter(([node]) => !started.has(node))
      .map(async ([node, parameters]) => {
        try {
          started.set(node, await call<string>('POST', `/nodes/${node}/vzdump`, parameters));
        } catch (error) {
          refusals.push(t('{what}: {why}', { what: node, why: (error as Error).message }));
        }
      }),
  );
  lookAgain(/tasks/);
  if (refusals.length) {
    throw new Error(
      [...refusals, ...(started.size ? [t('the backup has started on {nodes}', { nodes: [...started.keys()].join(', ') })] : [])].join(
        '; ',
      ),
    );
  }
  location.hash = started.size === 1 ? `#/task/${[...started.values()][0]}` : '#/tasks';
}
