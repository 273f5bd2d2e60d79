package org.quorate.ha.files;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.quorate.clusterfs.client.status.PublishedStatus;
import org.quorate.ha.crm.PlacementReading;
import org.quorate.ha.scheduling.Demand;
import org.quorate.ha.scheduling.NodeLoad;
import org.quorate.ha.scheduling.SchedulerMode;
import org.quorate.ha.situation.GuestText;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import tools.jackson.databind.node.ObjectNode;

/**
 * Node capacity and guest resource usage. Capacity and measured usage come from the status values
 * that every node's quorate-api publishes, and a guest's maximum from its configuration. If a node
 * publishes nothing, static and dynamic scheduling are unavailable for the round.
 */
public final class NodeLoads {
  /**
   * Published by quorate-api: {@code {"cpu":0.1,"maxcpu":8,"mem":…,"maxmem":…}}, with cpu as a
   * fraction of all cores.
   */
  public static final String NODE = "quorate-node";

  private static final String CONFIG = ".conf";

  /** What a node last published under a key. */
  @FunctionalInterface
  public interface Published {
    Optional<byte[]> by(NodeName node, String key);
  }

  private final HaFiles files;
  private final Published published;

  /** Each guest's configured maximum; evicted when its configuration changes. */
  private final Map<ServiceId, Demand> maxima = new HashMap<>();

  /** Paths that changed since the last round; any thread adds, the next round takes all. */
  private final Set<String> changed = ConcurrentHashMap.newKeySet();

  public NodeLoads(HaFiles files, Published published) {
    this.files = files;
    this.published = published;
  }

  /** Reads what the scheduler mode needs; nothing for basic. */
  public PlacementReading.Loads read(SchedulerMode mode, Collection<NodeName> online)
      throws IOException {
    return switch (mode) {
      case BASIC -> PlacementReading.Loads.none();
      case STATIC, DYNAMIC -> measure(online);
    };
  }

  private PlacementReading.Loads measure(Collection<NodeName> online) throws IOException {
    SortedMap<NodeName, NodeLoad> measured = new TreeMap<>();
    Map<String, ObjectNode> told = new HashMap<>();
    for (NodeName node : online) {
      published.by(node, NODE).flatMap(NodeLoads::load).ifPresent(load -> measured.put(node, load));
      PublishedGuests.of(node, published)
          .flatMap(value -> object(value, PublishedStatus.GUESTS))
          .ifPresent(guests ->
              guests
                  .properties()
                  .forEach(guest -> {
                    if (guest.getValue() instanceof ObjectNode state) {
                      told.put(guest.getKey(), state);
                    }
                  }));
    }
    Map<ServiceId, Demand> most = new HashMap<>();
    Map<ServiceId, Demand> taken = new HashMap<>();
    SortedMap<ServiceId, PlacementReading.Guest> guests = new TreeMap<>();
    Map<ServiceId, NodeName> homes = files.homes();
    forgetChanged(homes);
    for (Map.Entry<ServiceId, NodeName> home : homes.entrySet()) {
      ServiceId sid = home.getKey();
      ObjectNode state = told.get(sid.name());
      boolean running = state != null && state.path("status").asString("").equals("running");
      guests.put(sid, new PlacementReading.Guest(home.getValue(), running));
      Demand maximum = maximum(sid, home.getValue());
      most.put(sid, maximum);
      if (state != null && running) {
        taken.put(
            sid,
            new Demand(positive(state, "cpu") * maximum.cpus(), (long) positive(state, "mem")));
      }
    }
    return PlacementReading.Loads.of(measured, most, taken, guests);
  }

  /**
   * Invalidates a changed file, or all files if the path is empty. Thread-safe. Without this call
   * cached values are returned, so that thousands of configurations are not read in every round.
   */
  public void changed(String path) {
    if (path.isEmpty() || path.endsWith(CONFIG)) {
      changed.add(path);
    }
  }

  /** Evicts the files changed so far; later changes are picked up by the next round. */
  private void forgetChanged(Map<ServiceId, NodeName> homes) {
    Set<String> paths = Set.copyOf(changed);
    changed.removeAll(paths);
    if (paths.contains("")) {
      maxima.clear();
    }
    maxima
        .keySet()
        .removeIf(sid -> {
          NodeName home = homes.get(sid);
          return home == null || paths.contains(HaFiles.guestPath(sid, home));
        });
  }

  private Demand maximum(ServiceId sid, NodeName home) throws IOException {
    Demand known = maxima.get(sid);
    if (known != null) {
      return known;
    }
    Optional<String> config = files.tree().read(HaFiles.guestPath(sid, home));
    if (config.isEmpty()) {
      return Demand.NONE; // migrating to another node
    }
    Demand read = GuestText.size(sid.type(), config.get());
    maxima.put(sid, read);
    return read;
  }

  /** Parses the value of {@link #NODE}; empty if the node did not report its capacity. */
  public static Optional<NodeLoad> load(byte[] value) {
    return object(value, NODE).flatMap(NodeLoads::load);
  }

  static Optional<NodeLoad> load(ObjectNode node) {
    double cpus = positive(node, "maxcpu");
    long memory = (long) positive(node, "maxmem");
    return cpus == 0 || memory == 0
        ? Optional.empty()
        : Optional.of(
            new NodeLoad(positive(node, "cpu") * cpus, cpus, (long) positive(node, "mem"), memory));
  }

  private static double positive(ObjectNode object, String field) {
    double value = object.path(field).asDouble(0);
    return Double.isFinite(value) && value > 0 ? value : 0;
  }

  private static Optional<ObjectNode> object(byte[] value, String key) {
    try {
      return Optional.of(Json.parse(new String(value, StandardCharsets.UTF_8), key));
    } catch (InvalidInput damaged) {
      return Optional.empty();
    }
  }
}
