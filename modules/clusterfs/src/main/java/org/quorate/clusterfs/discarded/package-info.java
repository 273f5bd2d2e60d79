/**
 * Local changes that a merge discarded, saved as files for the administrator. The entry point is
 * {@link org.quorate.clusterfs.discarded.DiscardedChanges}; {@link
 * org.quorate.clusterfs.tree.Discarding} determines which changes they are.
 */
@org.jspecify.annotations.NullMarked
package org.quorate.clusterfs.discarded;
