package org.quorate.clusterfs.client;

/**
 * An event of the watch stream. A stream starts with {@link Connected} and {@link Info}. After
 * {@link Lost} the state is unknown until the next {@link Connected}, and changes in between are
 * missed, so re-read the files.
 */
public sealed interface ClusterEvent {
  /** The daemon answers; an {@link Info} follows at once. */
  record Connected() implements ClusterEvent {}

  /**
   * The daemon is gone or dropped this watcher.
   *
   * @param reason one sentence
   */
  record Lost(String reason) implements ClusterEvent {}

  /** Quorum, membership or the online nodes changed, or the stream just started. */
  record Info(ClusterInfo info) implements ClusterEvent {}

  /**
   * A change in the tree was applied, whoever made it. Changes of one path in quick succession may
   * be reported as one.
   *
   * @param path below {@code /etc/pve}, without a leading slash; empty when everything may have
   *     changed (after a state transfer)
   * @param version the tree's version after it
   */
  record Changed(String path, long version) implements ClusterEvent {}
}
