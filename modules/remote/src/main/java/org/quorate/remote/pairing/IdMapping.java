package org.quorate.remote.pairing;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.VmId;

/**
 * The IDs that guests get in the other cluster.
 *
 * @param offset added to each ID that has no pair
 */
record IdMapping(Map<VmId, VmId> pairs, int offset) {
  static final IdMapping SAME = new IdMapping(Map.of(), 0);

  /** Parses pairs and at most one offset: {@code 100:200,+5000}. */
  static IdMapping parse(String text) {
    Map<VmId, VmId> pairs = new HashMap<>();
    List<Integer> offsets = new ArrayList<>();
    for (String part : text.strip().split("[,;\\s]+", -1)) {
      String[] ids = part.split(":", -1);
      if (part.matches("[+-][0-9]{1,9}") && offsets.isEmpty()) {
        offsets.add(Integer.parseInt(part));
      } else if (ids.length != 2
          || pairs.containsValue(VmId.parse(ids[1]))
          || pairs.put(VmId.parse(ids[0]), VmId.parse(ids[1])) != null) {
        throw new InvalidInput(
            Message.of(
                "remote.invalid-id-mapping",
                "'{value}' is not a valid ID mapping: use an offset such as +5000, pairs SOURCE:TARGET that name each ID once, or both",
                Quoted.of(text)));
      }
    }
    return new IdMapping(Map.copyOf(pairs), offsets.isEmpty() ? 0 : offsets.getFirst());
  }

  /**
   * @throws InvalidInput if the offset leads to no valid ID
   */
  VmId of(VmId guest) {
    VmId paired = pairs.get(guest);
    return paired != null ? paired : VmId.parse(Long.toString((long) guest.value() + offset));
  }
}
