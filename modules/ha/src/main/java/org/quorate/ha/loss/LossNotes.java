package org.quorate.ha.loss;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Predicate;
import org.quorate.ha.impairment.Facility;
import org.quorate.ha.impairment.ImpairmentKind;
import org.quorate.model.Message;
import org.quorate.model.NodeName;

/**
 * Says what fails with the lost components, and what cannot be known about that. It names no
 * server's or device's address.
 */
record LossNotes(
    Damage damage, Partition partition, SortedMap<NodeName, List<Facility>> facilities) {
  List<Message> effects() {
    Sentences said = new Sentences();
    damage.unpowered.forEach(node ->
        said.add(
            nodes -> Message.of("loss.power", "the host and its BMC lose power on {nodes}", nodes),
            node));
    facilities.forEach((node, lost) -> {
      damage.cluster.links(node).stream()
          .filter(link -> damage.losesLink(node, link))
          .forEach(link ->
              said.add(
                  nodes ->
                      Message.of(
                          "loss.link", "Corosync link {link} is down on {nodes}", link, nodes),
                  node));
      if (damage.cluster.qdevice().filter(host -> !damage.reaches(node, host)).isPresent()) {
        said.add(
            nodes -> Message.of("loss.qdevice", "the QDevice is unreachable from {nodes}", nodes),
            node);
      }
      if (partition.count().isQuorate() && !partition.nodes().contains(node)) {
        said.add(
            nodes -> Message.of("loss.partition", "the cluster continues without {nodes}", nodes),
            node);
      }
      if (damage.losesCephReplication(node)) {
        said.add(
            nodes ->
                Message.of(
                    "loss.ceph-network", "the cluster network of Ceph is down on {nodes}", nodes),
            node);
      }
      for (Facility one : lost) {
        said.add(
            nodes ->
                one.kind() == ImpairmentKind.STORAGE
                    ? Message.of(
                        "loss.storage",
                        "storage '{storage}' is unreachable from {nodes}",
                        one.name(),
                        nodes)
                    : Message.of(
                        "loss.uplink",
                        "bridge '{bridge}' has no uplink on {nodes}",
                        one.name(),
                        nodes),
            node);
      }
    });
    return said.lines();
  }

  List<Message> unknown() {
    Sentences said = new Sentences();
    if (partition.contested()) {
      said.add(
          Message.of(
              "loss.unknown-partition",
              "which partition continues: the forecast assumes {nodes}",
              partition.nodes()));
    }
    if (damage.lost.stream().anyMatch(Component::isNetwork)) {
      said.add(Message.of("loss.unknown-switches", "which other networks use the same switches"));
      damage.alive.forEach(node -> untraced(node, said));
    }
    if (!damage.pdus.isEmpty()) {
      said.add(
          Message.of(
              "loss.unknown-pdu-load",
              "which switches, storage servers and other devices the PDU feeds"));
      damage.alive.stream()
          .filter(node ->
              damage.cluster.outlets(node).isEmpty()
                  || damage.cluster.fence().of(node).stream()
                      .anyMatch(one -> one.device().isOutlet() && one.isDefective()))
          .forEach(node ->
              said.add(
                  nodes -> Message.of("loss.unknown-pdus", "which PDUs feed {nodes}", nodes),
                  node));
    }
    damage.alive.forEach(node -> storages(node, said));
    return said.lines();
  }

  private void untraced(NodeName node, Sentences said) {
    Infrastructure cluster = damage.cluster;
    if (!cluster.interfaces().containsKey(node)) {
      said.add(
          nodes ->
              Message.of(
                  "loss.unknown-interfaces",
                  "what else uses the network, because no interfaces are published by {nodes}",
                  nodes),
          node);
      return;
    }
    Predicate<String> untraced =
        address -> cluster.interfaces(node).towards(StorageAddresses.host(address)).isEmpty();
    cluster.interfaces(node).interfaces().stream()
        .filter(one -> !one.bridge() && one.devices().isEmpty())
        .forEach(one ->
            said.add(
                nodes ->
                    Message.of(
                        "loss.unknown-carrier",
                        "which network carries interface '{name}' on {nodes}",
                        one.name(),
                        nodes),
                node));
    if (cluster.qdevice().filter(untraced).isPresent()) {
      said.add(Message.of("loss.unknown-qdevice-route", "which network leads to the QDevice"));
    }
    for (String id : cluster.storages().on(node)) {
      List<String> servers = cluster.storages().servers(id);
      if (cluster.storages().isShared(id)
          && (servers.isEmpty() || servers.stream().anyMatch(untraced))) {
        said.add(
            Message.of(
                "loss.unknown-storage-route", "which network leads to storage '{storage}'", id));
      } else if (cluster.storages().hasPortal(id) && damage.losesStorage(node, id)) {
        said.add(
            Message.of(
                "loss.unknown-paths",
                "whether storage '{storage}' has paths besides its portal",
                id));
      }
    }
    cluster.nodes().stream()
        .flatMap(other -> cluster.fence().config().of(other).stream())
        .filter(one -> one.address().filter(untraced.negate()).isEmpty())
        .forEach(one ->
            said.add(
                Message.of(
                    "loss.unknown-device-route",
                    "which network leads to fence device '{device}'",
                    one.deviceName())));
  }

  private void storages(NodeName node, Sentences said) {
    StorageAddresses storages = damage.cluster.storages();
    List<String> servers =
        damage.lost.stream()
            .filter(one -> one.kind() == Component.Kind.STORAGE && one.nodes().contains(node))
            .flatMap(one -> storages.servers(one.name()).stream())
            .toList();
    for (String id : storages.on(node)) {
      if (facilities.getOrDefault(node, List.of()).contains(Facility.storage(id))) {
        continue;
      }
      if (!Collections.disjoint(servers, storages.servers(id))) {
        said.add(
            Message.of(
                "loss.unknown-shared-server",
                "whether storage '{storage}' fails too: it has the same server",
                id));
      }
      if (storages.isOwnCeph(id)
          && (damage.alive.size() < damage.online.size()
              || damage.losesCephReplication(node)
              || facilities.values().stream()
                  .anyMatch(lost -> lost.contains(Facility.storage(id))))) {
        said.add(
            Message.of(
                "loss.unknown-osds", "whether enough OSDs remain for storage '{storage}'", id));
      }
    }
  }
}
