package org.quorate.health.traffic;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.clusterfs.client.status.CompressedJson;
import org.quorate.ha.fencing.query.NodeAddresses;
import org.quorate.health.node.NodeReport;
import org.quorate.model.NodeName;

/** The addresses that the nodes have published. A node that is down keeps its last ones. */
record MemberSources(ClusterView cluster) {
  List<String> addresses(Readings readings) {
    Reading names =
        readings.read(
            "the node list",
            () -> {
              List<String> nodes =
                  cluster.info().nodes().stream().map(node -> node.name().value()).toList();
              return new Reading(List.of(), nodes, !nodes.isEmpty());
            });
    List<String> addresses = new ArrayList<>();
    for (String name : names.hosts()) {
      addresses.addAll(
          readings.read("the address of " + name, () -> announced(new NodeName(name))).hosts());
      addresses.addAll(
          readings.read("the interfaces of " + name, () -> interfaces(new NodeName(name))).hosts());
    }
    return addresses;
  }

  private Reading announced(NodeName name) {
    return cluster
        .info()
        .node(name)
        .filter(node -> !node.ip().isEmpty())
        .map(node -> new Reading(List.of(), List.of(node.ip()), node.online()))
        .orElse(Reading.UNKNOWN);
  }

  /** HA publishes no addresses beside Proxmox VE, and the health report only some. */
  private Reading interfaces(NodeName node) {
    List<String> addresses = new ArrayList<>();
    cluster
        .published(node, NodeAddresses.KEY)
        .map(value -> NodeAddresses.parse(new String(value, StandardCharsets.UTF_8)))
        .orElse(List.of())
        .forEach(socket -> addresses.add(socket.getAddress().getHostAddress()));
    cluster
        .published(node, NodeReport.KEY)
        .flatMap(value -> CompressedJson.read(value, NodeReport.class))
        .flatMap(NodeReport::interfaces)
        .orElse(List.of())
        .forEach(device -> addresses.add(device.address().text()));
    return new Reading(List.of(), addresses, !addresses.isEmpty());
  }
}
