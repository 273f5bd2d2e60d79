package org.quorate.api.forward;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.quorate.cluster.link.LinkInterface;
import org.quorate.cluster.route.NodeRoutes;
import org.quorate.model.NodeName;

/** Knows no node at first, so that nothing is probed. */
public final class FakeTopology implements NodeRoutes.Topology {
  final Map<NodeName, String> members = new ConcurrentHashMap<>();
  final Map<NodeName, List<LinkInterface>> published = new ConcurrentHashMap<>();
  volatile Optional<String> configured = Optional.empty();

  @Override
  public Optional<String> usualAddress(NodeName node) {
    return Optional.ofNullable(members.get(node));
  }

  @Override
  public List<LinkInterface> interfaces(NodeName node) {
    return published.getOrDefault(node, List.of());
  }

  @Override
  public Optional<String> migrationNetwork() {
    return configured;
  }
}
