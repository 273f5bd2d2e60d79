package org.quorate.simulator.ha.world;

import java.util.Map;
import java.util.TreeMap;
import org.quorate.ha.impairment.ImpairmentAction;
import org.quorate.ha.impairment.ImpairmentKind;
import org.quorate.ha.impairment.StoragePolicy;
import org.quorate.ha.order.OrderFile;
import org.quorate.ha.probe.HealthCheck;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * The additional requirements on guests, and their behaviour.
 *
 * @param order the start order
 * @param probes their health probes
 * @param responses of the guests that are not {@link ProbeResponse#GOOD}
 * @param storage each guest's policy for unreachable storage
 * @param localDisks for guests with local disks, the only node that has them
 * @param monitoring their networks, and the settings for impairments
 */
public record Demands(
    OrderFile order,
    Map<ServiceId, HealthCheck> probes,
    Map<ServiceId, ProbeResponse> responses,
    Map<ServiceId, StoragePolicy> storage,
    Map<ServiceId, NodeName> localDisks,
    Monitoring monitoring) {
  public static final Demands NONE = new Demands(OrderFile.empty(), Map.of(), Map.of());

  public Demands {
    probes = Map.copyOf(probes);
    responses = Map.copyOf(responses);
    storage = Map.copyOf(storage);
    localDisks = Map.copyOf(localDisks);
  }

  /** Without storage monitoring. */
  public Demands(
      OrderFile order,
      Map<ServiceId, HealthCheck> probes,
      Map<ServiceId, ProbeResponse> responses) {
    this(order, probes, responses, Map.of(), Map.of(), Monitoring.NONE);
  }

  /** A copy with policies for unreachable storage. */
  public Demands withStorage(Map<ServiceId, StoragePolicy> policies) {
    return new Demands(order, probes, responses, policies, localDisks, monitoring);
  }

  /** A copy in which these guests' disks are local to these nodes. */
  public Demands withLocalDisks(Map<ServiceId, NodeName> nodes) {
    return new Demands(order, probes, responses, storage, nodes, monitoring);
  }

  /** A copy for a run with impairments. */
  public Demands with(Monitoring other) {
    return new Demands(order, probes, responses, storage, localDisks, other);
  }

  /** Whether the settings enable that action for this guest. */
  public boolean enables(ImpairmentAction action, ServiceId guest, ImpairmentKind kind) {
    return kind == ImpairmentKind.STORAGE && storage.containsKey(guest)
        ? storage.get(guest) == StoragePolicy.RELOCATE
        : monitoring.settings().action(kind).includes(action);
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
        + (localDisks.isEmpty() ? "" : " local disks " + new TreeMap<>(localDisks))
        + (monitoring.isEnabled() ? " " + monitoring : "");
  }
}
