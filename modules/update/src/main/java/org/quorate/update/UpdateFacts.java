package org.quorate.update;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.quorate.model.GuestType;
import org.quorate.model.Message;

/** What {@link UpdateMachine} observes. It asks only for what it needs. */
public interface UpdateFacts {
  /**
   * A guest.
   *
   * @param busy whether it is locked, paused or migrating, or HA is changing its state
   */
  record GuestFacts(
      GuestType type, int vmid, String node, boolean running, boolean busy, boolean managed) {
    /** Its name in messages: {@code VM 100} or {@code CT 100}. */
    String label() {
      return type.label() + " " + vmid;
    }
  }

  /** Where a running guest can go: exactly one of the two is not empty. */
  record Destination(String node, Message obstacle) {}

  /**
   * HA's maintenance mode.
   *
   * @param needed whether HA manages any guest
   * @param settled whether it has executed all commands
   */
  record Maintenance(boolean needed, boolean settled, Set<String> nodes) {}

  /** Empty if the node is offline, or its daemon does not report. */
  Optional<AgentStatus> agent(String node);

  List<GuestFacts> guests();

  /** The type of a guest; one that no longer exists counts as a VM. */
  default GuestType type(int vmid) {
    return guests().stream()
        .filter(guest -> guest.vmid() == vmid)
        .map(GuestFacts::type)
        .findFirst()
        .orElse(GuestType.VM);
  }

  /** For each guest that runs on the node and is not busy. */
  Map<Integer, Destination> destinations(String node);

  /** Why the cluster cannot do without the node now; unknown counts as an obstacle. */
  List<Message> obstacles(String node);

  /** Why the node is not yet back in service: membership, version, storages, Ceph. */
  List<Message> defects(String node);

  /** Whether this step has started an action on the guest that may not have shown its effect. */
  boolean isPending(int vmid);

  /** Why that action failed; empty if it has not. */
  Optional<Message> failure(int vmid);

  /** For how long this leader has waited since a time in the run, by its monotonic clock. */
  long ageMs(long storedMs);

  Maintenance maintenance();

  boolean hasCeph();

  /** Empty if Ceph does not answer. */
  Optional<Boolean> noout();
}
