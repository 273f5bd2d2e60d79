// The cluster's CPU, memory and storage, added up over the nodes and storages that report them.
import { untilNow, type Row } from '../charts/history';
import type { Lines } from '../charts/scale';
import { onlineIn, storagesIn, type Resource } from '../guests/guests';

/** One node's or storage's part of a total. */
export interface Part {
  id: string;
  path: string;
  used: number;
  total: number;
  /** The used fraction in a row of its history; NaN if unknown. */
  share: (row: Row) => number;
}

export function partsOf(resources: Resource[] | undefined): Record<'cpu' | 'memory' | 'storage', Part[]> {
  const nodes = onlineIn(resources).filter(node => node.maxcpu && node.maxmem);
  const storages = storagesIn(resources)
    .filter(row => row.status === 'available' && row.maxdisk && nodes.some(({ node }) => node === row.node))
    .filter((row, _, all) => !row.shared || row === all.find(({ storage }) => storage === row.storage));
  return {
    cpu: nodes.map(({ id, node, cpu = NaN, maxcpu = NaN }) => ({
      id,
      path: `/nodes/${node}`,
      used: cpu * maxcpu,
      total: maxcpu,
      share: row => row.cpu ?? NaN,
    })),
    memory: nodes.map(({ id, node, mem = NaN, maxmem = NaN }) => ({
      id,
      path: `/nodes/${node}`,
      used: mem,
      total: maxmem,
      share: row => (row.memused ?? row.mem ?? NaN) / maxmem,
    })),
    storage: storages.map(({ id, node, storage, disk, maxdisk }) => ({
      id,
      path: `/nodes/${node}/storage/${encodeURIComponent(storage)}`,
      used: disk,
      total: maxdisk,
      share: row => (row.used ?? NaN) / (row.total ?? maxdisk),
    })),
  };
}

export const sum = (values: number[]) => values.reduce((all, value) => all + value, 0);

/** The used fraction over time. It has a gap wherever one part's history has one. */
export function trend(parts: Part[], histories: Row[][]): Lines {
  const used = parts.map((part, index) => new Map(histories[index].map(row => [row.time, part.share(row) * part.total])));
  const total = sum(parts.map(part => part.total));
  const times = untilNow(histories[0] ?? [], []).map(row => row.time);
  const shares = times.map(time => sum(used.map(own => own.get(time) ?? NaN)) / total);
  return { times, values: [shares.map(share => (Number.isFinite(share) ? share : null))] };
}
