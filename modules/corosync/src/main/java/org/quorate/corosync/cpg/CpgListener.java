package org.quorate.corosync.cpg;

import java.util.List;

/**
 * Receives a group's events, in the same order on every member. All methods are called one at a
 * time on the connection's thread (8 MiB stack). A listener may send and may close the connection,
 * but nothing else is delivered while it runs, so it must not wait for a delivery.
 */
public interface CpgListener {
  /** Delivers a message, including this process's own. The listener owns the array. */
  void deliver(CpgMember sender, byte[] message);

  /**
   * The group has changed. Called first with the own process among {@code joined}.
   *
   * @param members sorted as corosync sends them, after the change
   */
  void membership(List<CpgMember> members, List<CpgChange> left, List<CpgChange> joined);

  /** The connection is gone and already closed; nothing more is called. Not called by a close. */
  void lost(String why);

  /** All pending events have been delivered. Further ones wait in Corosync until this returns. */
  default void drained() {}
}
