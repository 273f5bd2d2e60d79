package org.quorate.clusterfs;

import org.jspecify.annotations.Nullable;

/**
 * The effect of one applied change on one path; a rename yields two, with the same version.
 *
 * @param path without leading slash; "" is the root
 * @param version the tree's version after the change, unsigned; the same on every node
 * @param writer node id of the writer; 0 on a standalone node
 * @param mtime the message's time by the writer's clock, seconds since 1970
 * @param before the previous entry; null if there was none
 * @param after the new entry; null if it was removed
 */
public record FileChange(
    String path,
    long version,
    int writer,
    long mtime,
    @Nullable FileState before,
    @Nullable FileState after,
    Cause cause) {
  /** Why the entry changed. */
  public sealed interface Cause {}

  /** An operation, ordered by the cluster. */
  public record Ordered() implements Cause {}

  /** A rename from or to the other path. */
  public record Renamed(String other) implements Cause {}

  /**
   * Received from the leader of a sync round; the writer and time of a removal are then unknown.
   */
  public record Synced() implements Cause {}

  /** The first copy of the cluster's tree on a node that had none. */
  public record FirstCopy() implements Cause {}
}
