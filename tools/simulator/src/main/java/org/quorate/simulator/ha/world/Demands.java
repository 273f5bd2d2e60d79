package org.quorate.simulator.ha.world;

import java.util.Map;
import java.util.TreeMap;
import org.quorate.ha.order.OrderFile;
import org.quorate.ha.placement.StoragePolicy;
import org.quorate.ha.probe.HealthCheck;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * What is asked of guests beyond running, and how they are.
 *
 * @param order in which they start
 * @param probes that look at their health
 * @param responses of those that are not {@link ProbeResponse#GOOD}
 * @param storage what is done with each when the storage of its disks is away
 * @param localDisks the only node that has the disks, of guests whose disks are not shared
 */
public record Demands(
    OrderFile order,
    Map<ServiceId, HealthCheck> probes,
    Map<ServiceId, ProbeResponse> responses,
    Map<ServiceId, StoragePolicy> storage,
    Map<ServiceId, NodeName> localDisks) {
  public static final Demands NONE = new Demands(OrderFile.empty(), Map.of(), Map.of());

  public Demands {
    probes = Map.copyOf(probes);
    responses = Map.copyOf(responses);
    storage = Map.copyOf(storage);
    localDisks = Map.copyOf(localDisks);
  }

  /** Nobody looks at storages. */
  public Demands(
      OrderFile order,
      Map<ServiceId, HealthCheck> probes,
      Map<ServiceId, ProbeResponse> responses) {
    this(order, probes, responses, Map.of(), Map.of());
  }

  /** The same with policies for storages that are away. */
  public Demands withStorage(Map<ServiceId, StoragePolicy> policies) {
    return new Demands(order, probes, responses, policies, localDisks);
  }

  /** The same where only these nodes have these guests' disks. */
  public Demands withLocalDisks(Map<ServiceId, NodeName> nodes) {
    return new Demands(order, probes, responses, storage, nodes);
  }

  ProbeResponse response(ServiceId guest) {
    return responses.getOrDefault(guest, ProbeResponse.GOOD);
  }

  @Override
  public String toString() {
    return order.text()
        + new TreeMap<>(probes).values()
        + " "
        + new TreeMap<>(responses)
        + " "
        + new TreeMap<>(storage)
        + (localDisks.isEmpty() ? "" : " local disks " + new TreeMap<>(localDisks));
  }
}
