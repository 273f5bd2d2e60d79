package org.quorate.clusterfs;

/**
 * The last change of a file or directory, which a move is too.
 *
 * @param inode the tree's version at which it was created
 * @param writer the ID of the node that made the change
 */
public record EntryVersion(long inode, long version, int writer) {}
