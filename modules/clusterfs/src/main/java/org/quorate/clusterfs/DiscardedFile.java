package org.quorate.clusterfs;

import org.jspecify.annotations.Nullable;

/**
 * A local file or directory that was replaced when this node adopted the cluster's tree.
 *
 * @param version this node's tree version at the last local change, unsigned
 * @param writer node id of the last writer, 0 if unknown
 * @param mtime of that change by the writer's clock, seconds since 1970; 0 if unknown
 * @param own this node's content, to be saved; null for a directory or a removal
 * @param kept the cluster's content at the path; null if it has no file there
 */
public record DiscardedFile(
    String path,
    Kind kind,
    long version,
    int writer,
    long mtime,
    byte @Nullable [] own,
    byte @Nullable [] kept) {
  /** The kind of local change that is discarded. */
  public enum Kind {
    /** A file or directory that the cluster does not have. */
    ADDED,
    /** A file whose content differs in the cluster. */
    CHANGED,
    /** The cluster still has what was removed here. */
    REMOVED
  }
}
