package org.quorate.clusterfs;

import java.util.List;

/**
 * A command from the state machine to its daemon. Commands are executed in order: a change is
 * stored before its caller is answered.
 */
public sealed interface Command {
  /** Connect to CPG and join; failure is reported as {@link Input.GroupLost}. */
  record Join(Group group) implements Command {}

  /**
   * Leave the group and drop its connection; no event of the old connection may be input
   * afterwards.
   */
  record Leave(Group group) implements Command {}

  /**
   * Read corosync's current votes, and report them as {@link Input.VotesTold} with this request's
   * number.
   */
  record ReadVotes(long asked) implements Command {}

  /**
   * Input an {@link Input.Alarm} after this time; an earlier alarm that is pending may be dropped.
   */
  record SetAlarm(long afterMillis) implements Command {}

  /** Send with agreed order, in the order of these commands. */
  record Multicast(Group group, byte[] message) implements Command {}

  /**
   * Send the data that a joining member lacks: in this order, after all other messages, and
   * throttled so that those do not wait. Each message is encoded on access, so access it only when
   * sending it.
   */
  record MulticastBulk(Group group, List<byte[]> messages) implements Command {}

  /**
   * Store these changes before or together with the next ones. Until then a crash loses them, which
   * is harmless.
   */
  record PersistLater(List<RowChange> changes) implements Command {}

  /** Store these changes in one transaction. */
  record Persist(List<RowChange> changes) implements Command {}

  /** A request of this node has ended. */
  record Complete(long id, Outcome outcome) implements Command {}

  /**
   * The tree's corosync.conf has changed. Write it to /etc/corosync (atomically, 0644) unless the
   * local file is equal or has a higher config_version. With {@code reload}, and if a local file
   * existed, corosync then reloads it ({@link CorosyncConfRule}).
   */
  record WriteCorosyncConf(byte[] text, long configVersion, boolean reload) implements Command {
    public WriteCorosyncConf withoutReload() {
      return new WriteCorosyncConf(text, configVersion, false);
    }
  }

  /** A path in the tree changed. */
  record Changed(FileChange change) implements Command {}

  /**
   * The following {@link Persist} overwrites this node's tree with the cluster's: keep a copy of
   * the current database.
   */
  record KeepCopy() implements Command {}

  /**
   * The following {@link Persist} overwrites these local changes, which the cluster does not keep
   * ({@link org.quorate.clusterfs.tree.DiscardFinder}): save and report them.
   */
  record Discarded(List<DiscardedFile> files) implements Command {}

  /** Quorum, membership, node list or addresses changed: {@link View#info}. */
  record InfoChanged() implements Command {}

  record LogLine(Level level, String text) implements Command {}

  /**
   * The state machine has failed permanently and needs a daemon restart. Reads continue, writes
   * fail.
   */
  record Fatal(String reason) implements Command {}

  /** The severity of a {@link LogLine}. */
  enum Level {
    DEBUG,
    INFO,
    WARN,
    ERROR
  }
}
