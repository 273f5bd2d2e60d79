package org.quorate.simulator.clusterfs.world;

import java.util.List;
import org.quorate.clusterfs.DeviceLink;
import org.quorate.clusterfs.Group;
import org.quorate.clusterfs.Member;
import org.quorate.clusterfs.Outcome;
import org.quorate.clusterfs.RowChange;
import org.quorate.clusterfs.epoch.Rules;

/**
 * The rules that the world follows around the machines; {@link #NONE} breaks none of them. A test
 * breaks one by overriding its method, to show that an invariant detects it.
 */
public interface BrokenRules {
  /** A world that follows all rules. */
  BrokenRules NONE = new BrokenRules() {};

  /** Whether a transaction is synced before the engine continues. */
  default boolean syncs() {
    return true;
  }

  /** Whether the engine does nothing else during a transaction. */
  default boolean waitsForDisk() {
    return false;
  }

  /** Whether the machine is told which of its changes a transaction in the background has. */
  default boolean marksTransactions() {
    return true;
  }

  /** Whether changes whose transaction is deferred count as stored. */
  default boolean acknowledgesDeferred() {
    return false;
  }

  /** Whether each alarm is followed by a later one, as from a second user of the only alarm. */
  default boolean overwritesAlarms() {
    return false;
  }

  /** Whether a request is answered as soon as its message was sent. */
  default boolean answersWhenSent() {
    return false;
  }

  /** Whether a request's result reaches the caller. */
  default boolean answers(Outcome outcome) {
    return true;
  }

  /** The rules that the machines follow. */
  default Rules rules() {
    return Rules.ALL;
  }

  /** The same for one host. */
  default Rules rules(int host) {
    return rules();
  }

  /** Whether this message of its ring is delivered to a host's process. */
  default boolean carries(int host, Group group, byte[] message) {
    return true;
  }

  /** The members reported to have left a group while their host stayed in the ring. */
  default List<Member> departed(List<Member> really) {
    return really;
  }

  /** Whether a process resends what it received in that group. */
  default boolean repeats(Group group) {
    return false;
  }

  /** Whether the engine stores this change. */
  default boolean stores(int node, RowChange change) {
    return true;
  }

  /** Whether a process is told that its host has quorum. */
  default boolean quorate(boolean really) {
    return really;
  }

  /** A host's connection to the witness, as its process reads it. */
  default DeviceLink link(DeviceLink really) {
    return really;
  }

  /** The reading of a node's monotonic clock. */
  default long clockMs(long reallyMs) {
    return reallyMs;
  }
}
