package org.quorate.ha.forecast;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.quorate.ha.crm.PlacementReading;
import org.quorate.ha.impairment.Facility;
import org.quorate.ha.impairment.Impairment;
import org.quorate.ha.impairment.ImpairmentReport;
import org.quorate.ha.impairment.ImpairmentSettings;
import org.quorate.ha.impairment.Impairments;
import org.quorate.ha.placement.ReplicaAgeRule;
import org.quorate.ha.placement.ReplicaPlacement;
import org.quorate.ha.placement.ReplicatedGuest;
import org.quorate.ha.rules.GroupsFile;
import org.quorate.ha.rules.RulesFile;
import org.quorate.ha.scheduling.Demand;
import org.quorate.ha.scheduling.NodeLoad;
import org.quorate.ha.scheduling.SchedulerSettings;
import org.quorate.ha.situation.Cluster;
import org.quorate.ha.situation.Situation;
import org.quorate.ha.status.ExitCode;
import org.quorate.ha.status.Importance;
import org.quorate.ha.status.JobResult;
import org.quorate.ha.status.LrmMode;
import org.quorate.ha.status.LrmState;
import org.quorate.ha.status.LrmStatus;
import org.quorate.ha.status.NodeState;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.ha.status.ServiceState;
import org.quorate.ha.status.Values;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.tree.replication.GuestReplicas;
import org.quorate.tree.replication.LocalDisks;
import org.quorate.tree.replication.ReplicaState;

class BystandersTest {
  private static final int NODES = 6;
  private static final int GUESTS = 90;
  private static final int SEEDS = 45;
  private static final int MIXED_SEEDS = 24;

  @Test
  void omittingThemChangesNoForecast() {
    int reduced = 0;
    for (int seed = 0; seed < SEEDS; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      Situation situation = withLoads(cluster(random, random.nextInt(30, 50)).now(), random);
      ForecastTimings pace =
          List.of(ForecastTimings.WATCHING, ForecastTimings.ROUNDS, ForecastTimings.AT_ONCE)
              .get(seed % 3);
      SortedSet<NodeName> lost = Cluster.nodes(1 + random.nextInt(NODES));
      reduced += new Bystanders(situation).areMajority(lost) ? 1 : 0;

      assertThat(new Forecasts(situation, pace).losing(lost))
          .as("seed %d", seed)
          .isEqualTo(new FailureSimulation(situation, pace).losing(lost));
    }
    assertThat(reduced).isGreaterThan(SEEDS / 2);
  }

  @Test
  void norWithPrioritiesReplicasImpairmentsAndLrmStatuses() {
    List<Forecast> reduced = new ArrayList<>();
    for (int seed = 0; seed < MIXED_SEEDS; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      Situation situation = withLrms(withLoads(cluster(random, 36).now(), random), random);
      situation = seed % 4 == 0 ? situation : withPriorities(situation, random);
      situation = seed % 2 == 0 ? withReplicas(situation, random) : situation;
      situation =
          seed % 5 == 0
              ? with(
                  situation,
                  situation.placement().with(lostUplink(situation, Impairment.Stage.CONFIRMED)))
              : situation;
      ForecastTimings pace = seed % 3 == 0 ? ForecastTimings.AT_ONCE : ForecastTimings.WATCHING;
      SortedSet<NodeName> lost = Cluster.nodes(1 + random.nextInt(NODES));
      FailureSimulation without = new Bystanders(situation).simulation(lost, pace);
      if (lost.containsAll(without.busyNodes())) {
        reduced.add(without.losing(lost));
        assertThat(reduced.getLast())
            .as("seed %d", seed)
            .isEqualTo(new FailureSimulation(situation, pace).losing(lost));
      }
    }
    assertThat(reduced.size()).isGreaterThan(MIXED_SEEDS / 2);
    assertThat(reduced).flatMap(Forecast::stranded).anyMatch(Forecast.Stranded::displaced);
    assertThat(reduced).flatMap(Forecast::restarts).anyMatch(one -> one.replica().isPresent());
  }

