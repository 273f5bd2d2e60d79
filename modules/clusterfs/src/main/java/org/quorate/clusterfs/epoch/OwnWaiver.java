package org.quorate.clusterfs.epoch;

import java.util.Set;
import java.util.function.Consumer;
import org.quorate.clusterfs.Command;
import org.quorate.clusterfs.Group;
import org.quorate.clusterfs.Member;
import org.quorate.clusterfs.Now;
import org.quorate.clusterfs.wire.EpochMessage;
import org.quorate.clusterfs.wire.EpochMessage.Kind;

/**
 * Decides on this node's {@link Waiver} in one round. During a burst of its own changes, it waives
 * the acknowledgements of all but the majority that answered first. It revokes that when a change
 * takes too long, or the burst is over. The rule for answering a request does not depend on it.
 */
final class OwnWaiver {
  /** More changes than it takes to replace a file under a lock. */
  private static final int BURST_CHANGES = 8;

  /** Changes that are further apart are no burst. */
  private static final long BURST_GAP_MILLIS = 250;

  /** After this many changes all members acknowledge one, which shows the fastest again. */
  private static final int SPAN_CHANGES = 100;

  /** Up to four nodes, a waiver would save one message and leave no second choice of a disk. */
  private static final int WAIVED_NODES_MIN = 2;

  /** A change may take this multiple of the usual time, and the margin. */
  private static final int TIMEOUT_FACTOR = 3;

  private static final long TIMEOUT_MARGIN_MILLIS = 10;

  /** With disks so slow that the timeout would be longer, messages are not the limit. */
  private static final long TIMEOUT_MAX_MILLIS = 500;

  private final Member self;
  private final Round round;
  private final Acks acks;
  private final Consumer<Command> out;

  /** The last that was sent, and how long a change may wait under it. */
  private Waiver sent = Waiver.NONE;

  private long timeoutMillis;

  /** The position of the oldest unanswered change, or 0, and since when that has been so. */
  private long awaited;

  private long sinceMillis;

  /** The answers in close succession; reset by a gap and by a revocation. */
  private long burst;

  /** The moving average of the time for which a change was the oldest. */
  private double usualMillis;

  /** When the last alarm that was set is due. */
  private long alarmMillis = Long.MIN_VALUE;

  OwnWaiver(Member self, Round round, Acks acks, Consumer<Command> out) {
    this.self = self;
    this.round = round;
    this.acks = acks;
    this.out = out;
  }

  /**
   * To be called after each step in the open epoch.
   *
   * @param oldest the position of the oldest unanswered change; 0 without one
   */
  void observe(long oldest, Now now) {
    long millis = now.monotonicMillis();
    if (awaited == 0 && millis - sinceMillis > BURST_GAP_MILLIS) {
      revoke(now);
    }
    if (oldest != awaited) {
      if (awaited != 0) {
        answered(millis - sinceMillis, now);
      }
      awaited = oldest;
      sinceMillis = millis;
    }
    if (awaited != 0 && awaited <= sent.upTo()) {
      long dueMillis = sinceMillis + timeoutMillis;
      if (millis >= dueMillis) {
        revoke(now);
      } else if (millis >= alarmMillis || dueMillis < alarmMillis) {
        alarmMillis = dueMillis;
        out.accept(new Command.SetAlarm(dueMillis - millis));
      }
    }
  }

  private void answered(long tookMillis, Now now) {
    burst++;
    usualMillis += (tookMillis - usualMillis) / Math.min(burst, BURST_CHANGES);
    long timeout = Math.round(TIMEOUT_FACTOR * usualMillis) + TIMEOUT_MARGIN_MILLIS;
    if (burst < BURST_CHANGES || awaited <= sent.upTo() || timeout > TIMEOUT_MAX_MILLIS) {
      return;
    }
    Set<Integer> slower = Round.nodeids(round.members());
    slower.removeAll(Round.nodeids(acks.holders(round, awaited)));
    slower.remove(self.nodeid());
    if (slower.size() >= WAIVED_NODES_MIN) {
      timeoutMillis = timeout;
      send(new Waiver(awaited + SPAN_CHANGES, slower), now);
    }
  }

  private void revoke(Now now) {
    burst = 0;
    if (sent.upTo() > 0) {
      send(Waiver.NONE, now);
    }
  }

  private void send(Waiver waiver, Now now) {
    sent = waiver;
    EpochMessage message =
        new EpochMessage(Kind.WAIVER, now.wallSeconds(), round.id(), waiver.encode());
    out.accept(new Command.Multicast(Group.DCDB, message.encode()));
  }
}
