package org.quorate.migration;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.quorate.blocks.changes.SyncPoint;
import org.quorate.migration.replication.Replica;
import org.quorate.migration.replication.Replica.Input;
import org.quorate.migration.replication.Replica.Phase;

/**
 * A replicated disk in the world of {@link PairTest}, which is mirrored into its replica. Whatever
 * the target's record calls a recovery point is one, and the guest runs only on its latest writes.
 */
final class PairReplica {
  /** Blocks of different moments. */
  private static final int TORN = -1;

  private static final SyncPoint BEFORE = SyncPoint.of(1, 0);
  private static final SyncPoint PAUSED = SyncPoint.of(2, 0);

  /** The number of writes acknowledged to the guest, and how many of them each point has. */
  private int written;

  private final Map<SyncPoint, Integer> points = new HashMap<>(Map.of(BEFORE, 0));

  /** The target's volume, and what its undo image restores. */
  private int volume;

  private OptionalInt undo = OptionalInt.empty();

  private Replica record = new Replica(Optional.of(BEFORE), Optional.empty(), Phase.NOTHING);

  /** Whether the target's daemon still has the mirrors' receiver. */
  private boolean receiving;

  /** Whether the mirrors have sent the last writes of the paused guest. */
  private boolean ended;

  /** Whether the source knows that the target has recorded them. */
  private boolean confirmed;

  void open() {
    record = record.step(Input.OPEN, Optional.of(PAUSED));
    undo = OptionalInt.of(volume);
    receiving = true;
  }

  /** The guest is paused, and the mirror completes. */
  void finish() {
    if (receiving && !ended) {
      ended = true;
      volume = written;
      points.put(PAUSED, written);
    }
  }

  /**
   * The source asks for the confirmation, at any time between {@link #finish} and the commit.
   *
   * @return whether it has it
   */
  boolean confirm(boolean reaches) {
    if (reaches && ended && receiving && record.phase() == Phase.WRITING) {
      record = record.step(Input.COMPLETE, Optional.empty());
    }
    confirmed |= reaches && record.has(PAUSED);
    return confirmed;
  }

  void targetRestarts() {
    receiving = false;
    settle();
  }

  /** Rolls an incomplete point back, and applies a complete one. */
  private void settle() {
    if (record.phase() == Phase.WRITING) {
      volume = undo.orElseThrow();
      record = record.step(Input.DROP, Optional.empty());
    } else if (record.phase() == Phase.COMPLETE) {
      record = record.step(Input.APPLIED, Optional.empty());
    }
    undo = OptionalInt.empty();
  }

  /** Right before the guest resumes on the target; the undo image is removed only later. */
  void promote() {
    if (!receiving || record.phase() != Phase.COMPLETE) {
      settle();
    }
    record = Replica.NONE;
  }

  /** An operation locks the guest, whose file is on the target. */
  void takeOver() {
    settle();
    record.whole().ifPresent(point -> assertThat(volume).isEqualTo(points.get(point)));
    record = Replica.NONE;
    receiving = false;
  }

  void write(boolean onSource, boolean onTarget) {
    if (onSource) {
      written++;
      volume = receiving && !ended ? TORN : volume;
    }
    if (onTarget) {
      assertThat(volume).as("what the guest reads from its former replica").isEqualTo(written);
      volume = ++written;
    }
    boolean writing = record.phase() == Phase.WRITING;
    Optional<SyncPoint> claimed =
        record.phase() == Phase.COMPLETE ? record.arriving() : record.whole();
    claimed.ifPresent(point ->
        assertThat(writing ? undo.orElseThrow() : volume)
            .as("what a failover would start from")
            .isEqualTo(points.get(point)));
  }
}
