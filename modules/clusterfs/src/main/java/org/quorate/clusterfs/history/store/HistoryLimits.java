package org.quorate.clusterfs.history.store;

/**
 * The limits of the history; beyond them the oldest changes go first.
 *
 * @param changes of all paths
 * @param changesOfAPath of one path
 * @param bytes of all contents, compressed
 */
public record HistoryLimits(long changes, int changesOfAPath, long bytes) {
  /** Keeps the file within 64 MiB: the contents' share, plus 400 bytes of overhead per change. */
  public static final HistoryLimits USUAL = new HistoryLimits(20_000, 500, 56L << 20);
}
