package org.quorate.ha.scheduling;

import java.util.Optional;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/** A load model that is filled when it is first needed: most rounds place no service. */
public final class DeferredUsage implements Usage {
  private final Usage usage;

  /** Null once it has run. */
  private @Nullable Consumer<Usage> fill;

  public DeferredUsage(Usage empty, Consumer<Usage> fill) {
    this.usage = empty;
    this.fill = fill;
  }

  private Usage filled() {
    if (fill != null) {
      fill.accept(usage);
      fill = null;
    }
    return usage;
  }

  @Override
  public SortedSet<NodeName> nodes() {
    return usage.nodes();
  }

  @Override
  public boolean put(ServiceId sid, Occupancy where) {
    return filled().put(sid, where);
  }

  @Override
  public void remove(ServiceId sid) {
    filled().remove(sid);
  }

  @Override
  public boolean contains(ServiceId sid) {
    return filled().contains(sid);
  }

  @Override
  public Optional<SequencedMap<NodeName, Double>> scoresToStart(ServiceId sid) {
    return filled().scoresToStart(sid);
  }

  @Override
  public SortedMap<NodeName, NodeLoad> balancedLoads() {
    return filled().balancedLoads();
  }

  @Override
  public Optional<Demand> balancedDemand(ServiceId sid) {
    return filled().balancedDemand(sid);
  }
}
