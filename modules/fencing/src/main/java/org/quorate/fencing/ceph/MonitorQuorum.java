package org.quorate.fencing.ceph;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/**
 * The monitors, as one of them sees them.
 *
 * @param members the names of those in its quorum; empty during an election
 */
record MonitorQuorum(List<Monitor> monitors, Set<String> members) {
  record Monitor(String name, List<Endpoint> endpoints) {
    Monitor {
      endpoints = List.copyOf(endpoints);
    }
  }

  MonitorQuorum {
    monitors = List.copyOf(monitors);
    members = Set.copyOf(members);
  }

  /** Reads the output of {@code mon_status} or {@code quorum_status}. */
  static MonitorQuorum of(JsonNode status) {
    Set<Integer> ranks = new HashSet<>();
    status.path("quorum").forEach(rank -> ranks.add(rank.asInt(-1)));
    List<Monitor> monitors = new ArrayList<>();
    Set<String> members = new HashSet<>();
    for (JsonNode monitor : status.path("monmap").path("mons")) {
      String name = monitor.path("name").asString("");
      monitors.add(new Monitor(name, Endpoint.of(monitor)));
      if (ranks.contains(monitor.path("rank").asInt(-2))) {
        members.add(name);
      }
    }
    return new MonitorQuorum(monitors, members);
  }

  boolean includes(Monitor monitor) {
    return members.contains(monitor.name());
  }
}
