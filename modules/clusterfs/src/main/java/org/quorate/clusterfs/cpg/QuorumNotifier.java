package org.quorate.clusterfs.cpg;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Forwards Corosync's quorum state, with one exception. While Corosync recalculates votes, as for a
 * node that has just joined, it briefly reports no quorum with unchanged members. That is forwarded
 * only if it persists, so that no change fails because of it.
 *
 * <p>A lost node changes the membership, and a quorum device may have voted for the other
 * partition: both cases are forwarded immediately.
 */
final class QuorumNotifier implements AutoCloseable {
  /** A thousand times as long as Corosync needs, and shorter than any caller waits for a file. */
  static final Duration MOMENT = Duration.ofSeconds(1);

  /** Receives the filtered quorum state. */
  interface Listener {
    void quorum(boolean quorate, Set<Integer> members);
  }

  private final Listener listener;
  private final Duration moment;
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          task -> Thread.ofPlatform().daemon().name("quorum-lost").unstarted(task));

  /** The state last reported to the listener. */
  private boolean quorate;

  private Set<Integer> members = Set.of();

  /** A generation counter, incremented by each Corosync notification. */
  private long counting;

  /** The last generation in which no quorum device had a vote; set by {@link #device}. */
  private long withoutDevice = -1;

  /** The generation in which a suppressed quorum loss began; empty while there is none. */
  private OptionalLong untold = OptionalLong.empty();

  QuorumNotifier(Listener listener, Duration moment) {
    this.listener = listener;
    this.moment = moment;
  }

  /** Handles a Corosync quorum notification. */
  synchronized void hear(boolean nowQuorate, Set<Integer> nowMembers) {
    boolean brief =
        quorate
            && !nowQuorate
            && nowMembers.equals(members)
            && (untold.isPresent() || withoutDevice == counting);
    counting++;
    if (!brief) {
      tell(nowQuorate, nowMembers);
    } else if (untold.isEmpty()) {
      long began = counting;
      untold = OptionalLong.of(began);
      var unused = timer.schedule(() -> lasts(began), moment.toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  private synchronized void lasts(long began) {
    if (untold.equals(OptionalLong.of(began))) {
      tell(false, members);
    }
  }

  private void tell(boolean nowQuorate, Set<Integer> nowMembers) {
    untold = OptionalLong.empty();
    quorate = nowQuorate;
    members = nowMembers;
    listener.quorum(nowQuorate, nowMembers);
  }

  /**
   * The current generation, which shows whether votes were read within a single one. It changes
   * with each Corosync notification, and is empty while a quorum loss is being suppressed.
   */
  synchronized OptionalLong counting() {
    return untold.isPresent() ? OptionalLong.empty() : OptionalLong.of(counting);
  }

  /**
   * Records whether a quorum device is configured in this generation; until then one is assumed to
   * be possible.
   */
  synchronized void device(long inCounting, boolean configured) {
    withoutDevice = configured ? -1 : inCounting;
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
