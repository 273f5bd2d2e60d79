package org.quorate.corosync.conf;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;

/**
 * A node of the node list.
 *
 * @param nodeId unique, unsigned and not 0; with the transport knet 65535 at most
 * @param votes 0 or more; 1 when the file does not say
 * @param links link number, 0 to 7, to the node's address on it; at least one
 */
public record ConfNode(
    NodeName name, int nodeId, int votes, SortedMap<Integer, LinkAddress> links) {
  /** Corosync's limit with knet (INTERFACE_MAX). */
  public static final int LINK_NUMBER_MAX = 7;

  /** A node id has 16 bits in kronosnet; with a larger one no Corosync starts. */
  public static final int KNET_NODE_ID_MAX = 65_535;

  public ConfNode {
    links = Collections.unmodifiableSortedMap(new TreeMap<>(links));
    requireLinks(links);
    if (nodeId == 0) {
      throw new InvalidInput(
          Message.of(
              "corosync.node-id-zero", "The node id 0 of {node} is invalid: use 1 or more", name));
    }
    if (votes < 0) {
      throw new InvalidInput(
          Message.of(
              "corosync.invalid-votes", "The node {node} cannot have {votes} votes", name, votes));
    }
  }

  static void requireLinks(SortedMap<Integer, LinkAddress> links) {
    if (links.isEmpty()) {
      throw new InvalidInput(
          Message.of(
              "corosync.no-link", "A node needs the address of at least one link: give link0"));
    }
    if (links.firstKey() < 0 || links.lastKey() > LINK_NUMBER_MAX) {
      throw new InvalidInput(
          Message.of("corosync.invalid-link", "Links are numbered 0 to {max}", LINK_NUMBER_MAX));
    }
  }

  /** Refuses an id with which Corosync would not start. */
  void requireKnetId() {
    if (Integer.compareUnsigned(nodeId, KNET_NODE_ID_MAX) > 0) {
      throw new InvalidInput(
          Message.of(
              "corosync.node-id-too-large",
              "The node id {nodeId} of {node} is too large: use 1 to {max}",
              Integer.toUnsignedString(nodeId),
              name,
              KNET_NODE_ID_MAX));
    }
  }

  /** Refuses a node that has the same name, the same id or one of the same addresses. */
  void requireDistinctFrom(List<ConfNode> nodes) {
    for (ConfNode other : nodes) {
      if (other.name().equals(name)) {
        throw new InvalidInput(
            Message.of("corosync.node-exists", "The node {node} is already in the cluster", name));
      }
      if (other.nodeId() == nodeId) {
        throw new InvalidInput(
            Message.of(
                "corosync.node-id-used",
                "The nodes {node} and {other} cannot both have the node id {nodeId}",
                other.name(),
                name,
                Integer.toUnsignedString(nodeId)));
      }
      for (LinkAddress address : links.values()) {
        if (other.links().containsValue(address)) {
          throw new InvalidInput(
              Message.of(
                  "corosync.address-used",
                  "The address {address} of {node} is already used by node {other}",
                  address,
                  name,
                  other.name()));
        }
      }
    }
  }
}
