package org.quorate.simulator.clusterfs.world;

import org.quorate.clusterfs.Group;
import org.quorate.clusterfs.Outcome;
import org.quorate.clusterfs.RowChange;
import org.quorate.clusterfs.epoch.Rules;

/**
 * Rules that the world keeps around the machines, each kept here: {@link #NONE} is broken. A test
 * breaks one by overriding its method, to show that an invariant notices.
 */
public interface BrokenRules {
  /** A world that keeps its promises. */
  BrokenRules NONE = new BrokenRules() {};

  /** Whether a transaction is synchronised before the engine goes on. */
  default boolean syncs() {
    return true;
  }

  /** Whether a request is answered as soon as its message was sent. */
  default boolean answersWhenSent() {
    return false;
  }

  /** Whether a request's end reaches who asked. */
  default boolean answers(Outcome outcome) {
    return true;
  }

  /** The rules the machines keep. */
  default Rules rules() {
    return Rules.ALL;
  }

  /** Whether a host's process is given this message of its ring. */
  default boolean carries(int host, Group group, byte[] message) {
    return true;
  }

  /** Whether a process says again what it was told in that group. */
  default boolean repeats(Group group) {
    return false;
  }

  /** Whether the engine stores this change. */
  default boolean stores(int node, RowChange change) {
    return true;
  }

  /** What a node's monotonic clock says. */
  default long clockMs(long reallyMs) {
    return reallyMs;
  }
}
