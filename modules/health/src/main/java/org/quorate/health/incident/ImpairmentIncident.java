package org.quorate.health.incident;

import java.util.List;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.ServiceId;
import org.quorate.model.VmId;

/**
 * The evacuation or the quarantine of a node. Times are milliseconds since 1970, or 0 for what has
 * not happened.
 *
 * @param number from the same sequence as that of an {@link Incident}
 * @param fault a phrase whose subject is the node
 * @param detail the evidence of the fault, or the effect of a quarantine; may be empty
 * @param moves empty for a quarantine
 * @param endedMs when the fault was first seen to be over, with no move in progress
 */
public record ImpairmentIncident(
    int number,
    String node,
    String fault,
    Message detail,
    long beganMs,
    List<Move> moves,
    boolean notified,
    long endedMs) {
  /** What has become of a guest that was ordered to leave. */
  public enum Outcome {
    MOVING,
    /** It kept running. */
    MIGRATED,
    RESTARTED,
    /** It is still on the node; HA may try again. */
    STAYED,
    /** It is stopped, failed to start, or is no longer managed by HA. */
    STOPPED
  }

  /**
   * @param live whether the last order was for a live migration
   * @param orderedMs of the last order
   * @param to empty text until it runs on another node
   */
  public record Move(
      GuestType type,
      int vmid,
      boolean live,
      long orderedMs,
      Outcome outcome,
      String to,
      long arrivedMs) {
    public ServiceId sid() {
      return type.service(new VmId(vmid));
    }

    Move with(Outcome next, String node, long timeMs) {
      return new Move(type, vmid, live, orderedMs, next, node, timeMs);
    }
  }

  public ImpairmentIncident {
    moves = List.copyOf(moves);
  }

  public boolean quarantine() {
    return moves.isEmpty();
  }

  public boolean open() {
    return endedMs == 0;
  }

  /** Whether all guests that were ordered to leave run on other nodes. */
  public boolean complete() {
    return moves.stream().allMatch(move -> move.arrivedMs() != 0);
  }

  ImpairmentIncident with(List<Move> next, boolean sent, long endMs) {
    return new ImpairmentIncident(number, node, fault, detail, beganMs, next, sent, endMs);
  }
}
