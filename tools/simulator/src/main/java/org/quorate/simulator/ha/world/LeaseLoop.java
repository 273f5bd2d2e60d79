package org.quorate.simulator.ha.world;

import java.util.function.BooleanSupplier;
import org.quorate.ha.LockName;

/**
 * Refreshes a manager's lock between its rounds, modelled on {@code ha.daemon.LeaseRounds}. Where
 * writes never stall, the rounds themselves are frequent enough.
 */
final class LeaseLoop {
  private static final long LOOK_MS = 2_000;
  private static final long REPEAT_MS = 500;
  private static final long SHORTEST_MS = 200;

  private final HaProcess process;
  private final Watchdog.Client client;
  private final LockName lock;
  private final BooleanSupplier inUse;
  private final Runnable wakeHolder;

  LeaseLoop(
      HaProcess process,
      Watchdog.Client client,
      LockName lock,
      BooleanSupplier inUse,
      Runnable wakeHolder) {
    this.inUse = inUse;
    this.process = process;
    this.client = client;
    this.lock = lock;
    this.wakeHolder = wakeHolder;
  }

  void start() {
    if (process.world.cluster.mayStall()) {
      round();
    }
  }

  private void round() {
    if (!inUse.getAsBoolean()) {
      process.later(LOOK_MS, this::round);
    } else if (!process.quorate()) {
      awaitRefresh();
    } else {
      process.locks.refresh(lock, this::refreshed);
    }
  }

  private void refreshed(boolean done) {
    if (done && (!isArmed() || process.show(client, lock))) {
      awaitRefresh();
    } else {
      wakeHolder.run();
      process.later(REPEAT_MS, this::round);
    }
  }

  private void awaitRefresh() {
    process.later(
        Math.max(SHORTEST_MS, process.renewMs() - process.locks.ageMs(lock)), this::round);
  }

  private boolean isArmed() {
    return process.node.watchdog.armedBy(client);
  }
}
