package org.quorate.ha.daemon;

import java.io.IOException;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.quorate.fencing.lease.WatchdogUse.Holder;
import org.quorate.ha.LockName;
import org.quorate.ha.watch.Rounds;

/**
 * Refreshes a manager's lock between its rounds, whose interval or duration may exceed a short
 * lease. It never acquires a lock, and does not refresh the lock of a manager whose rounds hang.
 */
final class LeaseRounds implements Rounds.Round {
  /**
   * The poll interval while no manager relies on the lock; a manager that starts to has just
   * refreshed it.
   */
  private static final Duration LOOK = Duration.ofSeconds(2);

  /** The retry delay after a failed refresh. */
  private static final Duration REPEAT = Duration.ofMillis(500);

  private final Node node;
  private final Holder holder;
  private final LockName lock;
  private final BooleanSupplier inUse;
  private final Runnable wakeHolder;

  /**
   * @param inUse whether the holder relies on the lock
   * @param wakeHolder makes the holder check its lock, which it may have lost
   */
  LeaseRounds(Node node, Holder holder, LockName lock, BooleanSupplier inUse, Runnable wakeHolder) {
    this.inUse = inUse;
    this.node = node;
    this.holder = holder;
    this.lock = lock;
    this.wakeHolder = wakeHolder;
  }

  @Override
  public Duration run() {
    if (!inUse.getAsBoolean()) {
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
      return false; // the holder's next round reports the reason
    }
  }
}
