package org.quorate.api.storagemodel;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Triggers the fault of the current command at one of the daemons' checkpoints. */
final class FaultInjector {
  static final Duration CLOCK_ERROR = Duration.ofDays(3);

  /** A migration retries until its peer answers, so the peer has to come back by itself. */
  private static final int LOST_CALLS = 2;

  /** A checkpoint that follows no effect, such as a line of a task's log. */
  static final String NO_EFFECT = "";

  /** Between a request's checks and its task. A command can be held there, but not killed. */
  static final String TASK = "task";

  /** Background work counts as part of a command until it has had no effect for this long. */
  private static final Duration QUIET = Duration.ofMillis(400);

  private static final int MAX_QUIET_WAITS = 10;

  /** The kill points of the current command so far, as {@code node1/qmp:cont@2} for the second. */
  private final List<String> points = new ArrayList<>();

  /** The point or the lock at which the fault strikes; empty if they are counted instead. */
  private String target = "";

  private Fault fault = Fault.NONE;

  /** The node that runs the command. */
  private String node = "";

  /** Checkpoints that pass before the fault strikes; negative once it has. */
  private int remaining;

  private int callsToDrop;
  private boolean struck;
  private Supplier<Boolean> meanwhile = () -> false;

  /** Counts every checkpoint, to show that the daemons make progress. */
  private long passed;

  /** What a command that finds a cluster lock taken does: true if its wait times out. */
  private Predicate<String> contention = _ -> false;

  /**
   * @param concurrent the concurrent write, collection or command; false if it is impossible at
   *     that moment
   */
  synchronized void arm(
      Fault armed, String on, int checkpoints, String point, Supplier<Boolean> concurrent) {
    fault = armed;
    target = point;
    points.clear();
    node = on;
    remaining = checkpoints;
    meanwhile = concurrent;
    struck = armed == Fault.CLOCK_AHEAD || armed == Fault.WRONG_CLOCK;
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

  /** Returns whether it is a further point. */
  private boolean record(Daemon daemon, String name) {
    String prefix = daemon.node() + "/" + name + "@";
    boolean polled =
        name.startsWith("seen:") && !points.isEmpty() && points.getLast().startsWith(prefix);
    if (struck || polled || name.equals(NO_EFFECT)) {
      return false;
    }
    points.add(prefix + (points.stream().filter(one -> one.startsWith(prefix)).count() + 1));
    return true;
  }

  void checkpoint(Daemon daemon, String name) {
    // Without the monitor, which the second administrator's command needs at its own checkpoints.
    if (hold(daemon, name).map(Supplier::get).isEmpty()) {
      strike(daemon, name);
    }
  }

  private synchronized Optional<Supplier<Boolean>> hold(Daemon daemon, String name) {
    passed++;
    if (fault != Fault.SECOND_ADMINISTRATOR || !record(daemon, name)) {
      return Optional.empty();
    }
    struck = target.isEmpty() ? remaining-- == 0 : points.getLast().equals(target);
    return Optional.of(meanwhile).filter(_ -> struck);
  }

  synchronized long passed() {
    return passed;
  }

  private synchronized void strike(Daemon daemon, String name) {
    if (Fault.OF_ADMINISTRATORS.contains(fault) || name.equals(TASK)) {
      return;
    }
    if (!target.isEmpty()) {
      if (record(daemon, name) && points.getLast().equals(target)) {
        struck = true;
        daemon.kill();
      }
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
      case NONE,
          FULL_STORAGE,
          WRITE_ERRORS,
          CLOCK_AHEAD,
          SECOND_ADMINISTRATOR,
          LOCK_TIMEOUT,
          WRONG_CLOCK -> {}
    }
  }

  synchronized void onContention(Predicate<String> timesOut) {
    contention = timesOut;
  }

  /**
   * Whether the wait for a cluster lock times out. It does so at once, to keep the test short.
   *
   * @param taken whether another command has it
   */
  synchronized boolean timesOut(String lock, boolean taken) {
    if (fault != Fault.LOCK_TIMEOUT) {
      return taken && contention.test(lock);
    }
    if (target.isEmpty() && remaining-- == 0) {
      target = lock;
    }
    if (target.equals(lock) && !struck) {
      points.add("waiting for " + lock);
      struck = true;
    }
    return target.equals(lock);
  }

  synchronized boolean dropsCall() {
    return callsToDrop > 0 && callsToDrop-- > 0;
  }

  synchronized Duration clockOffset() {
    return fault == Fault.CLOCK_AHEAD ? CLOCK_ERROR : Duration.ZERO;
  }
}
