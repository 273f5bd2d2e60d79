package org.quorate.clusterfs.client;

import java.util.Map;

/**
 * The last changes of some files or directories, all from one state of the tree.
 *
 * @param nodeid this node's
 * @param synced the node was quorate, and that state was the cluster's and open for changes
 * @param majority it belongs to an open epoch that does not rely on lowered expected votes
 * @param entries by path; those that do not exist are missing
 */
public record EntryVersions(
    int nodeid, boolean synced, boolean majority, Map<String, Entry> entries) {
  /**
   * @param inode the tree's version at which it was created
   * @param version that of its last write or move
   * @param writer the ID of the node that made that change
   */
  public record Entry(long inode, long version, int writer) {}

  public EntryVersions {
    entries = Map.copyOf(entries);
  }
}