  @Test
  void norWhenAnUplinkFails() {
    SplittableRandom random = new SplittableRandom(1);
    Situation situation = withLoads(Cluster.of(NODES, 35).guests(GUESTS, NODES, 2).now(), random);
    Impairments faults = lostUplink(situation, Impairment.Stage.SUSPECTED);
    var count = situation.count(situation.online());
    var forecast =
        new Forecasts(situation, ForecastTimings.WATCHING).losing(Cluster.nodes(), count, faults);
    assertThat(new Bystanders(situation).areMajority(faults.nodes())).isTrue();
    assertThat(forecast.arrivals()).isNotEmpty();
    assertThat(forecast)
        .isEqualTo(
            new FailureSimulation(situation, ForecastTimings.WATCHING)
                .losing(Cluster.nodes(), count, faults));
  }

  @Test
  void theyAreOmittedUnlessLoadBalancingWouldChooseAmongThem() {
    for (boolean balanced : List.of(true, false)) {
      Cluster cluster =
          Cluster.of(NODES, 200)
              .guests(60, balanced ? NODES : NODES - 2, 2)
              .guest(190, 2, balanced ? 2 : 40)
              .withoutFenceDevices();
      Situation situation =
          withLoads(
              cluster.now(),
              new SplittableRandom(1),
              Map.of("ha", "static", "ha-auto-rebalance", "1"));
      SortedSet<NodeName> lost = Cluster.nodes(1);
      Bystanders bystanders = new Bystanders(situation);
      FailureSimulation reduced = bystanders.simulation(lost, ForecastTimings.WATCHING);
      Forecast complete = new FailureSimulation(situation, ForecastTimings.WATCHING).losing(lost);

      assertThat(bystanders.areMajority(lost)).isTrue();
      assertThat(reduced.losing(lost).equals(complete)).isEqualTo(balanced);
      assertThat(reduced.mayHaveRebalanced()).isEqualTo(!balanced);
      assertThat(new Forecasts(situation, ForecastTimings.WATCHING).losing(lost))
          .isEqualTo(complete);
    }
  }

  @Test
  void prioritiesLeaveThemTheMajority() {
    Situation plain = Cluster.of(NODES, 36).guests(GUESTS, NODES, 2).now();
    assertThat(
            new Bystanders(withPriorities(plain, new SplittableRandom(1)))
                .areMajority(Cluster.nodes(1)))
        .isTrue();
  }

  private static Situation with(Situation plain, PlacementReading placement) {
    return plain.with(plain.status(), plain.services(), placement);
  }

  private static Situation withPriorities(Situation plain, SplittableRandom random) {
    Map<ServiceId, ServiceConfig> services = new TreeMap<>(plain.services());
    boolean expendables = random.nextInt(3) > 0;
    services.replaceAll((_, config) ->
        random.nextInt(expendables ? 5 : 40) > 0
            ? config
            : config.with(new Importance(random.nextInt(3), expendables && random.nextBoolean())));
    return plain.with(plain.status(), services, plain.placement());
  }

  private static Situation withReplicas(Situation plain, SplittableRandom random) {
    Map<ServiceId, ReplicatedGuest> guests = new HashMap<>();
    LocalDisks disks = LocalDisks.of("scsi0: tank:vm-100-disk-0,size=1G\n", _ -> false);
    plain
        .services()
        .forEach((sid, config) -> {
          SortedMap<NodeName, ReplicaState> replicas = new TreeMap<>();
          for (int age = 1; age <= 3; age++) {
            NodeName node = Cluster.node(1 + random.nextInt(NODES));
            replicas.put(node, new ReplicaState(node, 1000 - 60L * age, 9 - age, List.of(), false));
          }
          replicas.remove(config.home());
          if (random.nextInt(3) == 0) {
            guests.put(
                sid,
                new ReplicatedGuest(
                    sid,
                    new GuestReplicas(config.home(), disks, replicas),
                    ReplicaAgeRule.of(OptionalInt.of(random.nextInt(5))),
                    Map.of(),
                    Map.of()));
          }
        });
    return with(
        plain,
        plain
            .placement()
            .with(new ReplicaPlacement(guests, 1000, plain.placement().replicas().memory())));
  }

  /** On node5. */
  private static Impairments lostUplink(Situation situation, Impairment.Stage stage) {
    Facility uplink = Facility.uplink("vmbr0");
    Map<NodeName, ImpairmentReport> reports = new HashMap<>();
    situation
        .online()
        .forEach(node -> reports.put(node, ImpairmentReport.of(List.of(), Set.of(uplink))));
    reports.put(
        Cluster.node(5),
        ImpairmentReport.of(List.of(new Impairment(uplink, stage, 5, "")), Set.of()));
    return new Impairments(
        ImpairmentSettings.parse("uplink=migrate"),
        reports,
        Set.of(),
        Values.mapped(situation.services(), _ -> Set.of(uplink)),
        Map.of());
  }

