package org.quorate.update;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.quorate.model.ByteSize;
import org.quorate.model.Message;

/** Chooses where the guests of a node go while it is updated. */
public final class Placement {
  /**
   * A guest that has to leave.
   *
   * @param memoryBytes what it uses
   * @param requiredBytes what a target must have free: its configured memory
   * @param targets the nodes to which it can migrate
   * @param obstacle why it cannot, if there is no such node
   * @param avoided the targets that are impaired, and used only if it fits on no other
   */
  public record Candidate(
      int vmid,
      long memoryBytes,
      long requiredBytes,
      Set<String> targets,
      Message obstacle,
      Set<String> avoided) {
    public Candidate(
        int vmid, long memoryBytes, long requiredBytes, Set<String> targets, Message obstacle) {
      this(vmid, memoryBytes, requiredBytes, targets, obstacle, Set.of());
    }

    private boolean suits(Map.Entry<String, Long> free) {
      return free.getValue() >= requiredBytes && !avoided.contains(free.getKey());
    }
  }

  private Placement() {}

  /**
   * Gives each guest, the largest first, the possible node with the most free memory.
   *
   * @param freeBytes of the nodes that can take guests
   */
  public static Map<Integer, UpdateFacts.Destination> of(
      List<Candidate> guests, Map<String, Long> freeBytes) {
    Map<String, Long> free = new TreeMap<>(freeBytes);
    Map<Integer, UpdateFacts.Destination> destinations = new TreeMap<>();
    for (Candidate guest :
        guests.stream()
            .sorted(Comparator.comparingLong(Candidate::requiredBytes).reversed())
            .toList()) {
      Optional<Map.Entry<String, Long>> best =
          free.entrySet().stream()
              .filter(node -> guest.targets().contains(node.getKey()))
              .max(Comparator.comparing(guest::suits).thenComparing(Map.Entry.comparingByValue()));
      if (best.isEmpty()) {
        destinations.put(
            guest.vmid(),
            new UpdateFacts.Destination(
                "",
                guest.obstacle().isEmpty()
                    ? Message.of("update.no-target", "no other node is available")
                    : guest.obstacle()));
      } else if (best.get().getValue() < guest.requiredBytes()) {
        destinations.put(
            guest.vmid(),
            new UpdateFacts.Destination(
                "",
                Message.of(
                    "update.no-memory",
                    "no other node has {size} of free memory",
                    ByteSize.message(guest.requiredBytes()))));
      } else {
        destinations.put(
            guest.vmid(), new UpdateFacts.Destination(best.get().getKey(), Message.EMPTY));
        free.merge(best.get().getKey(), -guest.memoryBytes(), Long::sum);
      }
    }
    return destinations;
  }
}
