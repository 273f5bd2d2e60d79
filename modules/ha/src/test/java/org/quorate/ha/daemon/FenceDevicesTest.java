package org.quorate.ha.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.quorate.fencing.agent.AgentResult;
import org.quorate.fencing.agent.AgentRunner;
import org.quorate.fencing.agent.FenceSwitch;
import org.quorate.fencing.ledger.AgentOutcome;
import org.quorate.fencing.ledger.DeviceCheck;
import org.quorate.fencing.ledger.Evidence;
import org.quorate.fencing.ledger.FenceAction;
import org.quorate.fencing.ledger.Proof;
import org.quorate.ha.fencing.device.FenceControl;
import org.quorate.ha.files.FenceCheckFiles;
import org.quorate.ha.files.FenceStates;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.files.LedgerFile;
import org.quorate.ha.files.OperatorOff;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.tree.Tree;

/** Three HA daemons and one PDU that accepts a single login: checks, fencing and power-on. */
class FenceDevicesTest {
  private static final ServiceId VM = ServiceId.parse("vm:100");
  private static final NodeName NODE1 = new NodeName("node1");

  /** Node N has the outlets N1 and N2. */
  private static final String PDU =
      """
      options delay=0
      device pdu fence_apc ip=10.0.0.9 password_file=pdu
      connect pdu node=node1 plug=11
      connect pdu node=node1 plug=12
      connect pdu node=node2 plug=21
      connect pdu node=node3 plug=31
      """;

  @TempDir Path directory;
  private FakeCluster cluster;
  private HaFiles files;
  private final Set<String> outletsOff = ConcurrentHashMap.newKeySet();
  private final Queue<String> asked = new ConcurrentLinkedQueue<>();
  private final AtomicInteger logins = new AtomicInteger();

  @BeforeEach
  void aGuestOnNode1() throws IOException {
    cluster = new FakeCluster(directory);
    cluster.rack = this::start;
    files = new HaFiles(new Tree(cluster.etcPve, Duration.ofSeconds(5)));
    files.tree().directories("priv");
    write("priv/pdu", "secret");
    write("corosync.conf", "totem {\n token: 100\n}\n");
    write("ha/resources.cfg", "vm: 100\n\tstate started\n");
    write("nodes/node1/qemu-server/100.conf", "memory: 96\n");
    write("ha/fence.cfg", PDU);
  }

  @AfterEach
  void end() {
    cluster.close();
    until("the PDU is idle", () -> logins.get() == 0);
    assertThat(cluster.violations).isEmpty();
  }

  private AgentRunner.Running start(
      FenceSwitch device, FenceAction action, Duration timeout, Consumer<AgentResult> end) {
    Thread.ofVirtual()
        .start(() -> {
          if (logins.incrementAndGet() > 1) {
            cluster.violations.add("a second login at the PDU: " + device.name());
          }
          LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
          AgentOutcome said = act(device.options().getOrDefault("plug", ""), action);
          logins.decrementAndGet();
          end.accept(new AgentResult(said, "", Duration.ZERO));
        });
    return () -> {};
  }

  private AgentOutcome act(String plug, FenceAction action) {
    asked.add(plug + " " + action);
    if (action == FenceAction.OFF) {
      outletsOff.add(plug);
    } else if (action == FenceAction.ON) {
      outletsOff.remove(plug);
      try {
        if (files.ledger(NODE1).proven() == null
            || !cluster.control(2).ledger().locksOf(NODE1).isEmpty()) {
          cluster.violations.add("powered on before the proof was recorded and the locks taken");
        }
      } catch (IOException unreadable) {
        cluster.violations.add(unreadable.toString());
      }
    }
    return outletsOff.contains(plug) ? AgentOutcome.OFF : AgentOutcome.ON;
  }

  private void startAll() {
    cluster.start(1);
    until("vm:100 runs on node1", () -> Integer.valueOf(1).equals(cluster.running.get(VM)));
    cluster.start(2);
    cluster.start(3);
    until("the start is confirmed", () -> files.managerStatus().services().get(VM).running());
  }

  private void startVerified() {
    startAll();
    for (int id = 1; id <= 3; id++) {
      NodeName node = FakeCluster.name(id);
      until(node + " can be fenced", () -> FenceStates.read(files).canFence(node));
    }
  }

  private void loseNode1AndRecover() {
    cluster.cutPower(1);
    until("vm:100 runs again", () -> cluster.running.containsKey(VM));
  }

  private DeviceCheck check(int index) throws IOException {
    return FenceStates.read(files).of(NODE1).get(index).check();
  }

