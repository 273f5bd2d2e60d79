package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.quorate.lab.cluster.NodeShell;
import org.quorate.lab.demo.HeartbeatGuest;
import org.quorate.lab.heartbeat.BootBeats;
import org.quorate.lab.heartbeat.DiskRecord;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPlan;
import org.quorate.lab.process.Command;
import org.quorate.lab.process.Waiting;
import org.quorate.lab.supervisor.SupervisorClient;
import org.quorate.testing.Seeds;
import org.quorate.testing.Suite;

/**
 * A guest is live-migrated while processes are killed and links are cut. It continues on the source
 * or the target with the same boot, no foreign write on its disk, one QEMU, and one copy of its
 * local disk.
 */
@Tag(Suite.MIGRATION)
@SuppressWarnings("SystemOut") // the lab's progress belongs into the test's output
class LiveMigrationTest {
  private static final Duration LIMIT = Duration.ofSeconds(90);

  @RegisterExtension
  static final TestLab LAB = new TestLab("live-state", 3, LIMIT).freshAfterFailure();

  private static final LabPlan PLAN = LAB.plan;
  private static final LabNode NODE1 = PLAN.node("node1");
  private static final LabNode NODE2 = PLAN.node("node2");
  private static final LabNode NODE3 = PLAN.node("node3");
  private static final int ROUNDS = 10;

  /** In each of five phases, alternately on the source and the target. */
  private static final int DEATHS_PER_PHASE = Seeds.repetitions(2, 8);

  /** Each node's local storages. */
  private static final List<String> OWN = List.of("own", "other");

  /** Longer than Corosync takes to report the loss of quorum. */
  private static final Duration CUT = Duration.ofSeconds(8);

  /** The bandwidth limit in KiB/s that makes the stream last some seconds in tests with faults. */
  private static final String SLOW = "4000";

  private static final String TASK_LOG = "/var/log/pve/tasks/*/*qmigrate*";

  private static final NodeShell SHELL = LAB.shell;
  private static final HeartbeatGuest GUEST = LAB.guest();
  private static final LabFaults FAULTS = new LabFaults(LAB);

  /** The guest's boot id when the scenario began. */
  private String boot = "";

  /** Scenarios find the guest on node1 or node2, without HA and without a local disk. */
  @BeforeEach
  void theGuestRuns() throws IOException {
    if (GUEST.host().isEmpty()) {
      for (String id : OWN) {
        run(NODE1, "pvesm", "add", "dir", id, "--path", "/var/" + id, "--content", "images");
      }
      GUEST.create(NODE1);
      run(NODE1, "qm", "start", "100");
    }
    boot = GUEST.firstBeat(NODE1);
  }

  private static String run(LabNode node, String... argv) {
    return SHELL.command(node, argv).within(LIMIT).check();
  }

  private static void waitFor(String what, BooleanSupplier seen) {
    new Waiting(what, LAB.paths.logs(NODE1).toString(), LIMIT).until(seen);
  }

  @AfterEach
  void theGuestNeverStoppedAndHasOneCopyOfItsDisk() throws IOException {
    assertTheSameGuestRunsOnce();
    if (config().contains("virtio1:")) {
      waitFor("one copy of its local disk", () -> copies() == 1);
      run(host(), "qm", "set", "100", "--delete", "virtio1");
      run(host(), "qm", "disk", "unlink", "100", "--idlist", "unused0", "--force", "1");
    }
  }

  /** The guest has the same boot id, is the only writer of its disk, and keeps writing. */
  private void assertTheSameGuestRunsOnce() {
    DiskRecord before = LAB.record(GUEST);
    assertThat(before.boot()).as("the boot id").isEqualTo(boot);
    assertThat(before.violations()).as("foreign writes").isZero();
    waitFor(
        "the guest's next records",
        () -> counter().filter(now -> now > before.counter()).isPresent());
    assertThat(qemus()).as("QEMUs of the guest").hasSize(1);
    waitFor("its unlocked configuration", () -> !config().contains("lock:"));
  }

  private static void addLocalDisk() {
    run(host(), "qm", "set", "100", "--virtio1", "own:0.004");
  }

  /** Counts the guest's volumes on local storages. */
  private static long copies() {
    return PLAN.nodes().stream()
        .flatMap(node -> OWN.stream().map(own -> run(node, "pvesm", "list", own, "--vmid", "100")))
        .flatMap(String::lines)
        .filter(line -> line.contains("vm-100-"))
        .count();
  }

  private static Optional<Long> counter() {
    try {
      return DiskRecord.read(GUEST.disk()).map(DiskRecord::counter);
    } catch (IOException notNow) {
      return Optional.empty();
    }
  }

