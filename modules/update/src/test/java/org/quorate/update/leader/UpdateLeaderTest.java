package org.quorate.update.leader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.ceph.CephNode;
import org.quorate.cluster.status.ReportedGuest;
import org.quorate.clusterfs.client.status.PublishedStatus;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.files.ImpairmentJson;
import org.quorate.ha.impairment.Facility;
import org.quorate.ha.impairment.Impairment;
import org.quorate.ha.impairment.ImpairmentKind;
import org.quorate.ha.impairment.ImpairmentReport;
import org.quorate.ha.manage.live.Evacuation;
import org.quorate.health.CheckOutcome;
import org.quorate.health.Finding;
import org.quorate.health.run.HealthMonitor;
import org.quorate.health.run.NamedCheck;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.UserId;
import org.quorate.model.json.JsonData;
import org.quorate.notifications.queue.NotificationQueue;
import org.quorate.update.FakeCluster;
import org.quorate.update.NodeOrder;
import org.quorate.update.NodeProgress;
import org.quorate.update.NodeProgress.Step;
import org.quorate.update.UpdateOptions;
import org.quorate.update.UpdateRun;

/** What the leader asks of the nodes when the cluster is disturbed, or an answer is unknown. */
class UpdateLeaderTest implements NodeCalls {
  private static final String VM = "qemu/100/migrate";
  private static final String CT = "lxc/200/migrate";
  private static final String TASK = "tasks/UPID/status";
  private static final String CT_LEAVES = "node1 lxc/200/migrate {restart=1, target=node2}";
  private static final String VM_SHUTS_DOWN = "node1 qemu/100/status/shutdown {timeout=180}";
  private static final Map<String, Object> NODE2 =
      Map.of("node2", Map.of("reasons", List.of("the reason of node2")));

  @TempDir Path directory;
  private FakeCluster cluster;

  /** The answers to GET requests, by path; any other request fails. */
  private final Map<String, Object> answers = new HashMap<>();

  private final Set<String> silent = new HashSet<>();
  private final List<String> posted = new ArrayList<>();
  private final List<NamedCheck> checks = new ArrayList<>();

  private long monotonicMs;
  private boolean noout;
  private boolean cephRefuses;

  /** Happens while the leader waits for an answer. */
  private Runnable meanwhile = () -> {};

