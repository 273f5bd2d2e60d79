package org.quorate.clusterfs.cpg;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Tells of quorum as Corosync does, but for one case: while it takes another number of votes into
 * account, as for a node that has just joined, it says for a moment that there is no quorum, with
 * the same members as before. That is told only when it lasts, so that nobody's change fails for
 * it.
 *
 * <p>A node that is lost is another membership, and a quorum device may have given its vote to the
 * other side: both are told at once.
 */
final class QuorumNotifier implements AutoCloseable {
  /** A thousand times what Corosync takes, and less than anybody waits for a file. */
  static final Duration MOMENT = Duration.ofSeconds(1);

  /** Hears what is true of quorum. */
  interface Listener {
    void quorum(boolean quorate, Set<Integer> members);
  }

  private final Listener listener;
  private final Duration moment;
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          task -> Thread.ofPlatform().daemon().name("quorum-lost").unstarted(task));

  /** What the listener was told last. */
  private boolean quorate;

  private Set<Integer> members = Set.of();

  /** Grows with each word of Corosync's. */
  private long counting;

  /** The last counting in which no quorum device had a vote; by {@link #device}. */
  private long withoutDevice = -1;

  /** The counting with which a loss began that is not told; empty while there is none. */
  private OptionalLong untold = OptionalLong.empty();

  QuorumNotifier(Listener listener, Duration moment) {
    this.listener = listener;
    this.moment = moment;
  }

  /** Corosync's word. */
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
   * Tells votes that are of one counting from those of two: the number is another one after each
   * word of Corosync's, and there is none while a loss is not told.
   */
  synchronized OptionalLong counting() {
    return untold.isPresent() ? OptionalLong.empty() : OptionalLong.of(counting);
  }

  /**
   * Whether a quorum device is configured in this counting; as long as nobody says so there may be
   * one.
   */
  synchronized void device(long inCounting, boolean configured) {
    withoutDevice = configured ? -1 : inCounting;
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
