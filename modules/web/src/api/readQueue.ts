// A browser has six HTTP/1.1 connections to the console's node, which forwards requests to the other
// nodes. Reads wait for their turn here, so that slow nodes cannot occupy them all.

/** Leaves one connection for the long poll, and one for the cluster's data and the user's actions. */
const ALL_NODES_MAX = 4;

const PER_NODE_MAX = 2;

/** A read that takes longer gives its connection to a node that finds none, and is sent again later. */
const SLOW_MS = 2000;

interface Read {
  node: string;
  slow: boolean;
  displacement: AbortController;
}

/** The reads that have a connection, oldest first. */
const running = new Set<Read>();

/** Each with the function that starts it. */
const waiting = new Map<Read, () => void>();

/** The nodes that were slow when a read was displaced, until they answer. */
const slowNodes = new Set<string>();

const readsOf = (node: string) => [...running].filter(read => read.node === node).length;

/** The last connection is kept for a node that has none and is not known to be slow. */
const hasPriority = (node: string) => !slowNodes.has(node) && readsOf(node) === 0;

const hasRoom = (node: string) => readsOf(node) < PER_NODE_MAX && running.size < ALL_NODES_MAX - (hasPriority(node) ? 0 : 1);

function displaceOldest() {
  const slow = [...running].filter(read => read.slow);
  slow.forEach(read => slowNodes.add(read.node));
  if (slow.length) {
    running.delete(slow[0]);
    slow[0].displacement.abort();
  }
}

function advance() {
  for (const [read, start] of waiting) {
    if (hasPriority(read.node) && !hasRoom(read.node)) {
      displaceOldest();
    }
    if (hasRoom(read.node)) {
      waiting.delete(read);
      running.add(read);
      start();
    }
  }
}

const turnOf = (read: Read, signal: AbortSignal) =>
  new Promise<void>((start, fail) => {
    signal.throwIfAborted();
    signal.addEventListener('abort', () => waiting.delete(read) && fail(signal.reason), { once: true });
    waiting.set(read, start);
    advance();
  });

/**
 * Sends a GET when it is its turn.
 * @param deadline starts a time limit. The first wait has its own, so that it does not count against the node.
 */
export async function queuedRead<T>(path: string, deadline: () => AbortSignal, send: (signal: AbortSignal) => Promise<T>): Promise<T> {
  // Ceph counts as a node of its own: it can hang while the node answers.
  const node = /^\/nodes\/([^/?]+(?:\/ceph)?)\//.exec(path)?.[1];
  if (!node) {
    return send(deadline());
  }
  let limit: AbortSignal | undefined;
  for (;;) {
    const read = { node, slow: false, displacement: new AbortController() };
    await turnOf(read, limit ?? deadline());
    limit ??= deadline();
    const timer = setTimeout(() => {
      read.slow = true;
      advance();
    }, SLOW_MS);
    try {
      const answer = await send(AbortSignal.any([limit, read.displacement.signal]));
      slowNodes.delete(node);
      return answer;
    } catch (error) {
      if (!read.displacement.signal.aborted) {
        throw error;
      }
    } finally {
      clearTimeout(timer);
      running.delete(read);
      advance();
    }
  }
}
