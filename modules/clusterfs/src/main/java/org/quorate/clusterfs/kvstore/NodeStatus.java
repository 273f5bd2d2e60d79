package org.quorate.clusterfs.kvstore;

import java.util.Objects;
import java.util.Optional;
import org.quorate.clusterfs.tree.PersistentMap;

/** The status values that one node published of itself. Immutable. */
public record NodeStatus(Optional<String> ip, PersistentMap<String, Value> values) {
  static final NodeStatus NOTHING = new NodeStatus(Optional.empty(), PersistentMap.empty());

  /**
   * A status value.
   *
   * @param version 0 when first set, +1 with every later one
   * @param outdated whether the node has rejoined since, without sending it again
   */
  public record Value(byte[] bytes, long version, boolean outdated) {}

  /** False for pmxcfs, and for a node that has published nothing yet. */
  public boolean runsQuorate() {
    return values.get(StatusTable.QUORATE) != null;
  }

  NodeStatus withIp(String address) {
    return new NodeStatus(Optional.of(address), values);
  }

  NodeStatus with(String key, byte[] bytes) {
    Value old = values.get(key);
    return new NodeStatus(
        ip, values.with(key, new Value(bytes, old == null ? 0 : old.version() + 1, false)));
  }

  NodeStatus without(String key) {
    return new NodeStatus(ip, values.without(key));
  }

  NodeStatus outdated() {
    PersistentMap<String, Value> marked = values;
    for (String key : values.keys()) {
      Value value = Objects.requireNonNull(values.get(key));
      marked = marked.with(key, new Value(value.bytes(), value.version(), true));
    }
    return new NodeStatus(ip, marked);
  }
}
