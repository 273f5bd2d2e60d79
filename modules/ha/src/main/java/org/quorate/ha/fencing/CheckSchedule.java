package org.quorate.ha.fencing;

import java.util.OptionalLong;
import org.quorate.fencing.ledger.DeviceCheck;
import org.quorate.fencing.ledger.Timestamp;

/**
 * When this node checks one switch of another node. All nodes see that a check is needed and take
 * turns until its record changes, so that a node without a working daemon delays it only briefly.
 *
 * @param occasion changes when the switch needs a check whatever its record says: its node has
 *     joined, or a secret was changed
 * @param record the switch's record as last seen
 * @param neededSinceMs monotonic; empty while no check is needed
 * @param notBeforeMs monotonic; limits the checks where clocks differ or no record can be written
 */
public record CheckSchedule(
    String occasion, DeviceCheck record, OptionalLong neededSinceMs, long notBeforeMs) {

  /** Longer than a healthy device takes to respond. */
  static final long NEXT_TURN_MS = 5_000;

  /** For a switch that is seen for the first time: only its record counts. */
  public static CheckSchedule of(String occasion, DeviceCheck record) {
    return new CheckSchedule(occasion, record, OptionalLong.empty(), Long.MIN_VALUE);
  }

  /** Returns the schedule after a new observation of the switch. */
  public CheckSchedule seen(String newOccasion, DeviceCheck newRecord, Timestamp now) {
    OptionalLong since = newRecord.equals(record) ? neededSinceMs : OptionalLong.empty();
    boolean due = now.monotonicMs() >= notBeforeMs && newRecord.isDue(now.wallMs());
    if (since.isEmpty() && (due || !newOccasion.equals(occasion))) {
      since = OptionalLong.of(now.monotonicMs());
    }
    return new CheckSchedule(newOccasion, newRecord, since, notBeforeMs);
  }

  /**
   * When this node's turn comes, or {@link Long#MAX_VALUE}.
   *
   * @param rank how many nodes come before it
   */
  public long turnAtMs(int rank) {
    return neededSinceMs.isEmpty()
        ? Long.MAX_VALUE
        : neededSinceMs.getAsLong() + rank * NEXT_TURN_MS;
  }

  /** After this node has started the check. */
  public CheckSchedule started(Timestamp now) {
    return new CheckSchedule(
        occasion, record, OptionalLong.empty(), now.monotonicMs() + DeviceCheck.RETRY_MS);
  }
}