  private static List<LabNode> qemus() {
    return PLAN.nodes().stream()
        .filter(node -> SHELL.command(node, "test", "-e", "/run/qemu-server/100.pid").run().ok())
        .toList();
  }

  private static String config() {
    return SHELL
        .command(NODE3, "sh", "-c", "cat /etc/pve/nodes/*/qemu-server/100.conf")
        .run()
        .out();
  }

  private static LabNode host() {
    return GUEST.host().orElseThrow();
  }

  private static LabNode other(LabNode node) {
    return node.equals(NODE1) ? NODE2 : NODE1;
  }

  private Optional<BootBeats> beats() {
    return new SupervisorClient(LAB.paths)
        .heartbeats().beats().stream().filter(beats -> beats.boot().equals(boot)).findFirst();
  }

  /** Waits for a datagram that the guest sends from now on. */
  private void awaitDatagram() {
    long before = beats().map(BootBeats::count).orElse(0L);
    waitFor("the guest's datagram", () -> beats().filter(now -> now.count() > before).isPresent());
  }

  @Test
  void tenMigrationsEachResumeTheGuestAtOnceWithItsNetwork() {
    assertThat(SHELL.command(host(), "qm", "migrate", "100", other(host()).name()).run().ok())
        .as("a running guest without --online")
        .isFalse();
    for (int round = 0; round < ROUNDS; round++) {
      LabNode from = host();
      LabNode to = other(from);
      String log = run(from, "qm", "migrate", "100", to.name(), "--online");
      // The guest is paused only for the last pages and the rename: QEMU is given the downtime
      // limit, and the target resumes the guest at the first request.
      assertThat(log)
          .contains("(TLS)", "migration downtime limit: 100 ms")
          .containsSubsequence(
              "migration status: completed",
              "moved the VM configuration to node '" + to.name() + "'",
              "migration finished successfully")
          .doesNotContain("has not resumed the VM yet", "unreachable");
      assertThat(host()).isEqualTo(to);
      assertThat(run(to, "qm", "status", "100", "--verbose")).contains("qmpstatus: running");
      awaitDatagram();
      log.lines().filter(line -> line.contains("- downtime")).forEach(System.out::println);
    }
  }

  @Test
  void aDiskThatOnlyItsNodeHasGoesAlongToAnotherStorage() {
    LabNode from = host();
    addLocalDisk();
    LabNode to = other(from);
    assertThat(SHELL.command(from, "qm", "migrate", "100", to.name(), "--online").run().ok())
        .as("a disk that would stay behind")
        .isFalse();
    run(
        from,
        "qm",
        "migrate",
        "100",
        to.name(),
        "--online",
        "--with-local-disks",
        "--targetstorage",
        "own:other");
    assertThat(host()).isEqualTo(to);
    assertThat(config()).contains("virtio1: other:100/vm-100-disk-0.raw");
  }

  private static String migrate(LabNode to) {
    return "qm migrate 100 " + to.name() + " --online --with-local-disks";
  }

  /** Begins a migration with a local disk and a slow stream, and waits until memory is sent. */
  private static CompletableFuture<Command.Finished> begun(LabNode from, LabNode to) {
    addLocalDisk();
    run(from, "sh", "-c", "rm -f " + TASK_LOG);
    CompletableFuture<Command.Finished> migration =
        CompletableFuture.supplyAsync(
            SHELL.command(from, "sh", "-c", migrate(to) + " --bwlimit " + SLOW).within(LIMIT)::run,
            Thread::startVirtualThread);
    waitFor("the stream", () -> taskLog(from).contains("migration active") || migration.isDone());
    assertStreaming(from);
    return migration;
  }

  private static String taskLog(LabNode from) {
    return SHELL.command(from, "sh", "-c", "cat " + TASK_LOG).run().out();
  }

  /** Called after a fault, this proves that the fault hit the stream. */
  private static void assertStreaming(LabNode from) {
    assertThat(taskLog(from))
        .contains("migration active")
        .doesNotContain("migration status:", "TASK ");
  }

  private static void waitForOneQemu() {
    for (LabNode node : List.of(NODE1, NODE2)) {
      waitFor(
          "the API of " + node.name() + ", without an outgoing migration",
          () ->
              SHELL
                  .command(
                      node,
                      "sh",
                      "-c",
                      "test ! -e /run/quorate/operations/migration-outgoing.100.json && qm list")
                  .run()
                  .ok());
    }
    waitFor("one QEMU", () -> qemus().size() == 1);
    waitFor("an unlocked configuration", () -> !config().contains("lock:"));
  }

