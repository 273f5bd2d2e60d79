package org.quorate.simulator.ha;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.quorate.ha.impairment.ImpairmentSettings;
import org.quorate.ha.rules.NodeAffinityRule;
import org.quorate.ha.rules.Rule;
import org.quorate.ha.rules.RulesFile;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.simulator.ha.fault.Fault;
import org.quorate.simulator.ha.invariant.Invariant;
import org.quorate.simulator.ha.world.BrokenRules;
import org.quorate.simulator.ha.world.Demands;
import org.quorate.simulator.ha.world.Monitoring;
import org.quorate.simulator.ha.world.World;

/** A scripted run with impairments. The guests are vm:100, vm:101 and so on, all on one bridge. */
final class ImpairedCluster {
  static final String BRIDGE = "vmbr0";
  static final ServiceId GUEST = new ServiceId("vm", "100");
  private static final long SEED = 1;

  private final int nodes;
  private final Map<ServiceId, ServiceConfig> services = new TreeMap<>();
  private final List<Plan.Trouble> troubles = new ArrayList<>();
  private RulesFile rules = RulesFile.empty();
  private String options = "";

  /**
   * @param homes the number of each guest's node
   */
  ImpairedCluster(int nodes, int... homes) {
    this.nodes = nodes;
    for (int home : homes) {
      services.put(
          new ServiceId("vm", String.valueOf(100 + services.size())),
          ServiceConfig.of(RequestedState.STARTED, node(home)));
    }
  }

  static NodeName node(int number) {
    return new NodeName("node" + number);
  }

  /** The recommended settings, except for these options. */
  static ImpairmentSettings settings(String options) {
    return ImpairmentSettings.parse(ImpairmentSettings.RECOMMENDED + "," + options);
  }

  ImpairedCluster set(String other) {
    options = other;
    return this;
  }

  /** The first guest fails back to that node. */
  ImpairedCluster preferring(int number) {
    return with(NodeAffinityRule.of("home", List.of(GUEST), Map.of(node(number), 1), false));
  }

  ImpairedCluster with(Rule rule) {
    rules = rules.with(rule);
    return this;
  }

  ImpairedCluster fault(long fromSeconds, long untilSeconds, Fault fault) {
    troubles.add(new Plan.Trouble(fromSeconds * 1000, untilSeconds * 1000, fault));
    return this;
  }

  /** Asserts that all invariants hold, and returns the first guest's moves. */
  List<String> moves() {
    List<String> story = new ArrayList<>();
    assertThat(run(ImpairedRun.terms().told(story::add)))
        .as(() -> String.join("\n", story))
        .isEmpty();
    return story.stream()
        .filter(line -> line.contains("config of " + GUEST))
        .map(line -> line.replaceFirst(".* moves ", ""))
        .toList();
  }

  /** The violation of that invariant by a mutant; empty if there is none. */
  String violation(Invariant invariant, BrokenRules mutant) {
    return run(ImpairedRun.terms().breaking(mutant).checkingOnly(invariant)).orElse("");
  }

  private Optional<String> run(Run.Terms terms) {
    Map<ServiceId, List<String>> bridges = new TreeMap<>();
    services.keySet().forEach(guest -> bridges.put(guest, List.of(BRIDGE)));
    World.Shape shape =
        new World.Shape(nodes, services, rules, true, Set.of())
            .with(Demands.NONE.with(new Monitoring(settings(options), bridges)));
    long healedAtMs = troubles.stream().mapToLong(Plan.Trouble::untilMs).max().orElseThrow();
    return Run.of(SEED, new Plan(shape, troubles, healedAtMs), terms).violation();
  }
}
