package org.quorate.remote.plan.run;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.tree.remote.RemoteReplicas;

/**
 * Which recovery points a test or failover uses.
 *
 * @param named points by the IDs of their guests in this cluster
 * @param before for the other guests, the newest point that is not later; else their newest. A
 *     suspect point is used only if it is named
 */
public record PointChoice(Map<VmId, String> named, Optional<Instant> before) {
  public static final PointChoice NEWEST = new PointChoice(Map.of(), Optional.empty());

  /** Stands for an empty list. */
  static final String NONE = "none";

  /**
   * @param pairs each {@code VMID=POINT}
   */
  public static PointChoice parse(List<String> pairs, Optional<Instant> before) {
    Map<VmId, String> named = new TreeMap<>();
    for (String pair : pairs.equals(List.of(NONE)) ? List.<String>of() : pairs) {
      String[] sides = pair.split("=", -1);
      if (sides.length != 2
          || !VmId.isValid(sides[0])
          || named.put(VmId.parse(sides[0]), sides[1]) != null) {
        throw new InvalidInput(
            Message.of(
                "recovery.invalid-point",
                "'{value}' does not name a recovery point: use VMID=POINT, once for each guest",
                Quoted.of(pair)));
      }
    }
    return new PointChoice(named, before);
  }

  /**
   * @param points of that guest, the newest first
   */
  Optional<RemoteReplicas.Point> of(VmId guest, List<RemoteReplicas.Point> points) {
    String id = named.get(guest);
    if (id == null) {
      return points.stream()
          .filter(point -> !point.suspect())
          .filter(point -> before.filter(point.taken()::isAfter).isEmpty())
          .findFirst();
    }
    return Optional.of(
        points.stream()
            .filter(point -> point.id().equals(id))
            .findAny()
            .orElseThrow(() ->
                new Refused(
                    Message.of(
                        "recovery.no-such-point",
                        "guest {vmid} has no recovery point '{point}': list them with 'quorate remote points'",
                        guest,
                        Quoted.of(id)))));
  }
}
