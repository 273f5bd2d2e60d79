package org.quorate.simulator.scenario;

import org.jspecify.annotations.Nullable;
import org.quorate.ha.HaEvent;
import org.quorate.model.NodeName;

/**
 * An event in a scenario.
 *
 * @param seconds by the actor's clock
 * @param node where the actor runs; null for the simulator itself
 */
public record ScenarioEvent(long seconds, String actor, @Nullable NodeName node, HaEvent what) {}