  @Test
  @Execution(CONCURRENT)
  void twoOutletsOfOnePduAreSwitchedInTurnAndStayOff() throws IOException {
    startVerified();
    loseNode1AndRecover();
    until("the proof is recorded", () -> files.ledger(NODE1).proven() != null);
    assertThat(outletsOff).containsExactlyInAnyOrder("11", "12");
    assertThat(files.ledger(NODE1).open())
        .extracting(LedgerFile.Entry::kind)
        .doesNotContain("fence-failed");
  }

  @Test
  @Execution(CONCURRENT)
  void anOutletThatSaysOffForAMemberIsNoProofButAnOperatorsWordIs() throws Exception {
    outletsOff.add("12");
    startAll();
    until("the lie is recorded", () -> check(1).state() == DeviceCheck.State.LYING);
    cluster.cutPower(1);
    until(
        "the ledger names the outlet",
        () ->
            files.ledger(NODE1).open().stream()
                .anyMatch(e -> e.detail().contains("pdu/12: not verified")));
    assertThat(asked).noneMatch(run -> run.endsWith("OFF"));
    assertThat(cluster.running).isEmpty();

    cluster.control(3).power().confirm(NODE1, "root@pam");
    List.of(2, 3).forEach(id -> cluster.daemon(id).changed(LedgerFile.path(NODE1)));
    until("vm:100 runs again", () -> cluster.running.containsKey(VM));
    assertThat(files.ledger(NODE1).proven().proof()).isEqualTo("operator");
  }

  @Test
  @Execution(CONCURRENT)
  void anOffFromANodeThatHasJustLostItsPowerIsNoLie() throws Exception {
    FenceControl operator = cluster.control(2);
    FenceSwitch outlet = files.fence().of(NODE1).getFirst();
    operator.checker().check(NODE1, outlet);
    write("corosync.conf", "totem {\n token: 60000\n}\n");
    outletsOff.add("11");
    asked.clear();
    Thread.ofVirtual()
        .start(() -> {
          await().pollDelay(Duration.ofMillis(500)).until(() -> !asked.isEmpty());
          cluster.cutPower(1);
        });
    assertThat(operator.checker().check(NODE1, outlet).record().check().verified()).isTrue();
  }

  @Test
  @Execution(CONCURRENT)
  void anOffIsNoLieWhileTheWitnessDelaysTheNewMembership() throws Exception {
    FenceControl operator = cluster.control(2);
    FenceSwitch outlet = files.fence().of(NODE1).getFirst();
    operator.checker().check(NODE1, outlet);
    write("corosync.conf", "totem {\n token: 10\n}\nquorum {\n device {\n votes: 1\n }\n}\n");
    outletsOff.add("11");
    asked.clear();
    Thread.ofVirtual()
        .start(() -> {
          await().pollDelay(Duration.ofSeconds(3)).until(() -> !asked.isEmpty());
          cluster.cutPower(1);
        });
    assertThat(operator.checker().check(NODE1, outlet).record().check().verified()).isTrue();
  }

  @Test
  @Execution(CONCURRENT)
  void aRepeatedConfirmationCountsForDaemonsThatMissedTheFirst() throws Exception {
    write("ha/fence.cfg", "");
    write("quorate.cfg", "ha: watchdog=none\n");
    startAll();
    List.of(2, 3).forEach(cluster::killDaemon);
    cluster.cutPower(1);
    cluster.dropLocks();
    cluster.control(3).power().confirm(NODE1, "root@pam");
    List.of(2, 3).forEach(cluster::start);
    until("there is a new master", () -> !NODE1.equals(files.managerStatus().masterNode()));
    await().during(Duration.ofSeconds(2)).until(cluster.running::isEmpty);

    until(
        "vm:100 runs again",
        () -> {
          cluster.control(3).power().confirm(NODE1, "root@pam");
          List.of(2, 3).forEach(id -> cluster.daemon(id).changed(LedgerFile.path(NODE1)));
          return cluster.running.containsKey(VM);
        });
  }

  @Test
  @Execution(CONCURRENT)
  void aSwitchIsCheckedAgainAfterAnEditANewPasswordAReturnAndADay() throws Exception {
    startVerified();
    write("ha/fence.cfg", PDU.replace("plug=12", "plug=13"));
    until("the new outlet is verified", () -> check(1).verified());
    assertThat(asked).contains("13 STATUS");
    until("the old record is gone", () -> files.tree().list("ha/fence-checks").size() == 4);

    long first = check(0).checkedMs();
    write("priv/pdu", "another");
    until("the new password is tried", () -> check(0).checkedMs() > first);

    DeviceCheck yesterday =
        DeviceCheck.NEVER.after(
            DeviceCheck.Result.ON, first - DeviceCheck.INTERVAL_MS, "node2", "");
    new FenceCheckFiles(files).write(NODE1, files.fence().of(NODE1).getFirst(), yesterday);
    until("the daily check is done", () -> check(0).checkedMs() > first);

    loseNode1AndRecover();
    long lost = System.currentTimeMillis();
    outletsOff.clear();
    cluster.powerOn(1);
    until("the return is followed by a check", () -> check(0).checkedMs() > lost);
  }

