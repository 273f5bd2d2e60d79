package org.quorate.ha.loss;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.quorate.fencing.agent.FenceSwitch;
import org.quorate.ha.loss.Component.Kind;
import org.quorate.ha.text.Wording;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Quoted;
import org.quorate.model.net.Cidr;

/** The components of a cluster, and their names. */
public record Components(List<Component> all) {
  /** A refusal lists no more names than fit on a few lines. */
  private static final int LISTED_MAX = 40;

  public static Components of(Infrastructure cluster) {
    Map<Kind, SortedMap<String, Set<NodeName>>> found = new EnumMap<>(Kind.class);
    for (NodeName node : cluster.nodes()) {
      for (Kind kind : Kind.values()) {
        SortedMap<String, Set<NodeName>> named = found.computeIfAbsent(kind, _ -> new TreeMap<>());
        names(cluster, node, kind)
            .forEach(name -> named.computeIfAbsent(name, _ -> new HashSet<>()).add(node));
      }
    }
    List<Component> all = new ArrayList<>();
    found.forEach(
        (kind, named) -> named.forEach((name, nodes) -> all.add(new Component(kind, name, nodes))));
    return new Components(List.copyOf(all));
  }

  private static Stream<String> names(Infrastructure cluster, NodeName node, Kind kind) {
    return switch (kind) {
      case NODE -> Stream.of(node.value());
      case SITE ->
          cluster.sites().entrySet().stream()
              .filter(site -> site.getValue().contains(node))
              .map(Map.Entry::getKey);
      case STORAGE -> cluster.storages().on(node).stream();
      case LINK -> cluster.links(node).stream().map(link -> "link" + link);
      case BRIDGE -> cluster.bridges(node).stream();
      case SUBNET ->
          cluster.interfaces(node).interfaces().stream()
              .filter(one -> !one.bridge() || !one.devices().isEmpty())
              .flatMap(one -> one.addresses().stream())
              .flatMap(address -> address.network().stream())
              .map(Cidr::toString);
      case PDU -> cluster.outlets(node).stream().map(FenceSwitch::deviceName);
    };
  }

  /**
   * Reads {@code [TYPE:]NAME[@NODE]}. A bare name is a site's or a node's before any other's.
   *
   * @throws InvalidInput with the valid names
   */
  public Component named(String text) {
    int at = text.indexOf('@');
    if (at < 0) {
      return whole(text);
    }
    Component whole = whole(text.substring(0, at));
    if (!whole.canBeLocal()) {
      throw new InvalidInput(
          Message.of(
              "loss.not-local",
              "'{value}' is not valid: only a storage or a network can be lost on one node",
              Quoted.of(text)));
    }
    String name = text.substring(at + 1);
    NodeName node =
        NodeName.of(name)
            .filter(whole.nodes()::contains)
            .orElseThrow(() ->
                new InvalidInput(
                    Message.of(
                        "loss.not-on-node",
                        "{id} does not exist on node '{node}': use {nodes}",
                        whole.id(),
                        Quoted.of(name),
                        whole.nodes())));
    return new Component(whole.kind(), whole.name(), new TreeSet<>(Set.of(node)), true);
  }

  private Component whole(String text) {
    Optional<String> type =
        Stream.of(Kind.values())
            .map(Kind::prefix)
            .filter(prefix -> text.startsWith(prefix + ":"))
            .findFirst();
    String given = type.map(prefix -> text.substring(prefix.length() + 1)).orElse(text);
    String name =
        given.contains("/") && type.orElse("network").equals("network")
            ? Cidr.parse(given).network().map(Cidr::toString).orElse(given)
            : given;
    List<Component> candidates =
        all.stream()
            .filter(one -> type.isEmpty() || type.get().equals(one.kind().prefix()))
            .toList();
    List<Component> found = candidates.stream().filter(one -> one.name().equals(name)).toList();
    if (found.isEmpty()) {
      throw new InvalidInput(
          Message.of(
              "loss.unknown-component",
              "{type} '{name}' does not exist in this cluster: use {candidates}",
              type.orElse("storage, network, PDU, node or site").replace("pdu", "PDU"),
              Quoted.of(given),
              ids(candidates.isEmpty() ? all : candidates)));
    }
    if (found.getFirst().isNodes()) {
      return found.stream().filter(Component::isNodes).toList().getLast();
    }
    if (found.stream().map(Component::id).distinct().count() > 1) {
      throw new InvalidInput(
          Message.of(
              "loss.ambiguous", "'{name}' is ambiguous: use {candidates}", name, ids(found)));
    }
    return found.getFirst();
  }

  private static Message ids(List<Component> components) {
    List<String> ids = components.stream().limit(LISTED_MAX).map(Component::id).toList();
    return components.size() > LISTED_MAX
        ? Message.of("loss.more-components", "{ids}, or another from 'ha-manager components'", ids)
        : Wording.some(ids, LISTED_MAX);
  }
}
