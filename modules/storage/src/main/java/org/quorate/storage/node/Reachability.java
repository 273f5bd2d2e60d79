package org.quorate.storage.node;

import java.util.List;
import java.util.regex.Pattern;
import org.quorate.model.Message;

/**
 * Whether this node reaches the data of a storage.
 *
 * @param reason empty if it does, or if no check has ended yet
 */
record Reachability(State state, Message reason) {
  static final Reachability REACHABLE = new Reachability(State.REACHABLE, Message.EMPTY);

  /** Errors of the check's own programs, configuration and resources. */
  private static final Pattern CHECK_FAILURE =
      Pattern.compile(
          "(?i)cannot run program|failed to execute|install the package|shared librar|symbol lookup"
              + "|too many open files|cannot allocate memory|/etc/pve/");

  /** Errors of the storage or the path to it. Neither Java nor programs give more than a text. */
  private static final Pattern OUTAGE =
      Pattern.compile(
          "(?i)input/output error|remote i/o error|stale file handle|read-only file system|no such device"
              + "|timed out|transport endpoint|host is down|no route to host|network is (unreachable|down)"
              + "|connection (refused|reset)|errno (52|67|110|121)\\b"
              + "|nothing is mounted|mount failed|cannot log in to iSCSI|shows no LUN|volume group \\S+ not found");

  /** What is known. */
  enum State {
    REACHABLE,
    UNREACHABLE,
    UNKNOWN
  }

  static Reachability unreachable(Message reason) {
    return new Reachability(State.UNREACHABLE, reason);
  }

  static Reachability unknown(Message reason) {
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
        ? failed.stream()
            .filter(one -> one.state() == State.UNKNOWN)
            .findFirst()
            .orElse(failed.getFirst())
        : unknown(
            Message.of(
                "storage.some-devices",
                "only some of its devices work: {reason}",
                failed.getFirst().reason()));
  }

  /** For a failed check. Guests are stopped for a fault, so an unfamiliar error is none. */
  static Reachability ofError(Message message) {
    return OUTAGE.matcher(message.text()).find() ? ofAbsence(message) : unknown(message);
  }

  /** For a storage that is unavailable, unless the reason lies in the query itself. */
  static Reachability ofAbsence(Message reason) {
    return CHECK_FAILURE.matcher(reason.text()).find() ? unknown(reason) : unreachable(reason);
  }
}
