package org.quorate.simulator.scenario;

import java.util.List;

/** The events of a scenario's run, and the cluster's final state. */
public final class Outcome {
  private final List<ScenarioEvent> events;
  private final Store store;

  Outcome(List<ScenarioEvent> events, Store store) {
    this.events = List.copyOf(events);
    this.store = store;
  }

  public List<ScenarioEvent> events() {
    return events;
  }

  Store store() {
    return store;
  }
}