  @BeforeEach
  void bothGuestsCanMigrate() throws IOException {
    cluster = new FakeCluster(directory);
    answers.put("version", Map.of());
    answers.put("quorate/upgrade", List.of());
    answers.put(TASK, Map.of("status", "running"));
    answers.put(VM, Map.of("allowed_nodes", List.of("node3")));
    answers.put(CT, Map.of("allowed-nodes", List.of("node2")));
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Override
  public Object get(String node, String path, Map<String, String> parameters) throws IOException {
    meanwhile.run();
    if (silent.contains(node) || !answers.containsKey(path)) {
      throw new IOException(node + " does not respond");
    }
    return answers.get(path);
  }

  @Override
  public Object post(String node, String path, Map<String, String> parameters) {
    posted.add(node + " " + path + " " + new TreeMap<>(parameters));
    return "UPID";
  }

  /** Without HA resources, nothing is sent to the HA manager. */
  private UpdateContext context(String self) throws InterruptedException {
    HealthMonitor health = new HealthMonitor(checks, cluster, () -> 0);
    while (health.current().checks().stream()
        .anyMatch(entry -> entry.outcome().text().contains("still running"))) {
      Thread.onSpinWait(); // the checks run in threads; their results then never expire
    }
    NodeName node = new NodeName(self);
    return new UpdateContext(
        node,
        cluster.facts,
        health,
        this,
        null,
        new Evacuation(cluster.facts.ha(), cluster, (_, _, _) -> List.of()),
        new CephNode(node, cluster.tree.root(), directory, null, this::ceph));
  }

  private String ceph(List<String> argv) throws IOException {
    if (!argv.contains("noout")) {
      return argv.contains("dump") ? "{\"flags\":\"%s\"}".formatted(noout ? "noout" : "") : "[]";
    }
    if (cephRefuses) {
      throw new IOException("Ceph refuses");
    }
    noout = argv.contains("set");
    return "";
  }

  private UpdateLeader leader(String self) throws InterruptedException {
    NotificationQueue notifications =
        new NotificationQueue(
            new NodeName(self),
            cluster.tree,
            cluster.file.lock(),
            directory.resolve("notifications"),
            null,
            null,
            cluster.facts.clock());
    return new UpdateLeader(context(self), cluster.file, notifications, _ -> {}, () -> monotonicMs);
  }

  /** The leader after its first round of emptying node1. */
  private UpdateLeader evacuate() throws Exception {
    cluster.store("node3", Step.EVACUATE);
    UpdateLeader leader = leader("node3");
    leader.run();
    return leader;
  }

  private NodeProgress progress() throws IOException {
    return cluster.run().nodes().getFirst();
  }

  private void assertWaitsFor(String reason) throws IOException {
    assertThat(posted).isEmpty();
    assertThat(cluster.run().state()).isEqualTo(UpdateRun.State.RUNNING);
    assertThat(progress().waitingFor().text()).contains(reason);
  }

  private void check(String name, CheckOutcome outcome) {
    checks.add(new NamedCheck(name, Duration.ofMinutes(1), () -> outcome));
  }

  @Test
  void aGuestThatNoNodeAcceptsIsRecordedAndShutDownOnce() throws Exception {
    answers.put(VM, Map.of("allowed_nodes", List.of(), "not_allowed_nodes", NODE2));
    evacuate().run();
    assertThat(posted).containsExactly(VM_SHUTS_DOWN, CT_LEAVES);
    assertThat(progress().stopped()).containsExactly(100);
    assertThat(progress().step()).isEqualTo(Step.EVACUATE);
  }

  @Test
  void anUnknownNodeIsNoTargetAndDoesNotHoldUpAGuestThatHasOne() throws Exception {
    cluster.freeMemory("node3", 2 * FakeCluster.GIB);
    answers.put(VM, Map.of("allowed_nodes", List.of("node3"), "unknown_nodes", NODE2));
    evacuate();
    assertThat(posted)
        .containsExactly("node1 qemu/100/migrate {online=1, target=node3}", CT_LEAVES);
  }

  /** Of the other nodes, only node2 may have room for VM 100: node3 refuses it, or is unusable. */
  private List<String> allowedNodes(String node3) throws IOException {
    if (node3.equals("full")) {
      cluster.freeMemory("node3", FakeCluster.GIB / 2);
    } else if (node3.equals("maintenance")) {
      cluster.write(HaFiles.MANAGER_STATUS, "{\"node_request\":{\"node3\":{\"maintenance\":1}}}");
    }
    return node3.equals("refusing") ? List.of() : List.of("node3");
  }

  @ParameterizedTest
  @ValueSource(strings = {"refusing", "full", "maintenance"})
  void anUnknownVerdictGetsNoGuestShutDown(String node3) throws Exception {
    answers.put(VM, Map.of("allowed_nodes", allowedNodes(node3), "unknown_nodes", NODE2));
    UpdateLeader leader = evacuate();
    assertWaitsFor("cannot tell where VM 100 can migrate: the reason of node2");
    assertMigratesOnceNode2Accepts(leader);
  }

  @ParameterizedTest
  @ValueSource(strings = {"refusing", "full", "maintenance"})
  void aNodeThatDoesNotRespondGetsNoGuestShutDown(String node3) throws Exception {
    answers.put(VM, Map.of("allowed_nodes", allowedNodes(node3), "not_allowed_nodes", NODE2));
    silent.add("node2");
    UpdateLeader leader = evacuate();
    assertWaitsFor("node2 does not respond");
    silent.clear();
    assertMigratesOnceNode2Accepts(leader);
  }

  private void assertMigratesOnceNode2Accepts(UpdateLeader leader) throws IOException {
    answers.put(VM, Map.of("allowed_nodes", List.of("node2")));
    leader.run();
    assertThat(posted)
        .containsExactly("node1 qemu/100/migrate {online=1, target=node2}", CT_LEAVES);
  }

  @Test
  void aFailedQuestionGetsNoGuestShutDown() throws Exception {
    answers.remove(VM);
    evacuate();
    assertWaitsFor("the state of the cluster is unknown: node1 does not respond");
  }

  @Test
  void aGuestThatBeginsToMigrateDuringTheQuestionIsNotShutDown() throws Exception {
    answers.put(VM, Map.of("allowed_nodes", List.of(), "not_allowed_nodes", NODE2));
    meanwhile =
        () ->
            cluster.publish(
                "node1",
                PublishedStatus.GUESTS,
                "{\"100\":{\"status\":\"running\",\"qmpstatus\":\"finish-migrate\"}}");
    assertThat(new Destinations(context("node3")).of("node1")).containsOnlyKeys(200);
  }

  @Test
  void aMigrationWithAnUnknownResultIsNeitherDoneNorRepeated() throws Exception {
    UpdateLeader leader = evacuate();
    posted.clear();
    answers.remove(TASK);
    monotonicMs += 120_000;
    leader.run();
    assertWaitsFor("VM 100 and CT 200 to leave");
  }

  @Test
  void aStepOfTheClockNeitherShortensNorExtendsAWait() throws Exception {
    UpdateLeader leader = evacuate();
    cluster.now = cluster.now.plus(Duration.ofDays(1));
    leader.run();
    assertThat(cluster.run().state()).isEqualTo(UpdateRun.State.RUNNING);
    cluster.now = cluster.now.minus(Duration.ofDays(2));
    monotonicMs += Duration.ofDays(1).toMillis();
    leader.run();
    assertThat(cluster.run().reason().text()).contains("timed out");
  }

  @Test
  void aFailedMigrationFailsTheRunBeforeTheInstallation() throws Exception {
    UpdateLeader leader = evacuate();
    posted.clear();
    answers.put(TASK, Map.of("status", "stopped", "exitstatus", "migration aborted"));
    leader.run();
    assertThat(cluster.run().state()).isEqualTo(UpdateRun.State.FAILED);
    assertThat(cluster.run().reason().text()).contains("VM 100", "migration aborted");
    assertThat(JsonData.of(UpdateStatus.data(cluster.run(), cluster.now, true)))
        .asString()
        .contains("code=update.guest.not-moved");
    assertThat(JsonData.of(UpdateStatus.data(cluster.run(), cluster.now, false)))
        .asString()
        .contains("summary=rolling update failed,")
        .doesNotContain("VM 100", "migration aborted");
    assertThat(progress().step()).isEqualTo(Step.EVACUATE);
    assertThat(posted).isEmpty();
  }

  @Test
  void anotherLeaderStartsTheGuestThatAnAbortedRunHasShutDown() throws Exception {
    answers.put(VM, Map.of("allowed_nodes", List.of(), "not_allowed_nodes", NODE2));
    evacuate();
    posted.clear();
    cluster.publish("node1", PublishedStatus.GUESTS, "{\"200\":{\"status\":\"running\"}}");
    cluster.file.edit(run -> run.orElseThrow().aborted(cluster.now.toEpochMilli()).ledBy("node2"));
    UpdateLeader next = leader("node2");
    next.run();
    next.run();
    next.run();
    assertThat(posted).containsExactly("node1 qemu/100/status/start {}");
  }

  @Test
  void anAbortDuringARoundIsKeptAndTheRoundHasNoEffect() throws Exception {
    meanwhile = () -> cluster.file.edit(run -> run.orElseThrow().aborted(0));
    evacuate();
    assertThat(cluster.run().state()).isEqualTo(UpdateRun.State.ABORTING);
    assertThat(posted).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void nooutIsSetBeforeTheInstallationAndAfterwardsIsAsItWas(boolean before) throws Exception {
    cluster.write("priv/ceph.client.admin.keyring", "");
    cluster.publish("node1", PublishedStatus.GUESTS, "{}");
    Files.delete(cluster.tree.root().resolve("nodes/node1/qemu-server/100.conf"));
    Files.delete(cluster.tree.root().resolve("nodes/node1/lxc/200.conf"));
    noout = before;
    cephRefuses = true;
    UpdateLeader leader = evacuate();
    if (!before) {
      leader.run();
      assertWaitsFor("noout");
      cephRefuses = false;
      leader.run();
      leader.run();
    }
    assertThat(progress().step()).isEqualTo(Step.INSTALL);
    assertThat(noout).isTrue();

    cephRefuses = false;
    leader.run(); // the wait begins
    monotonicMs += Duration.ofHours(1).toMillis();
    List.of("node1", "node2", "node3").forEach(node -> cluster.report(node, "1.0"));
    leader.run();
    assertThat(cluster.run().state()).isEqualTo(UpdateRun.State.FAILED);
    assertThat(noout).isEqualTo(before);
  }

  @Test
  void onlyTheFirstQuorateNodeTakesOverAndOnlyFromALostLeader() throws Exception {
    UpdateRun run = cluster.store("node2", Step.EVACUATE);
    leader("node1").run();
    cluster.offline.add("node2");
    leader("node3").run();
    cluster.quorate = false;
    leader("node1").run();
    assertThat(cluster.run()).isEqualTo(run);

    cluster.quorate = true;
    leader("node1").run();
    assertThat(cluster.run()).isEqualTo(run.ledBy("node1"));
    assertThat(posted).isEmpty();
  }

  @Test
  void aNodeThatTheQuorumNeedsIsNotEmptied() throws Exception {
    cluster.offline.add("node2");
    evacuate();
    assertWaitsFor("the other nodes have no quorum without node node1");
  }

  @Test
  void aBackupOnAnyNodeHoldsTheRunUp() throws Exception {
    cluster.publish("node2", PublishedStatus.TASKS, "[{\"type\":\"vzdump\"}]");
    evacuate();
    assertWaitsFor("a backup is running on node node2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"quorum", "nodes", "qdevice", "links", "storages", "space", "ceph", "ha"})
  void aHealthCheckWithoutAResultHoldsTheRunUp(String name) throws Exception {
    check(name, CheckOutcome.unknown(Message.verbatim("timed out")));
    evacuate();
    assertWaitsFor("health checks without a result: " + name);
  }

  @Test
  void anUnreadableHaStatusDoesNotCountAsMaintenanceMode() throws Exception {
    cluster.write(HaFiles.MANAGER_STATUS, "{\"node_request\":");
    evacuate();
    assertWaitsFor("HA's maintenance mode");
  }

  @Test
  void theLastAnswerOfAnOfflineNodeDoesNotCount() throws Exception {
    cluster.store("node3", Step.INSTALL);
    cluster.agent("node1", NodeOrder.INSTALL);
    cluster.offline.add("node1");
    leader("node3").run();
    assertThat(progress().step()).isEqualTo(Step.INSTALL);

    cluster.offline.clear();
    cluster.report("node1", "2.0");
    leader("node3").run();
    assertThat(progress().step()).isEqualTo(Step.RECHECK);
  }

  @Test
  void noGuestReturnsToANodeThatRunsTheOldVersionOrLacksAStorage() throws Exception {
    cluster.store("node3", Step.VERIFY);
    cluster.report("node1", "2.0");
    leader("node3").run();
    assertWaitsFor("quorate-api to restart with the installed version");

    cluster.report("node1", "1.0");
    check(
        "storages",
        CheckOutcome.of(
            Message.EMPTY,
            List.of(Finding.warning("storages/nas", Message.verbatim("No nas"), Message.EMPTY))));
    leader("node3").run();
    assertWaitsFor("No nas");

    checks.clear();
    leader("node3").run();
    assertThat(progress().step()).isEqualTo(Step.RETURN);
  }

  private void start(UpdateOptions options) throws Exception {
    new UpdateControl(context("node3"), cluster.file, _ -> {})
        .start(options, List.of("node1"), Optional.empty(), UserId.ROOT);
  }

  @Test
  void noRunStartsWithAnUnmovableGuestOrWithoutTheQuorumCheck() throws Exception {
    answers.put(VM, Map.of("allowed_nodes", List.of(), "not_allowed_nodes", NODE2));
    UpdateOptions keepGuests =
        new UpdateOptions(true, "", UpdateOptions.Reboot.ALWAYS, false, Set.of(), 10);
    assertThatThrownBy(() -> start(keepGuests))
        .isInstanceOf(Refused.class)
        .hasMessageContaining("VM 100 cannot migrate from node node1: the reason of node2");
    assertThatThrownBy(() -> start(FakeCluster.options(Set.of("quorum"))))
        .isInstanceOf(Refused.class);
    assertThat(cluster.file.read()).isEmpty();

    start(FakeCluster.options(Set.of("links")));
    assertThat(cluster.run().state()).isEqualTo(UpdateRun.State.RUNNING);
  }

  @Test
  void anUnknownVerdictIsAnObstacleInThePlan() throws Exception {
    answers.put(VM, Map.of("allowed_nodes", List.of(), "unknown_nodes", NODE2));
    UpdatePlan plan =
        new UpdateControl(context("node3"), cluster.file, _ -> {})
            .plan(FakeCluster.options(Set.of()), List.of("node1"));
    assertThat(plan.obstacles().toString()).contains("cannot tell where VM 100 can migrate");
  }

  @Test
  void aRunThatBeginsDuringThePlanIsNotOverwritten() throws Exception {
    meanwhile = () -> cluster.store("node2", Step.EVACUATE);
    assertThatThrownBy(() -> start(FakeCluster.options(Set.of())))
        .hasMessageContaining("is in progress");
    assertThat(cluster.run().leader()).isEqualTo("node2");
  }

  @Test
  void anImpairedNodeIsNoTargetAlthoughItHasTheMostFreeMemory() throws Exception {
    cluster.write("quorate.cfg", "impairments: hardware=avoid\n");
    cluster.write("nodes/node1/lxc/200.conf", "memory: 512\nnet0: name=eth0,bridge=vmbr0\n");
    cluster.freeMemory("node3", 4 * FakeCluster.GIB);
    answers.put(VM, Map.of("allowed_nodes", List.of("node2", "node3")));
    answers.put(CT, Map.of("allowed-nodes", List.of("node2", "node3")));
    impair("node2", new Facility(ImpairmentKind.HARDWARE, "sda"));
    impair("node3", Facility.uplink("vmbr0"));
    evacuate();
    assertThat(posted)
        .containsExactly("node1 qemu/100/migrate {online=1, target=node3}", CT_LEAVES);
  }

  private void impair(String node, Facility facility) {
    Impairment fault = new Impairment(facility, Impairment.Stage.CONFIRMED, 100, "");
    cluster.publish(
        node,
        ImpairmentJson.KEY,
        ImpairmentJson.text(ImpairmentReport.of(List.of(fault), Set.of())));
  }

  @Test
  void aPausedVmCanLeaveButNotAFrozenContainer() {
    assertThat(Stream.of("qemu", "lxc"))
        .map(type ->
            Destinations.isBusy(
                JsonData.read(
                    Map.of("type", type, "status", "running", "qmpstatus", "paused"),
                    ReportedGuest.class)))
        .containsExactly(false, true);
  }
}
