package org.quorate.clusterfs.sqlite;

/**
 * Disk space that the database's own files hold, so that no other writer can take it.
 *
 * @param pageBytes free pages inside the database file: how much the tree can grow
 * @param logBytes length of the write-ahead log, which SQLite overwrites in a cycle
 */
public record Reserve(long pageBytes, long logBytes) {
  public static final Reserve NONE = new Reserve(0, 0);

  /** Four files of the largest size; more than the whole tree of most clusters. */
  private static final long PAGE_BYTES_MAX = 4L << 20;

  /** A transaction has to fit into the log: half as much again as the free pages. */
  private static final long LOG_BYTES_MAX = 6L << 20;

  /** The reserve for a file system of this size: at most a quarter of it. */
  public static Reserve forFileSystem(long totalBytes) {
    return new Reserve(
        Math.min(PAGE_BYTES_MAX, totalBytes / 12), Math.min(LOG_BYTES_MAX, totalBytes / 6));
  }

  public long bytes() {
    return pageBytes + logBytes;
  }
}
