package org.quorate.ceph;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import tools.jackson.databind.JsonNode;

/**
 * Checks whether there are enough hosts for the pools' replicas, one replica per host.
 *
 * @param osds those that are up and in
 * @param pools those for guest disks and files
 */
record ReplicaCheck(List<Osd> osds, List<Pool> pools) {
  /**
   * The managers' pool for device health, on which no guest depends. Its name depends on the
   * release.
   */
  private static final Set<String> OF_MANAGERS = Set.of(".mgr", "device_health_metrics");

  /**
   * @param kind Ceph's device class: {@code hdd}, {@code ssd}, …
   */
  record Osd(int id, String host, String kind) {}

  record Pool(String name, int size, int minSize) {}

  ReplicaCheck {
    osds = List.copyOf(osds);
    pools = List.copyOf(pools);
  }

  /** Reads the current state. */
  static ReplicaCheck of(CephNode place) throws IOException {
    return read(place.json("osd", "tree"), place.json("osd", "pool", "ls", "detail"));
  }

  /**
   * Reads the state, and first waits for newly created OSDs to start if there are too few without
   * them.
   *
   * @param hosts the number of hosts required
   */
  static ReplicaCheck settled(CephNode place, int hosts, Progress progress) throws IOException {
    return ConvergenceWait.await(
        () -> of(place),
        now -> {
          long starting = now.hosts() < hosts ? starting(place.json("osd", "dump")) : 0;
          return starting == 0 ? Optional.empty() : Optional.of(starting + " newly created OSDs");
        },
        progress);
  }

  /**
   * The number of OSDs that have never started.
   *
   * @param dump of {@code ceph osd dump}
   */
  static long starting(JsonNode dump) {
    long starting = 0;
    for (JsonNode osd : dump.path("osds")) {
      for (JsonNode state : osd.path("state")) {
        starting += state.asString("").equals("new") ? 1 : 0;
      }
    }
    return starting;
  }

  /**
   * @param tree of {@code ceph osd tree}
   * @param details of {@code ceph osd pool ls detail}
   */
  static ReplicaCheck read(JsonNode tree, JsonNode details) {
    Map<Integer, String> in = new HashMap<>();
    for (JsonNode node : tree.path("nodes")) {
      if (node.path("type").asString("").equals("osd")
          && node.path("status").asString("").equals("up")
          && node.path("reweight").asDouble(0) > 0) {
        in.put(node.path("id").asInt(-1), node.path("device_class").asString(""));
      }
    }
    List<Osd> osds = new ArrayList<>();
    for (JsonNode node : tree.path("nodes")) {
      if (node.path("type").asString("").equals("host")) {
        for (JsonNode child : node.path("children")) {
          String kind = in.get(child.asInt(-1));
          if (kind != null) {
            osds.add(new Osd(child.asInt(-1), node.path("name").asString(""), kind));
          }
        }
      }
    }
    List<Pool> pools = new ArrayList<>();
    for (JsonNode pool : details) {
      String name = pool.path("pool_name").asString("");
      if (!OF_MANAGERS.contains(name)) {
        pools.add(new Pool(name, pool.path("size").asInt(0), pool.path("min_size").asInt(0)));
      }
    }
    return new ReplicaCheck(osds, pools);
  }

  /** Restricts the check to OSDs of one device class. */
  ReplicaCheck on(String kind) {
    return new ReplicaCheck(osds.stream().filter(osd -> osd.kind().equals(kind)).toList(), pools);
  }

  /** How many hosts data is placed on. */
  long hosts() {
    return osds.stream().map(Osd::host).distinct().count();
  }

  /** Why these OSDs are required: without them a pool would block writes. */
  Optional<Message> without(Set<Integer> ids) {
    ReplicaCheck rest =
        new ReplicaCheck(osds.stream().filter(osd -> !ids.contains(osd.id())).toList(), pools);
    long hosts = rest.hosts();
    return pools.stream()
        .filter(pool -> hosts < pool.minSize())
        .findFirst()
        .map(pool ->
            Message.of(
                "ceph.pool.needs-osd",
                "pool '{pool}' needs {minSize} replicas on separate hosts to accept writes (min_size), but the number of hosts with OSDs would drop to {hosts}. Add an OSD on another host first",
                pool.name(),
                pool.minSize(),
                hosts));
  }
}
