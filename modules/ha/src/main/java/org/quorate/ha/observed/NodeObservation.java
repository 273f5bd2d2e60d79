package org.quorate.ha.observed;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.quorate.clusterfs.client.status.CompressedJson;
import org.quorate.ha.files.NodeLoads;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * What a node publishes about its storages and interfaces.
 *
 * @param identities by the ID of a shared storage, or of a LUN that an HA guest uses
 * @param isolated the storages that no other node has, each with the nodes that have another
 * @param lacks why HA guests cannot run here, for the first {@link #LACKS_MAX}
 * @param fingerprints of the {@link #HOST}, of each interface by its name, and of each shared
 *     storage by its {@link #storageKey}; they change with what a validation depends on
 */
public record NodeObservation(
    Map<String, Identity> identities,
    Map<String, List<NodeName>> isolated,
    List<Lack> lacks,
    Map<String, String> fingerprints) {

  /** The status key, whose value is in {@link CompressedJson}. */
  public static final String KEY = "quorate-observed";

  public static final String HOST = "/host";

  /** What fits into a status value. The check before a start finds the other missing volumes. */
  public static final int LACKS_MAX = 1000;

  /**
   * @param despite the other identities that nodes had published before this one was read
   * @param lacksOwn whether the node has not found a volume of one of its own HA guests in it, as
   *     after a lost mount; only known while there are other identities
   */
  public record Identity(String value, Set<String> despite, boolean lacksOwn) {
    public Identity {
      despite = Set.copyOf(despite);
    }
  }

  /**
   * @param differsFrom the guest's node, if the volume's storage is another one there; empty if the
   *     volume is missing
   */
  public record Lack(ServiceId guest, String volume, Optional<NodeName> differsFrom) {
    public String storage() {
      return volume.split(":", 2)[0];
    }

    public Message why() {
      return differsFrom
          .map(home ->
              Message.of(
                  "observed.other-storage",
                  "storage '{storage}' is not the same one as on {node}",
                  storage(),
                  home))
          .orElseGet(() ->
              Message.of(
                  "volume.not-on-node", "volume '{volume}' does not exist on this node", volume));
    }
  }

  public NodeObservation {
    identities = Map.copyOf(identities);
    isolated = Map.copyOf(isolated);
    lacks = List.copyOf(lacks);
    fingerprints = Map.copyOf(fingerprints);
  }

  public static String storageKey(String id) {
    return "/storage/" + id;
  }

  /** Of the nodes that have published one. A node that is down keeps its last. */
  public static SortedMap<NodeName, NodeObservation> of(
      Collection<NodeName> nodes, NodeLoads.Published published) {
    SortedMap<NodeName, NodeObservation> all = new TreeMap<>();
    for (NodeName node : nodes) {
      published
          .by(node, KEY)
          .flatMap(value -> CompressedJson.read(value, NodeObservation.class))
          .ifPresent(one -> all.put(node, one));
    }
    return all;
  }
}
