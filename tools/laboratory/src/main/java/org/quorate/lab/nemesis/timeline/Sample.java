package org.quorate.lab.nemesis.timeline;

import java.util.Map;
import java.util.Set;

/**
 * Hosts and guests at one time, observed from outside the nodes.
 *
 * @param atMs milliseconds since the observation began
 * @param migrating whether the nemesis is migrating guests, each of which then has two processes
 * @param hosts for each node that is on, a value that changes at each boot
 * @param guests by HA service ID
 */
public record Sample(
    long atMs, boolean migrating, Map<String, String> hosts, Map<String, Guest> guests) {
  /** Keeps its own copies. */
  public Sample {
    hosts = Map.copyOf(hosts);
    guests = Map.copyOf(guests);
  }

  /**
   * One guest. Its disk is read after its processes were listed.
   *
   * @param nodes those that have a QEMU of it which can run
   * @param held those whose QEMU of it is stopped by a signal
   * @param boot the boot ID in the last record on its disk
   * @param counter the number of that record
   * @param foreignWrites how many records of another instance it has reported
   */
  public record Guest(
      Set<String> nodes, Set<String> held, String boot, long counter, long foreignWrites) {
    /** Keeps its own copies. */
    public Guest {
      nodes = Set.copyOf(nodes);
      held = Set.copyOf(held);
    }

    boolean wroteSince(Guest earlier) {
      return counter != earlier.counter || !boot.equals(earlier.boot);
    }
  }

  Guest guest(String service) {
    Guest guest = guests.get(service);
    if (guest == null) {
      throw new IllegalArgumentException("the sample at " + atMs + " ms lacks " + service);
    }
    return guest;
  }

  /** Empty while the node is off. */
  String boot(String node) {
    return hosts.getOrDefault(node, "");
  }
}