  @Test
  void aCancelledMigrationLeavesTheGuestWhereItWas() {
    LabNode from = host();
    CompletableFuture<Command.Finished> migration = begun(from, other(from));
    String upid = run(from, "sh", "-c", "basename " + TASK_LOG).strip();
    run(from, "pvesh", "delete", "/nodes/" + from.name() + "/tasks/" + upid);
    assertThat(migration.join().ok()).isFalse();
    assertThat(taskLog(from)).contains("interrupted").doesNotContain("migration status:");
    waitForOneQemu();
    assertThat(host()).isEqualTo(from);
  }

  @Test
  @Tag(Suite.SMOKE)
  void theDeathOfTheSourcesDaemonInTheMiddleEndsTheMigration() {
    LabNode from = host();
    CompletableFuture<Command.Finished> migration = begun(from, other(from));
    FAULTS.kill(from, "quorate-api");
    assertThat(taskLog(from)).doesNotContain("migration status:");
    assertThat(migration.join().ok()).isFalse();
    waitForOneQemu();
    assertThat(host()).isEqualTo(from);
  }

  @Test
  void theDeathOfTheTargetsDaemonInTheMiddleDoesNotHinderIt() {
    LabNode from = host();
    LabNode to = other(from);
    CompletableFuture<Command.Finished> migration = begun(from, to);
    FAULTS.kill(to, "quorate-api");
    assertStreaming(from);
    assertThat(migration.join().out()).contains("migration finished successfully");
    waitForOneQemu();
    assertThat(host()).isEqualTo(to);
  }

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"MIRRORING", "SWITCHING"})
  void daemonsThatDieInEachPhaseLeaveOneGuestAndTheSameBoot(TaskPhase phase) {
    addLocalDisk();
    Random delays = new Random(Seeds.ofRun() + phase.ordinal());
    for (int round = 0; round < DEATHS_PER_PHASE; round++) {
      boolean source = round % 2 == 0;
      try {
        HeldTask.aim(phase, delays.nextInt(phase.usualMs), ms -> killDaemon(source, phase, ms));
      } catch (Exception | AssertionError failure) {
        throw new AssertionError(
            "round %d of %s failed; %s".formatted(round, phase, Seeds.replay(getClass())), failure);
      }
    }
  }

  /** Migrates the guest and kills one daemon in the phase; false when the phase was missed. */
  private boolean killDaemon(boolean source, TaskPhase phase, int delayMs) throws Exception {
    LabNode from = host();
    LabNode to = other(from);
    long copies = copies();
    Optional<HeldTask> task = HeldTask.start(LAB, from, migrate(to), phase, delayMs);
    if (task.isPresent()) {
      FAULTS.kill(source ? from : to, "quorate-api");
      if (!source) {
        task.get().resume();
      }
      System.out.printf(
          "%s +%d ms %s: %s%n",
          phase, delayMs, source ? "source" : "target", task.get().lastLine());
    }
    waitForOneQemu();
    waitFor("a guest that runs", () -> GUEST.host().isPresent());
    assertTheSameGuestRunsOnce();
    // A restarted daemon frees the source's disk in its next cleanup, and refuses a migration back
    // until then.
    waitFor("no leftover copy of the local disk", () -> copies() <= copies);
    return task.isPresent();
  }

  @Test
  void aNetworkThatIsCutInTheMiddleLeavesTheGuestOnOneSide() {
    LabNode from = host();
    CompletableFuture<Command.Finished> migration = begun(from, other(from));
    FAULTS.cutOff(
        from,
        CUT,
        () -> assertStreaming(from),
        () -> assertThat(host()).as("without a network it can only be here").isEqualTo(from));
    boolean moved = migration.join().ok(); // a stream may outlive the cut
    waitForOneQemu();
    assertThat(host()).isEqualTo(moved ? other(from) : from);
  }

  @Test
  void theHaManagerEmptiesANodeAndFillsItAgainWithoutStoppingTheGuest() {
    LabNode home = host();
    GUEST.makeHighlyAvailable(home);
    waitFor("the guest under HA", () -> haStatus().contains("(" + home.name() + ", started)"));
    run(NODE3, "ha-manager", "crm-command", "node-maintenance", "enable", home.name());
    waitFor("the guest elsewhere", () -> GUEST.host().filter(now -> !now.equals(home)).isPresent());
    waitForOneQemu();
    run(NODE3, "ha-manager", "crm-command", "node-maintenance", "disable", home.name());
    waitFor("the guest's return", () -> GUEST.host().filter(home::equals).isPresent());
    waitForOneQemu();
    waitFor("the guest under HA", () -> haStatus().contains("(" + home.name() + ", started)"));
    run(NODE3, "ha-manager", "remove", "vm:100");
    waitFor("the guest without HA", () -> !haStatus().contains("vm:100"));
  }

  private static String haStatus() {
    return run(NODE3, "ha-manager", "status");
  }
}
