import type { SnapshotRow } from '../api/answers';

/** 'current' is the guest as it is now. */
export type Snapshot = SnapshotRow;

/** "s2026-12-18-1042", in the browser's time zone. */
export const proposedName = (now: Date) =>
  `s${new Date(now.getTime() - now.getTimezoneOffset() * 60_000).toISOString().slice(0, 16).replace('T', '-').replace(':', '')}`;

/** Each snapshot follows its parent, with its depth. */
export function nested(snapshots: Snapshot[]): { snapshot: Snapshot; depth: number }[] {
  const names = new Set(snapshots.map(each => each.name));
  const below = (parent: string | undefined, depth: number): { snapshot: Snapshot; depth: number }[] =>
    snapshots
      .filter(each => (each.parent && names.has(each.parent) ? each.parent : undefined) === parent)
      .sort((a, b) => (a.snaptime ?? Infinity) - (b.snaptime ?? Infinity))
      .flatMap(each => [{ snapshot: each, depth }, ...below(each.name, depth + 1)]);
  return below(undefined, 0);
}
