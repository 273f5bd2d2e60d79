package org.quorate.ha.status;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * One node's part of a {@link ManagerStatus}, so that its rounds do not search all services. Only
 * {@link #index} changes it.
 */
final class NodeServices {
  private static final Function<Map<ServiceId, ServiceRecord>, Map<NodeName, NodeServices>> INDEX =
      NodeServices::index;
  private static final NodeServices NONE = new NodeServices();

  final List<Map.Entry<ServiceId, ServiceRecord>> records = new ArrayList<>();
  long fenced;
  long active;

  private NodeServices() {}

  static NodeServices of(Map<ServiceId, ServiceRecord> services, NodeName node) {
    return Values.derived(services, INDEX).getOrDefault(node, NONE);
  }

  private static Map<NodeName, NodeServices> index(Map<ServiceId, ServiceRecord> services) {
    Map<NodeName, NodeServices> nodes = new HashMap<>();
    for (Map.Entry<ServiceId, ServiceRecord> entry : services.entrySet()) {
      ServiceRecord service = entry.getValue();
      NodeServices own = nodes.computeIfAbsent(service.node(), _ -> new NodeServices());
      own.records.add(entry);
      own.fenced += service.state() == ServiceState.FENCE ? 1 : 0;
      if (service.isActive()) {
        own.active++;
        NodeName target = service.target();
        if (target != null && !target.equals(service.node())) {
          nodes.computeIfAbsent(target, _ -> new NodeServices()).active++;
        }
      }
    }
    return nodes;
  }
}