  /** Some have failed starts, a lease, another mode, or a foreign manager. */
  private static Situation withLrms(Situation plain, SplittableRandom random) {
    Map<NodeName, LrmStatus> lrms = new HashMap<>();
    for (NodeName node : plain.members().keySet()) {
      Map<String, JobResult> results = new HashMap<>();
      for (var service : plain.status().servicesOn(node)) {
        int code = random.nextInt(60) == 0 ? ExitCode.ERROR : ExitCode.SUCCESS;
        results.put(
            service.getValue().uid(), new JobResult(service.getKey(), ServiceState.STARTED, code));
      }
      int kind = random.nextInt(40);
      LrmStatus status =
          new LrmStatus(
              LrmState.ACTIVE,
              kind == 0 ? LrmMode.RESTART : LrmMode.ACTIVE,
              0,
              results,
              kind == 1 ? Map.of() : LrmStatus.RECHECKING);
      lrms.put(node, kind > 20 ? status.byQuorate().promising(OptionalLong.of(20_000)) : status);
    }
    return new Situation(
        plain.members(),
        plain.quorum(),
        plain.status(),
        lrms,
        plain.services(),
        plain.placement(),
        plain.guests(),
        plain.storages(),
        plain.order(),
        plain.probes(),
        plain.maxWorkers());
  }

  private static Cluster cluster(SplittableRandom random, int gibEach) {
    Cluster cluster = Cluster.of(NODES, gibEach);
    for (int id = 100; id < 100 + GUESTS; id++) {
      cluster.guest(
          id,
          1 + random.nextInt(NODES),
          random.nextInt(1, 4),
          random.nextInt(20) == 0 ? "local" : "shared");
    }
    int stopped = random.nextInt(4) == 0 ? 5 : 1;
    for (int id = 100; id < 100 + stopped; id++) {
      cluster.guest(id, 2, 1).requested(id, RequestedState.STOPPED);
    }
    if (random.nextInt(4) == 0) {
      cluster.state(3, random.nextBoolean() ? NodeState.MAINTENANCE : NodeState.UNKNOWN);
    }
    if (random.nextBoolean()) {
      cluster.withoutFenceDevices();
    }
    return cluster
        .plain(900, 4, 3, "shared")
        .order("start-order: late\n\tresources vm:160,vm:161\n\tafter vm:162\n\tready delay:5\n");
  }

  private static Situation withLoads(Situation plain, SplittableRandom random) {
    return withLoads(
        plain, random, Map.of("ha", List.of("basic", "static", "dynamic").get(random.nextInt(3))));
  }

  private static Situation withLoads(
      Situation plain, SplittableRandom random, Map<String, String> crs) {
    SortedMap<NodeName, NodeLoad> nodes = new TreeMap<>();
    plain
        .members()
        .forEach((node, member) ->
            nodes.put(
                node,
                new NodeLoad(
                    random.nextInt(8),
                    32,
                    random.nextLong(1L << 34),
                    Objects.requireNonNull(member.memoryBytes()))));
    Map<ServiceId, Demand> sizes = new HashMap<>();
    double cpus = random.nextInt(4) == 0 ? 0.7 : 1;
    plain
        .guests()
        .forEach((sid, guest) -> sizes.put(sid, new Demand(cpus, guest.size().memoryBytes())));
    PlacementReading.Loads loads = PlacementReading.Loads.of(nodes, sizes, sizes, new TreeMap<>());
    RulesFile rules =
        RulesFile.parse(
            "resource-affinity: apart\n\tresources vm:170,vm:171\n\taffinity negative\n",
            "resource-affinity: near\n\tresources vm:180,vm:181,vm:182\n\taffinity positive\n");
    SchedulerSettings settings = SchedulerSettings.of(crs);
    return plain.with(
        plain.status(),
        plain.services(),
        new PlacementReading(rules, GroupsFile.empty(), "", settings, loads, Map.of())
            .with(plain.placement().starts())
            .with(ReplicaPlacement.NONE.with(loads.memory())));
  }
}
