// The cluster's storages, merged from each node's report.
import { storagesIn, type Resource, type StorageRow } from '../guests/guests';
import { grouped } from '../ui/grouped';

export interface Place {
  name: string;
  type: string;
  shared: boolean;
  content: string[];
  /** Each node's view; a shared storage looks the same from all. */
  rows: StorageRow[];
  /** The fullest view, which runs out of space first. */
  fullest: StorageRow;
}

/** How full it is. */
export const share = (row: StorageRow) => (row.maxdisk ? row.disk / row.maxdisk : 0);

/** By name. */
export function placesIn(resources: Resource[] | undefined): Place[] {
  const rows = storagesIn(resources);
  return [...grouped(rows, row => row.storage)]
    .map(([name, own]) => {
      const fullest = own.reduce((a, b) => (share(b) > share(a) ? b : a));
      return { name, type: fullest.plugintype, shared: fullest.shared === 1, content: fullest.content.split(','), rows: own, fullest };
    })
    .sort((a, b) => a.name.localeCompare(b.name));
}
