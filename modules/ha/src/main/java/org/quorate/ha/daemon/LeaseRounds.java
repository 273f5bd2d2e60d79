package org.quorate.ha.daemon;

import java.io.IOException;
import java.time.Duration;
import org.quorate.fencing.lease.WatchdogUse.Holder;
import org.quorate.ha.LockName;
import org.quorate.ha.watch.Rounds;

/**
 * Refreshes the lock of one of the managers between its rounds, which may be apart or last longer
 * than a short lease bears. It never takes a lock, and leaves the one of a manager alone whose
 * rounds stand still.
 */
final class LeaseRounds implements Rounds.Round {
  /** While nobody relies on the lock; whoever begins to has refreshed it a moment before. */
  private static final Duration LOOK = Duration.ofSeconds(2);

  /** After a refresh that failed. */
  private static final Duration REPEAT = Duration.ofMillis(500);

  private final Node node;
  private final Holder holder;
  private final LockName lock;
  private final Runnable wakeHolder;

  /**
   * @param wakeHolder has it look at its lock: it may have lost it
   */
  LeaseRounds(Node node, Holder holder, LockName lock, Runnable wakeHolder) {
    this.node = node;
    this.holder = holder;
    this.lock = lock;
    this.wakeHolder = wakeHolder;
  }

  @Override
  public Duration run() {
    if (!node.watchdog().armedBy(holder)) {
      return LOOK;
    }
    if (node.quorate() && !refresh()) {
      wakeHolder.run();
      return REPEAT;
    }
    return node.untilRefresh(lock);
  }

  private boolean refresh() {
    try {
      boolean done = node.locks().refresh(lock);
      if (done) {
        node.watchdog().refreshed(holder, node.locks().beganMs(lock));
      }
      return done;
    } catch (IOException tooLate) {
      return false; // the holder's next round says why
    }
  }
}
