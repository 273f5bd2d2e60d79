// What the mock's areas have in common.
import type { Cluster } from './cluster';

export class Refusal extends Error {
  constructor(
    message: string,
    readonly status = 500,
    readonly errors?: Record<string, string>,
    readonly code?: string,
  ) {
    super(message);
  }
}

/** The answer that leaves a request to a later pattern. */
export const NEXT = Symbol('next');

export type Answer = (cluster: Cluster, ids: string[], parameters: Record<string, string>) => unknown;

/** By "VERB /path" as a regular expression, whose groups are the ids. */
export type Answers = Record<string, Answer>;

/** An area's own state in each cluster, created at its first use. */
export function stateOf<T>(initial: (cluster: Cluster) => T): (cluster: Cluster) => T {
  const states = new WeakMap<Cluster, T>();
  return cluster => states.get(cluster) ?? (states.set(cluster, initial(cluster)).get(cluster) as T);
}