  @Test
  @Execution(CONCURRENT)
  void aFencedNodeIsPoweredOnAfterItsRecoveryUnlessAnOperatorSwitchedItOff() throws Exception {
    write("ha/fence.cfg", PDU + "options power-on=1\n");
    startVerified();
    new OperatorOff(files).set(NODE1, "root@pam");
    loseNode1AndRecover();
    await().during(Duration.ofSeconds(2)).until(() -> outletsOff.size() == 2);

    new OperatorOff(files).clear(NODE1);
    until(
        "the ledger tells of it",
        () -> files.ledger(NODE1).open().getLast().kind().equals("power-on"));
    assertThat(outletsOff).isEmpty();
  }

  @Test
  @Execution(CONCURRENT)
  void powerOnWaitsForTheProofAndTheLocks() throws Exception {
    write("ha/fence.cfg", PDU + "options power-on=1\n");
    startVerified();
    loseNode1AndRecover();
    until("both outlets were switched on", () -> asked.containsAll(List.of("11 ON", "12 ON")));
  }

  @Test
  @Execution(CONCURRENT)
  void aNodeThatKeepsFailingStaysOff() throws Exception {
    long nowMs = System.currentTimeMillis();
    LedgerFile twice = poweredOnAt(nowMs - Duration.ofHours(25).toMillis(), nowMs, nowMs);
    assertThat(PowerOnRounds.keepsFailing(twice)).isFalse();

    write("ha/fence.cfg", PDU + "options power-on=1\n");
    files.write(poweredOnAt(nowMs, nowMs, nowMs));
    startVerified();
    loseNode1AndRecover();

    until(
        "the log says why",
        () -> cluster.log.stream().anyMatch(line -> line.startsWith("node1 stays off")));
    assertThat(outletsOff).hasSize(2);
  }

  private static LedgerFile poweredOnAt(long... times) {
    LedgerFile ledger = LedgerFile.empty(NODE1);
    for (long wallMs : times) {
      ledger = ledger.with(Evidence.Kind.POWER_ON, wallMs, "node2", "pdu").closed(List.of());
    }
    return ledger;
  }

  @Test
  @Execution(CONCURRENT)
  void onlyANodeThatWasPoweredOffIsPoweredOn() {
    for (Proof proof : Proof.values()) {
      LedgerFile ledger =
          LedgerFile.empty(NODE1).proven(proof, System.currentTimeMillis(), "node2", Set.of());
      assertThat(PowerOnRounds.isFencedBy(FakeCluster.name(2), ledger))
          .isEqualTo(proof == Proof.FENCE_AGENT);
    }
  }

  @Test
  @Execution(CONCURRENT)
  void aNodeWithOneLinkWaitsBeforeItIsFenced() throws IOException {
    write("ha/fence.cfg", "");
    write(
        "corosync.conf",
        """
        nodelist {
          node {
            name: node1
            ring0_addr: 10.0.0.1
          }
          node {
            name: node2
            ring0_addr: 10.0.0.2
            ring3_addr: 10.0.3.2
          }
        }
        """);
    assertThat(FenceStates.read(files).delayMs(NODE1)).isEqualTo(4_000);
    assertThat(FenceStates.read(files).delayMs(FakeCluster.name(2))).isZero();
  }

  @Test
  @Execution(CONCURRENT)
  void aNodeThatReturnsWithinTheDelayKeepsItsPower() throws IOException {
    write("ha/fence.cfg", PDU + "options node=node1 delay=100\n");
    startVerified();
    cluster.cutPower(1);
    await().during(Duration.ofSeconds(2)).until(outletsOff::isEmpty);
    cluster.powerOn(1);
    until("vm:100 runs on node1", () -> Integer.valueOf(1).equals(cluster.running.get(VM)));
    assertThat(outletsOff).isEmpty();
  }

  private void write(String path, String text) throws IOException {
    Path fresh = Files.writeString(directory.resolve("fresh"), text);
    Files.move(fresh, cluster.etcPve.resolve(path), java.nio.file.StandardCopyOption.ATOMIC_MOVE);
  }

  private static void until(String what, Callable<Boolean> condition) {
    await(what)
        .atMost(Duration.ofSeconds(60))
        .pollInterval(Duration.ofMillis(50))
        .ignoreExceptions()
        .until(condition);
  }
}
