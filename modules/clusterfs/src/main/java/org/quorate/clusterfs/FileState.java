package org.quorate.clusterfs;

/** A file or directory of the tree, as one change left it. */
public interface FileState {
  long inode();

  boolean isDirectory();

  /** Must not be modified; empty for directories. */
  byte[] data();

  /** The tree's version after the change, unsigned. */
  long version();

  /** Node id of the writer; 0 on a standalone node. */
  int writer();

  /** Seconds since 1970, by the writer's clock. */
  long mtime();
}
