package org.quorate.ha.loss;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Predicate;
import org.quorate.ha.impairment.Facility;
import org.quorate.ha.impairment.ImpairmentKind;
import org.quorate.model.NodeName;

/**
 * Says what fails with the lost components, and what cannot be known about that. It names no
 * server's or device's address.
 */
record LossNotes(
    Damage damage, Partition partition, SortedMap<NodeName, List<Facility>> facilities) {
  List<String> effects() {
    Sentences said = new Sentences();
    damage.unpowered.forEach(node -> said.add("the host and its BMC lose power on", node));
    facilities.forEach(
        (node, lost) -> {
          damage.cluster.links(node).stream()
              .filter(link -> damage.losesLink(node, link))
              .forEach(link -> said.add("Corosync link " + link + " is down on", node));
          if (damage.cluster.qdevice().filter(host -> !damage.reaches(node, host)).isPresent()) {
            said.add("the QDevice is unreachable from", node);
          }
          if (partition.count().isQuorate() && !partition.nodes().contains(node)) {
            said.add("the cluster continues without", node);
          }
          if (damage.losesCephReplication(node)) {
            said.add("the cluster network of Ceph is down on", node);
          }
          for (Facility one : lost) {
            said.add(
                one.kind() == ImpairmentKind.STORAGE
                    ? "storage '" + one.name() + "' is unreachable from"
                    : "bridge '" + one.name() + "' has no uplink on",
                node);
          }
        });
    return said.lines();
  }

  List<String> unknown() {
    Sentences said = new Sentences();
    if (partition.contested()) {
      said.add(
          "which partition continues: the forecast assumes " + Sentences.list(partition.nodes()));
    }
    if (damage.lost.stream().anyMatch(Component::isNetwork)) {
      said.add("which other networks use the same switches");
      damage.alive.forEach(node -> untraced(node, said));
    }
    if (!damage.pdus.isEmpty()) {
      said.add("which switches, storage servers and other devices the PDU feeds");
      damage.alive.stream()
          .filter(
              node ->
                  damage.cluster.outlets(node).isEmpty()
                      || damage.cluster.fence().of(node).stream()
                          .anyMatch(one -> one.device().isOutlet() && one.isDefective()))
          .forEach(node -> said.add("which PDUs feed", node));
    }
    damage.alive.forEach(node -> storages(node, said));
    return said.lines();
  }

  private void untraced(NodeName node, Sentences said) {
    Infrastructure cluster = damage.cluster;
    if (!cluster.interfaces().containsKey(node)) {
      said.add("what else uses the network, because no interfaces are published by", node);
      return;
    }
    Predicate<String> untraced =
        address -> cluster.interfaces(node).towards(StorageServers.host(address)).isEmpty();
    cluster.interfaces(node).interfaces().stream()
        .filter(one -> !one.bridge() && one.devices().isEmpty())
        .forEach(one -> said.add("which network carries interface '" + one.name() + "' on", node));
    if (cluster.qdevice().filter(untraced).isPresent()) {
      said.add("which network leads to the QDevice");
    }
    for (String id : cluster.storages().on(node)) {
      List<String> servers = cluster.storages().servers(id);
      if (cluster.storages().isShared(id)
          && (servers.isEmpty() || servers.stream().anyMatch(untraced))) {
        said.add("which network leads to storage '" + id + "'");
      } else if (cluster.storages().hasPortal(id) && damage.losesStorage(node, id)) {
        said.add("whether storage '" + id + "' has paths besides its portal");
      }
    }
    cluster.nodes().stream()
        .flatMap(other -> cluster.fence().config().of(other).stream())
        .filter(one -> one.address().filter(untraced.negate()).isEmpty())
        .forEach(one -> said.add("which network leads to fence device '" + one.deviceName() + "'"));
  }

  private void storages(NodeName node, Sentences said) {
    StorageServers storages = damage.cluster.storages();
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
        said.add("whether storage '" + id + "' fails too: it has the same server");
      }
      if (storages.isOwnCeph(id)
          && (damage.alive.size() < damage.online.size()
              || damage.losesCephReplication(node)
              || facilities.values().stream()
                  .anyMatch(lost -> lost.contains(Facility.storage(id))))) {
        said.add("whether enough OSDs remain for storage '" + id + "'");
      }
    }
  }
}
