package org.quorate.ha.forecast;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.quorate.ha.order.OrderRule;
import org.quorate.ha.order.ReadyWatch;
import org.quorate.ha.order.StartOrder;
import org.quorate.ha.order.StartOrderGate;
import org.quorate.ha.order.StartWait;
import org.quorate.ha.readiness.Probe;
import org.quorate.ha.status.LrmStatus;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * The start order on one simulated node: the ready services that its LRM publishes, and the waiting
 * starts.
 */
final class ForecastStartOrder {
  private final ForecastCluster world;
  private final NodeName node;

  /** The state machine's memory; replaced by each evaluation. */
  private StartOrder.Memory memory;

  /** Probes that will have succeeded by the next round. */
  private Set<ReadyWatch.Look> answers = Set.of();

  /** The last decision. */
  private Set<ServiceId> ready = Set.of();

  /** The last decision. */
  private Map<ServiceId, List<StartWait>> waiting = Map.of();

  /** For a node in its initial state: its running guests count as having run for a long time. */
  ForecastStartOrder(ForecastCluster world, NodeName node) {
    this.world = world;
    this.node = node;
    Map<ServiceId, Long> since = new HashMap<>();
    world.there(node).forEach(sid -> since.put(sid, ForecastCluster.LONG_AGO_MS));
    this.memory =
        new StartOrder.Memory(
            new ReadyWatch.Memory(since, Set.of()), StartOrderGate.Memory.initial(), Map.of());
  }

  ForecastStartOrder copy(ForecastCluster copy) {
    ForecastStartOrder same = new ForecastStartOrder(copy, node);
    same.memory = memory;
    same.answers = answers;
    same.ready = ready;
    same.waiting = waiting;
    return same;
  }

  Set<ServiceId> waiting() {
    return waiting.keySet();
  }

  /**
   * The services that the start waits for indefinitely; empty = none, or the wait has a timeout.
   */
  Set<ServiceId> waitsForEver(ServiceId sid) {
    Set<ServiceId> after = new TreeSet<>();
    for (StartWait wait : waiting.getOrDefault(sid, List.of())) {
      if (wait.untilMs().isEmpty()) {
        after.addAll(wait.after());
      }
    }
    return after;
  }

  /**
   * Re-evaluates the order before each LRM round; returns whether a probe result requires another
   * round.
   */
  boolean look() {
    if (world.order.isEmpty()) {
      return false;
    }
    StartOrder.Decision now =
        StartOrder.decide(
            memory,
            new StartOrder.Reading(
                world.nowMs,
                true,
                node,
                world.order,
                world.status,
                world.services,
                world.there(node),
                answers,
                words(),
                world.lost));
    memory = now.memory();
    ready = now.ready();
    waiting = now.waiting();
    waiting.values().forEach(waits -> waits.forEach(world::waits));
    answers =
        now.toLook().stream()
            .filter(look -> world.servesAtMs(look.service()) <= world.nowMs)
            .collect(Collectors.toSet());
    return !answers.isEmpty();
  }

  private Map<NodeName, StartOrder.Word> words() {
    Map<NodeName, StartOrder.Word> words = new HashMap<>();
    world.lrms.forEach((other, status) -> {
      if (!world.lost.contains(other) && !other.equals(node)) {
        words.put(other, new StartOrder.Word(status.timestampSeconds(), world.ready(other)));
      }
    });
    return words;
  }

  LrmStatus told(LrmStatus status) {
    return status.telling(ready);
  }

  /** The rules for untimed simulations: a running service is ready, and timeouts are short. */
  static List<OrderRule> atOnce(List<OrderRule> rules) {
    return rules.stream()
        .map(rule ->
            new OrderRule(
                rule.id(),
                rule.resources(),
                rule.after(),
                new Probe.Delay(0),
                Math.min(1, rule.timeoutSeconds()),
                rule.disabled(),
                rule.comment()))
        .toList();
  }
}
