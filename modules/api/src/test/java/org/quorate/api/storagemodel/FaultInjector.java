package org.quorate.api.storagemodel;

import java.time.Duration;
import java.util.function.Supplier;

/** Triggers the fault of the current command at one of the daemons' checkpoints. */
final class FaultInjector {
  static final Duration CLOCK_ERROR = Duration.ofDays(3);

  /** A migration retries until its peer answers, so the peer has to come back by itself. */
  private static final int LOST_CALLS = 2;

  private Fault fault = Fault.NONE;

  /** The node that runs the command. */
  private String node = "";

  /** Checkpoints that pass before the fault strikes; negative once it has. */
  private int remaining;

  private int callsToDrop;
  private boolean struck;
  private Supplier<Boolean> guestWrite = () -> false;

  /**
   * @param write lets the guest write; false if it cannot at that moment
   */
  synchronized void arm(Fault armed, String on, int checkpoints, Supplier<Boolean> write) {
    fault = armed;
    node = on;
    remaining = checkpoints;
    guestWrite = write;
    struck = armed == Fault.CLOCK_AHEAD;
  }

  /** Ends the fault, and returns whether it struck. */
  synchronized boolean disarm() {
    fault = Fault.NONE;
    callsToDrop = 0;
    return struck;
  }

  synchronized void checkpoint(Daemon daemon) {
    boolean atPeer = fault == Fault.KILLED_PEER || fault == Fault.UNREACHABLE_PEER;
    if (struck || atPeer == daemon.node().equals(node) || remaining-- > 0) {
      return;
    }
    switch (fault) {
      case KILLED_DAEMON, KILLED_PEER -> {
        if (daemon.canBeKilled()) {
          struck = true;
          daemon.kill();
        }
      }
      case UNREACHABLE_PEER -> {
        struck = true;
        callsToDrop = LOST_CALLS;
      }
      case CONCURRENT_WRITE -> struck = guestWrite.get();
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
