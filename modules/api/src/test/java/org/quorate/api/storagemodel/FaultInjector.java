package org.quorate.api.storagemodel;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Triggers the fault of the current command at one of the daemons' checkpoints. */
final class FaultInjector {
  static final Duration CLOCK_ERROR = Duration.ofDays(3);

  /** A migration retries until its peer answers, so the peer has to come back by itself. */
  private static final int LOST_CALLS = 2;

  /** A checkpoint that follows no effect, such as a line of a task's log. */
  static final String NO_EFFECT = "";

  /** Background work counts as part of a command until it has had no effect for this long. */
  private static final Duration QUIET = Duration.ofMillis(400);

  private static final int MAX_QUIET_WAITS = 10;

  /** The kill points of the current command so far, as {@code node1/qmp:cont@2} for the second. */
  private final List<String> points = new ArrayList<>();

  /** The point at which a daemon is killed; empty if checkpoints are counted instead. */
  private String target = "";

  private Fault fault = Fault.NONE;

  /** The node that runs the command. */
  private String node = "";

  /** Checkpoints that pass before the fault strikes; negative once it has. */
  private int remaining;

  private int callsToDrop;
  private boolean struck;
  private Supplier<Boolean> meanwhile = () -> false;

  /**
   * @param concurrent the concurrent write or collection; false if it is impossible at that moment
   */
  synchronized void arm(
      Fault armed, String on, int checkpoints, String point, Supplier<Boolean> concurrent) {
    fault = armed;
    target = point;
    points.clear();
    node = on;
    remaining = checkpoints;
    meanwhile = concurrent;
    struck = armed == Fault.CLOCK_AHEAD;
  }

  /** Ends the fault, and returns whether it struck. */
  synchronized boolean disarm() {
    fault = Fault.NONE;
    callsToDrop = 0;
    target = "";
    return struck;
  }

  synchronized List<String> points() {
    return List.copyOf(points);
  }

  /** Waits for the target, which may lie in work that goes on after the command's answer. */
  synchronized void awaitTarget() throws InterruptedException {
    int known = -1;
    for (int i = 0;
        i < MAX_QUIET_WAITS && !target.isEmpty() && !struck && known < points.size();
        i++) {
      known = points.size();
      wait(QUIET.toMillis());
    }
  }

  private void record(Daemon daemon, String name) {
    String prefix = daemon.node() + "/" + name + "@";
    boolean polled =
        name.startsWith("seen:") && !points.isEmpty() && points.getLast().startsWith(prefix);
    if (struck || polled || name.equals(NO_EFFECT)) {
      return;
    }
    points.add(prefix + (points.stream().filter(one -> one.startsWith(prefix)).count() + 1));
    if (points.getLast().equals(target)) {
      struck = true;
      daemon.kill();
    }
  }

  synchronized void checkpoint(Daemon daemon, String name) {
    if (!target.isEmpty()) {
      record(daemon, name);
      return;
    }
    boolean kills = fault == Fault.KILLED_DAEMON || fault == Fault.KILLED_PEER;
    if (!kills && fault != Fault.CONCURRENT_COLLECTION && name.contains(":")) {
      return; // the other faults need a free monitor or a call between nodes
    }
    boolean atPeer = fault == Fault.KILLED_PEER || fault == Fault.UNREACHABLE_PEER;
    if (struck || atPeer == daemon.node().equals(node) || remaining-- > 0) {
      return;
    }
    switch (fault) {
      case KILLED_DAEMON, KILLED_PEER -> {
        if (daemon.canBeKilled()) {
          points.add(daemon.node() + "/" + name);
          struck = true;
          daemon.kill();
        }
      }
      case UNREACHABLE_PEER -> {
        struck = true;
        callsToDrop = LOST_CALLS;
      }
      case CONCURRENT_WRITE, CONCURRENT_COLLECTION -> struck = meanwhile.get();
      case NONE, FULL_STORAGE, WRITE_ERRORS, CLOCK_AHEAD -> {}
    }
  }

  synchronized boolean dropsCall() {
    return callsToDrop > 0 && callsToDrop-- > 0;
  }

  synchronized Duration clockOffset() {
    return fault == Fault.CLOCK_AHEAD ? CLOCK_ERROR : Duration.ZERO;
  }
}
