// Which datastores cannot be written. Only a node's list of storages says so.
import { liveEach } from '../../api/live.svelte';
import type { Resource } from '../../guests/guests';
import type { Storage } from '../../guests/storages';
import { placesIn } from '../storages';
import { DATASTORE } from '../volumes';

/**
 * Call it while a component is initialized.
 * @returns whether a storage is known to be read-only on a node, or without one on all that have answered
 */
export function watchReadOnly(nodes: () => string[]): (storage: string, node?: string) => boolean {
  const asked = () => [...new Set(nodes())];
  const lists = liveEach<Storage[]>(() => asked().map(node => `/nodes/${node}/storage`), 30);
  return (storage, node) => {
    const rows = (node ? [lists.answers[asked().indexOf(node)]] : lists.answers)
      .flatMap(list => list?.data ?? [])
      .filter(row => row.storage === storage && row.active);
    return rows.length > 0 && rows.every(row => row['read-only']);
  };
}

/** The nodes on which a datastore is available. */
export const datastoreNodes = (resources: Resource[]) =>
  placesIn(resources)
    .flatMap(place => place.rows)
    .filter(row => row.plugintype === DATASTORE && row.status === 'available')
    .map(row => row.node);
