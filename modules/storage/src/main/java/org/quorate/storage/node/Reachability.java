package org.quorate.storage.node;

import java.util.List;

/**
 * Whether this node reaches the data of a storage.
 *
 * @param reason empty if it does, or if no check has ended yet
 */
record Reachability(State state, String reason) {
  static final Reachability REACHABLE = new Reachability(State.REACHABLE, "");

  /** What is known. */
  enum State {
    REACHABLE,
    UNREACHABLE,
    UNKNOWN
  }

  static Reachability unreachable(String reason) {
    return new Reachability(State.UNREACHABLE, reason);
  }

  static Reachability unknown(String reason) {
    return new Reachability(State.UNKNOWN, reason);
  }

  /**
   * For a storage of several devices. While one works, a relocation could stop a guest that works.
   */
  static Reachability ofDevices(List<Reachability> devices) {
    List<Reachability> failed = devices.stream().filter(one -> !one.equals(REACHABLE)).toList();
    if (failed.isEmpty()) {
      return REACHABLE;
    }
    return failed.size() == devices.size()
        ? failed.getFirst()
        : unknown("only some of its devices work: " + failed.getFirst().reason());
  }
}
