package org.quorate.clusterfs.sync;

import java.util.Optional;
import org.quorate.clusterfs.Digest;
import org.quorate.clusterfs.Now;
import org.quorate.clusterfs.wire.Message;
import org.quorate.clusterfs.wire.RoundId;

/** The hourly comparison of all members' checksums (section 7). */
final class Verification {
  static final long INTERVAL_MILLIS = 3_600_000;

  /** The number of the last comparison this node asked for. */
  private long counter;

  /**
   * The number of the comparison that runs or ran last; the counter's after a membership change.
   */
  private long id;

  /** The round of the remembered checksum; {@link RoundId#NONE} after a membership change. */
  private RoundId round = RoundId.NONE;

  /** This node's own when the comparison was asked for; empty after a membership change. */
  private Optional<Digest> checksum = Optional.empty();

  /** When this node last asked, on the monotonic clock; the first look starts the hour. */
  private long lastMillis = Long.MIN_VALUE;

  /** A membership change: whatever was remembered is of no use. */
  void forget() {
    id = counter;
    round = RoundId.NONE;
    checksum = Optional.empty();
  }

  /** Whether the lowest member is to start one now; then the number it gets. */
  Optional<Long> due(Now now) {
    if (lastMillis == Long.MIN_VALUE) {
      lastMillis = now.monotonicMillis();
    }
    if (now.monotonicMillis() - lastMillis < INTERVAL_MILLIS || counter != id) {
      return Optional.empty();
    }
    lastMillis = now.monotonicMillis();
    return Optional.of(++counter);
  }

  void remember(Message.VerifyRequest request, Digest own) {
    id = request.checksumId();
    round = request.round();
    checksum = Optional.of(own);
  }

  /** Whether the requester's checksum shows that this node has other data. */
  boolean differs(Message.Verify verify) {
    return verify.checksumId() == id
        && verify.round().equals(round)
        && checksum.filter(own -> !own.equals(verify.checksum())).isPresent();
  }
}
