package org.quorate.clusterfs.client.status;

import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/** The status that every node publishes about itself, as one JSON value per key. */
public final class PublishedStatus {
  /** {@code {"100":{"status":"running","cpu":0.1,"mem":…,"uptime":…}}}. */
  public static final String GUESTS = "quorate-guests";

  /**
   * As {@link #GUESTS}, in {@link CompressedJson}. A node publishes it only while it has too many
   * guests for their metrics to fit there.
   */
  public static final String MANY_GUESTS = "quorate-guests-compressed";

  /**
   * Stopped guests whose start waits, in the same form. They have a key of their own because 0.2.0
   * takes every guest under {@link #GUESTS} for running.
   */
  public static final String WAITING = "quorate-guests-waiting";

  /** {@code {"cpu":…,"maxcpu":…,"mem":…,"maxmem":…,"disk":…,"maxdisk":…,"uptime":…}}. */
  public static final String NODE = "quorate-node";

  /** The node's storages, as rows of /cluster/resources. */
  public static final String STORAGES = "quorate-storages";

  /** The newest tasks, as /nodes/{node}/tasks shows them. */
  public static final String TASKS = "quorate-tasks";

  private static final JsonMapper JSON = JsonMapper.shared();

  private final BiFunction<NodeName, String, Optional<byte[]>> values;

  /**
   * Each node's last parsed guest states. An entry is used only for the same text, so all instances
   * share them; most serve a single request.
   */
  private static final Map<NodeName, Published> PARSED = new ConcurrentHashMap<>();

  private record Published(
      byte[] text, Map<String, Map<String, Object>> guests, Set<String> running) {
    Published(byte[] text, Map<String, Map<String, Object>> guests) {
      this(
          text,
          guests,
          Collections.unmodifiableSet(
              guests.entrySet().stream()
                  .filter(guest -> "running".equals(guest.getValue().get("status")))
                  .map(Map.Entry::getKey)
                  .collect(Collectors.toSet())));
    }
  }

  /** The last known status, which may be from an earlier boot: a guest in it may still run. */
  public PublishedStatus(ClusterView cluster) {
    this((node, key) -> cluster.published(node, key));
  }

  private PublishedStatus(BiFunction<NodeName, String, Optional<byte[]>> values) {
    this.values = values;
  }

  /** Only what is {@linkplain ClusterView#current current}. */
  public static PublishedStatus current(ClusterView cluster) {
    return new PublishedStatus((node, key) -> cluster.current(node, key));
  }

  /**
   * The other nodes that would start a guest which another cluster owns. Claims came with the same
   * release as the firewall; a node of Proxmox VE publishes nothing.
   */
  public static List<NodeName> ignoringClaims(ClusterView view) {
    ClusterInfo info = view.info();
    return info.nodes().stream()
        .filter(node -> !node.name().equals(info.node()))
        .filter(node ->
            view.published(node.name(), NODE).isPresent() || (info.foreign() && node.online()))
        .map(ClusterNode::name)
        .filter(node -> !NodeFeature.FIREWALL.isOn(view, node))
        .toList();
  }

  /** Whether a guest that the node does not list is known to be stopped. */
  public boolean reports(NodeName node) {
    return values.apply(node, GUESTS).isPresent();
  }

  /** The node's guests that run or were seen there, by VMID. */
  public Map<String, Map<String, Object>> guests(NodeName node) {
    return published(node).guests();
  }

  /** The IDs of the node's guests that have a process; empty if it has published no states. */
  public Optional<Set<String>> running(NodeName node) {
    return values.apply(node, GUESTS).map(_ -> published(node).running());
  }

  private Published published(NodeName node) {
    Optional<byte[]> compressed = values.apply(node, MANY_GUESTS);
    byte[] text = compressed.or(() -> values.apply(node, GUESTS)).orElse(null);
    if (text == null) {
      return new Published(new byte[0], Map.of());
    }
    Published last = PARSED.get(node);
    if (last == null || !Arrays.equals(last.text(), text)) {
      last =
          new Published(
              text,
              guests(
                  compressed.isPresent()
                      ? CompressedJson.read(text, Object.class).orElse(Map.of())
                      : parsed(text)));
      PARSED.put(node, last);
    }
    return last;
  }

  /** {@link #guests}, and the stopped guests whose start waits. */
  public Map<String, Map<String, Object>> states(NodeName node) {
    Map<String, Map<String, Object>> states = new HashMap<>(guests(object(node, WAITING)));
    if (states.isEmpty()) {
      return guests(node);
    }
    states.putAll(guests(node));
    return states;
  }

  /**
   * The state of a guest whose configuration is on that node; empty if the node has published none.
   * The caller checks that the node is online.
   */
  public Optional<GuestState> state(NodeName node, VmId vmid) {
    return stateLookup(node).map(lookup -> lookup.apply(vmid));
  }

  /** The same for many guests of one node, from one reading. */
  public Optional<Function<VmId, GuestState>> stateLookup(NodeName node) {
    if (values.apply(node, GUESTS).isEmpty()) {
      return Optional.empty();
    }
    Map<String, Map<String, Object>> states = states(node);
    return Optional.of(vmid -> GuestState.of(states.getOrDefault(vmid.toString(), Map.of())));
  }

  private static Map<String, Map<String, Object>> guests(Object json) {
    Map<String, Map<String, Object>> out = new HashMap<>();
    if (json instanceof Map<?, ?> all) {
      all.forEach((id, state) -> {
        if (state instanceof Map<?, ?> map) {
          out.put(String.valueOf(id), Collections.unmodifiableMap(keyed(map)));
        }
      });
    }
    return Collections.unmodifiableMap(out);
  }

  /** The node's own metrics; empty if it published none. */
  public Map<String, Object> node(NodeName node) {
    return object(node, NODE);
  }

  public List<Map<String, Object>> tasks(NodeName node) {
    return rows(node, TASKS);
  }

  public List<Map<String, Object>> storages(NodeName node) {
    return rows(node, STORAGES);
  }

  private List<Map<String, Object>> rows(NodeName node, String key) {
    return read(node, key)
        .filter(List.class::isInstance)
        .map(list ->
            ((List<?>) list)
                .stream().filter(Map.class::isInstance).map(row -> keyed((Map<?, ?>) row)).toList())
        .orElse(List.of());
  }

  private Map<String, Object> object(NodeName node, String key) {
    return read(node, key)
        .map(json -> json instanceof Map<?, ?> map ? keyed(map) : null)
        .orElse(Map.of());
  }

  private Optional<Object> read(NodeName node, String key) {
    return values.apply(node, key).map(PublishedStatus::parsed);
  }

  /** A node's value may be damaged or from another version; it then counts as unknown. */
  private static Object parsed(byte[] json) {
    try {
      Object out = JSON.readValue(json, Object.class);
      return out == null ? Map.of() : out;
    } catch (JacksonException damaged) {
      return Map.of();
    }
  }

  private static Map<String, Object> keyed(Map<?, ?> map) {
    Map<String, Object> out = new HashMap<>();
    map.forEach((key, value) -> {
      if (value != null) {
        out.put(String.valueOf(key), value);
      }
    });
    return out;
  }
}
