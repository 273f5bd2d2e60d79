package org.quorate.api.bulk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirDeletionStrategy;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.api.ApiException;
import org.quorate.api.MethodTable;
import org.quorate.api.Request;
import org.quorate.api.TasksAtOnce;
import org.quorate.api.Verb;
import org.quorate.api.wiring.GuestModulesWiring;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.StartOptions;
import org.quorate.guest.bulk.action.BootStart;
import org.quorate.guest.bulk.action.BulkActions;
import org.quorate.guest.disk.ReassignmentRecord;
import org.quorate.guest.moving.Migration;
import org.quorate.guest.recovery.VmOperationKinds;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.ha.manage.commands.HaGoal;
import org.quorate.ha.manage.commands.HaRequests;
import org.quorate.ha.status.RequestedState;
import org.quorate.host.system.HaAbsence;
import org.quorate.migration.StreamOptions;
import org.quorate.migration.container.ContainerEvacuation;
import org.quorate.migration.nodes.ClusterPeers;
import org.quorate.migration.nodes.StreamAddress;
import org.quorate.migration.nodes.TargetNode;
import org.quorate.migration.run.VmEvacuation;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.ServiceId;
import org.quorate.model.Upid;
import org.quorate.model.UserId;
import org.quorate.model.VmId;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.Recovery;
import org.quorate.operations.schedule.Scheduler;
import org.quorate.operations.tasks.TaskBody;
import org.quorate.operations.tasks.TaskList;
import org.quorate.operations.tasks.TaskScope;
import org.quorate.storage.node.Storages;
import org.quorate.tree.Quorum;
import org.quorate.vm.qemu.RunningHardware;

/**
 * A node starts its guests after boot and shuts them down before its own shutdown. Uses real QEMU
 * processes.
 */
class BulkMethodsTest {
  private static final NodeName NODE = new NodeName("node1");
  private static final Duration LIMIT = Duration.ofSeconds(60);

  /** A node cleans up after a guest that exited, even while the test's files are being removed. */
  @TempDir(deletionStrategy = TempDirDeletionStrategy.IgnoreFailures.class)
  Path dir;

  private final List<String> log = new CopyOnWriteArrayList<>();
  private final List<String> asked = new CopyOnWriteArrayList<>();
  private final Set<ServiceId> managed = new HashSet<>();
  private volatile Quorum.State quorum = Quorum.State.PRESENT;
  private GuestSettings settings;
  private GuestModulesWiring guests;
  private BulkActions all;
  private MethodTable table;

  @BeforeEach
  void aNode() throws IOException {
    Assumptions.assumeTrue(
        Files.isExecutable(Path.of("/usr/bin/qemu-system-x86_64")), "qemu-system-x86 is missing");
    Files.createDirectories(dir.resolve("pve/nodes/node1"));
    settings = GuestSettings.of(NODE, dir.resolve("pve"), dir.resolve("run"));
    guests =
        GuestModulesWiring.unguarded(
            settings,
            new Storages(dir.resolve("pve/storage.cfg"), NODE),
            new Others(),
            () ->
                new Quorum.View(
                    quorum, Message.verbatim(quorum == Quorum.State.PRESENT ? "" : "no quorum")));
    all = actions(() -> false, () -> "max_workers: 2\n");
    table =
        new MethodTable(
            List.of(
                new BulkMethods(
                    all,
                    guests.vms.runtime.store,
                    guests.vms.driver,
                    guests.migration.migrationPreconditions,
                    _ -> {
                      throw ApiException.failed(Message.verbatim("it is unreachable"));
                    })));
  }

  private BulkActions actions(BooleanSupplier haAbsent, Supplier<String> datacenter) {
    return new BulkActions(
        List.of(guests.vms.driver, guests.containers.driver),
        Map.of(
            GuestType.VM,
            new VmEvacuation(
                guests.vms.runtime.store,
                guests.vms.driver,
                guests.migration.migrationPreconditions,
                guests.migration.liveMigration,
                guests.migration.offlineMigration,
                datacenter),
            GuestType.CONTAINER,
            new ContainerEvacuation(guests.migration.containerMigration, datacenter)),
        guests.vms.runtime.ownership,
        new HaBulkControl(new Ha(), haAbsent),
        datacenter,
        2);
  }

  @AfterEach
  void nothingIsLeftRunning() throws Exception {
    for (VmId vmid : guests.vms.driver.runningHere()) {
      guests.vms.driver.stop(vmid, true, Progress.SILENT);
    }
  }

  /** HA accepts requests for the guests in {@link #managed}. */
  private final class Ha implements HaRequests {
    @Override
    public boolean managed(ServiceId sid) {
      return managed.contains(sid);
    }

    @Override
    public boolean steered(ServiceId sid) {
      return managed(sid);
    }

    @Override
    public Optional<Message> obstacle(ServiceId sid) {
      return Optional.empty();
    }

    @Override
    public void request(ServiceId sid, RequestedState state) {
      asked.add(sid + " " + state);
    }

    @Override
    public void stop(ServiceId sid, int timeoutSeconds) {
      asked.add(sid + " stop " + timeoutSeconds);
    }

    @Override
    public void await(ServiceId sid, HaGoal goal, Progress log) {
      // No HA manager runs here.
    }

    @Override
    public List<String> forget(ServiceId sid) {
      throw new UnsupportedOperationException();
    }

    @Override
    public List<ServiceId> move(ServiceId sid, NodeName target) {
      asked.add(sid + " to " + target);
      return List.of();
    }
  }

  /** The objections of the other nodes to a guest, by node name. */
  private final Map<NodeName, List<String>> others = new HashMap<>();

  private final class Others implements ClusterPeers {
    @Override
    public boolean quorate() {
      return true;
    }

    @Override
    public Set<NodeName> online() {
      return others.keySet();
    }

    @Override
    public Optional<String> address(NodeName node) {
      return Optional.of("127.0.0.1");
    }

    @Override
    public TargetNode target(NodeName node) {
      return new TargetNode() {
        @Override
        public List<Message> obstacles(VmId vmid, boolean running) {
          return others.getOrDefault(node, List.of()).stream().map(Message::verbatim).toList();
        }

        @Override
        public StreamAddress prepare(Migration m, RunningHardware hardware, StreamOptions options) {
          throw new UnsupportedOperationException();
        }

        @Override
        public void tell(Migration migration) {}

        @Override
        public Resumption resume(Migration migration) {
          return Resumption.NOTHING;
        }

        @Override
        public boolean drop(Migration migration) {
          return true;
        }
      };
    }
  }

  private void create(int vmid, String... options) throws Exception {
    Map<String, String> all = new HashMap<>(Map.of("memory", "16"));
    for (int i = 0; i < options.length; i += 2) {
      all.put(options[i], options[i + 1]);
    }
    guests.vms.configuration.guestCreation.create(new VmId(vmid), all, Progress.SILENT);
  }

  private Upid run(String type, String id, UserId user, TaskBody body) {
    try {
      body.run(new TasksAtOnce.Lines(log));
      log.add(type + " ended");
    } catch (Exception failed) {
      log.add("TASK ERROR: " + failed.getMessage());
    }
    return new Upid(NODE, 1, 1, 1, type, id, user.toString());
  }

  private void call(String method, Map<String, String> parameters) {
    assertThat(table.answer(Verb.POST, "/nodes/node1/" + method, parameters, this::run))
        .asString()
        .contains(":" + method + ":");
  }

  private final List<String> clusterLog = new CopyOnWriteArrayList<>();

  private volatile Optional<Boolean> emptied = Optional.of(false);

  private void boot() throws IOException {
    boot(BootStart.HOLD);
  }

  private void boot(Duration hold) throws IOException {
    Path run = dir.resolve("run/quorate");
    BootStart start =
        new BootStart(
            all,
            guests.shared.bootQueue,
            run,
            settings.locks(),
            dir.resolve("pve/nodes/node1/config"),
            clusterLog::add,
            hold);
    start.skipIf(() -> emptied);
    start.schedule(new Scheduler(InstantSource.system()), this::run);
  }

  private static String failureFor(int vmid) {
    return "TASK ERROR: the action failed for guest " + vmid + ": see the warnings";
  }

  private List<Integer> running() throws IOException {
    return guests.vms.driver.runningHere().stream().map(VmId::value).toList();
  }

  @Test
  void aNodeIsEmptiedToWhoeverCanTakeEachGuest() throws Exception {
    for (String node : List.of("node2", "node3", "node4")) {
      Files.createDirectories(dir.resolve("pve/nodes/" + node + "/qemu-server"));
      others.put(new NodeName(node), List.of());
    }
    others.put(new NodeName("node4"), List.of("bridge 'vmbr1' does not exist on this node"));
    create(100);
    create(101);
    create(102);
    create(103, "lock", "backup");
    managed.add(new ServiceId("vm", "102"));
    call("migrateall", Map.of("max-workers", "1"));
    assertThat(guests.vms.runtime.store.everywhere().values())
        .extracting(NodeName::value)
        .containsExactly("node2", "node3", "node1", "node1");
    assertThat(asked).containsExactly("vm:102 to node2");
    assertThat(log)
        .anyMatch(
            line -> line.startsWith("WARN: VM 103 was not migrated: VM 103 is locked (backup)"))
        .contains("2 VMs remain on this node")
        .endsWith(failureFor(103));
    call("migrateall", Map.of("vms", "102,103", "target", "node4"));
    assertThat(asked).contains("vm:102 to node4");
  }

  @Test
  void containersLeaveThroughTheirOwnDriverOrThroughHa() throws Exception {
    others.put(new NodeName("node2"), List.of());
    Path lxc = Files.createDirectories(dir.resolve("pve/nodes/node1/lxc"));
    Files.writeString(lxc.resolve("200.conf"), "rootfs: /srv/root\n");
    Files.writeString(lxc.resolve("201.conf"), "rootfs: /srv/root,shared=1\n");
    managed.add(ServiceId.parse("ct:201"));

    call("migrateall", Map.of("target", "node2"));

    assertThat(asked).containsExactly("ct:201 to node2");
    assertThat(log)
        .anyMatch(
            line -> line.matches("WARN: CT 200 was not migrated: .* is a path of this host.*"))
        .contains("2 guests remain on this node");
  }

  @Test
  void anOfflineTargetIsRefused() throws Exception {
    create(100);
    assertThatThrownBy(() -> call("migrateall", Map.of("target", "node2")))
        .hasMessage("node 'node2' is not online: see 'pvecm status'");
    others.put(new NodeName("node2"), List.of());
    create(101, "lock", "backup");
    call("migrateall", Map.of("target", "node2"));
    assertThat(log).contains("1 VM remains on this node");
  }

  @Test
  void afterABootThoseWithOnbootStartOnceInOrderAndOnlyWithQuorum() throws Exception {
    create(100, "onboot", "1");
    create(101, "onboot", "1", "startup", "order=1");
    create(102);
    create(103, "onboot", "1", "template", "1");
    create(104, "onboot", "1");
    managed.add(ServiceId.parse("vm:104"));
    forgetLocks();
    quorum = Quorum.State.MISSING;
    boot();
    await().atMost(LIMIT).until(() -> log.contains("waiting: no quorum"));
    assertThat(running()).isEmpty();
    quorum = Quorum.State.PRESENT;
    await().atMost(LIMIT).until(() -> log.contains("startall ended"));
    assertThat(running()).containsExactly(100, 101);
    assertThat(log)
        .containsSubsequence("VM 101: started", "VM 100: starting", "VM 100: started")
        .noneMatch(line -> line.contains("WARN"));

    guests.vms.driver.stop(new VmId(100), false, Progress.SILENT);
    boot(); // the daemon only, not the host
    assertThat(running()).containsExactly(101);
    assertThat(dir.resolve("run/quorate/guests-at-boot")).hasContent("done");
  }

  /**
   * Guests with onboot and a disk on 'nas', which is not mounted yet; the lower id starts later.
   */
  private void onLateStorage(int... vmids) throws Exception {
    Files.createDirectories(dir.resolve("nas"));
    Files.writeString(
        dir.resolve("pve/storage.cfg"),
        "dir: nas\n\tpath " + dir.resolve("nas") + "\n\tcontent images\n\tshared 1\n");
    for (int vmid : vmids) {
      create(vmid, "onboot", "1", "virtio0", "nas:0.001", "startup", "order=" + (200 - vmid));
    }
    Files.move(dir.resolve("nas"), dir.resolve("away"));
  }

  private void storageComesUp() throws IOException {
    Files.move(dir.resolve("away"), dir.resolve("nas"));
    await().atMost(LIMIT).until(() -> log.contains("startall ended"));
  }

  @Test
  void guestsWaitForALateStorageAndStartInTheirOrder() throws Exception {
    onLateStorage(100, 101);
    create(102, "onboot", "1");
    forgetLocks();
    boot();
    String held = "VM 102: waiting to start: VM 100 precedes it in the start order";
    await().atMost(LIMIT).until(() -> log.contains(held));
    assertThat(running()).isEmpty();
    assertThat(guests.shared.bootQueue.reason(new VmId(100)).orElseThrow().text())
        .startsWith("waiting to start: storage 'nas' is not available");
    storageComesUp();
    assertThat(log)
        .containsSubsequence(
            "VM 101: started",
            "VM 100: starting",
            "VM 100: started",
            "VM 102: starting",
            "VM 102: started")
        .noneMatch(line -> line.contains("WARN"));
    assertThat(clusterLog).hasSize(2).allMatch(line -> line.contains("storage 'nas'"));
  }

  @Test
  void guestsWaitForTheRecoveryOfOperationsThatAPowerFailureInterrupted() throws Exception {
    VmId locked = new VmId(100);
    create(100, "onboot", "1", "lock", "backup");
    create(101, "onboot", "1");
    Journal journal = guests.shared.journal;
    Operation reassignment =
        new ReassignmentRecord(
                new VmId(101),
                "scsi1",
                new VmId(102),
                "scsi1",
                "nas:101/vm-101-disk-1.raw",
                List.of())
            .toOperation();
    journal.write(reassignment);
    journal.write(VmOperationKinds.BACKUP.of("100"));
    create(103, "onboot", "1", "lock", "clone");
    journal.register(VmOperationKinds.BACKUP, (_, _) -> Recovery.Outcome.RETRY);
    journal.completeDetection();
    forgetLocks();
    boot();
    await().atMost(LIMIT).until(() -> clusterLog.size() == 2 || log.contains("startall ended"));
    assertThat(running()).isEmpty();
    assertThat(guests.shared.bootQueue.reason(locked).orElseThrow().text())
        .contains("locked (backup)");

    guests.vms.runtime.store.write(
        locked, guests.vms.runtime.store.require(locked).without("lock"));
    journal.remove(reassignment.kind(), reassignment.subject());

    await().atMost(LIMIT).until(() -> log.contains(failureFor(103)));
    assertThat(running()).containsExactly(100, 101);
    assertThat(log).anyMatch(line -> line.contains("VM 103 is locked (clone)"));
  }

  @Test
  void aHookScriptThatProvidesTheStorageIsRunOnce() throws Exception {
    onLateStorage(100);
    Path script = Files.createDirectories(dir.resolve("own/snippets")).resolve("hook");
    Files.writeString(
        script, "#!/bin/sh\n[ $2 != pre-start ] || mv %s/away %s/nas\n".formatted(dir, dir));
    assertThat(script.toFile().setExecutable(true)).isTrue();
    Files.writeString(
        dir.resolve("pve/storage.cfg"),
        "\ndir: own\n\tpath " + dir.resolve("own") + "\n\tcontent snippets\n",
        StandardOpenOption.APPEND);
    guests.vms.configuration.guestChange.set(
        new VmId(100),
        ConfigChange.set(Map.of("hookscript", "own:snippets/hook")),
        Progress.SILENT);
    forgetLocks();
    boot();
    await().atMost(LIMIT).until(() -> log.contains("startall ended"));
    assertThat(running()).containsExactly(100);
  }

  @Test
  void aWaitingGuestDoesNotHoldTheOthersBackForGood() throws Exception {
    onLateStorage(100);
    create(101, "onboot", "1");
    forgetLocks();
    boot(Duration.ZERO);
    await().atMost(LIMIT).until(() -> log.contains("VM 101: started"));
    storageComesUp();
    assertThat(running()).containsExactly(100, 101);
  }

  @Test
  void whatSomebodyDidToAWaitingGuestStands() throws Exception {
    onLateStorage(100, 101, 102, 103, 104, 105);
    Files.createDirectories(dir.resolve("pve/nodes/node2/qemu-server"));
    forgetLocks();
    boot();
    await().atMost(LIMIT).until(() -> clusterLog.size() == 6);
    guests.vms.driver.stop(new VmId(100), false, Progress.SILENT);
    guests.vms.driver.shutdown(new VmId(101), Duration.ZERO, false, false, Progress.SILENT);
    others.put(new NodeName("node2"), List.of());
    guests.migration.offlineMigration.handOver(
        new VmId(102), new NodeName("node2"), false, Progress.SILENT);
    Files.move(
        dir.resolve("pve/nodes/node2/qemu-server/102.conf"),
        dir.resolve("pve/nodes/node1/qemu-server/102.conf"));
    guests.vms.configuration.guestChange.set(
        new VmId(103), ConfigChange.set(Map.of("onboot", "0")), Progress.SILENT);
    await().atMost(LIMIT).until(() -> guests.shared.bootQueue.reason(new VmId(103)).isEmpty());
    assertThatThrownBy(
            () -> guests.vms.driver.start(new VmId(104), StartOptions.DEFAULT, Progress.SILENT))
        .hasMessageContaining("nas");
    storageComesUp();
    assertThat(running()).containsExactly(104, 105);
  }

  @Test
  void aRestartedDaemonGoesOnWithTheQueue() throws Exception {
    onLateStorage(100);
    create(101, "onboot", "1");
    Files.createDirectories(dir.resolve("run/quorate"));
    Files.writeString(dir.resolve("run/quorate/guests-at-boot"), "queued");
    guests.shared.bootQueue.put(new VmId(100), Message.verbatim("waiting for quorum"));
    assertThat(guests.shared.bootQueue.markReported(new VmId(100))).isTrue();
    boot();
    await().atMost(LIMIT).until(() -> log.toString().contains("VM 100: waiting to start"));
    storageComesUp();
    assertThat(running()).containsExactly(100);
    assertThat(clusterLog).isEmpty();
  }

  /** Simulates a fresh boot: no operation has locked a guest yet. */
  private void forgetLocks() throws IOException {
    for (VmId vmid : guests.vms.driver.local()) {
      Files.deleteIfExists(settings.locks().resolve(vmid + ".lock"));
    }
  }

  @Test
  void aDaemonThatTakesOverFromOneWithoutMarksStartsNothing() throws Exception {
    create(100, "onboot", "1");
    boot();
    assertThat(dir.resolve("run/quorate/guests-at-boot")).hasContent("done");
    assertThat(log).isEmpty();
  }

  @Test
  void theHostsEndShutsDownInReverseAndEndsByForceOnlyWhatIsLate() throws Exception {
    create(100, "startup", "order=1,down=1");
    create(101, "startup", "down=1");
    create(102, "startup", "order=1,down=0");
    create(103);
    call("startall", Map.of("force", "1"));
    assertThat(running()).containsExactly(100, 101, 102, 103);
    managed.add(ServiceId.parse("vm:103"));
    quorum = Quorum.State.MISSING; // stopping stays possible
    log.clear();

    call("stopall", Map.of());
    assertThat(running()).containsExactly(103);
    assertThat(log)
        .contains("skipping VM 103: the HA shutdown policy applies to it")
        .containsSubsequence(
            "VM 101: ACPI shutdown requested, timeout 1 s",
            "WARN: VM 101 did not shut down within 1 s: stopped by force",
            "VM 102: ACPI shutdown requested, timeout 0 s")
        .contains("VM 100: ACPI shutdown requested, timeout 1 s", "stopall ended");
  }

  @Test
  void aHostWithoutItsHaDaemonShutsDownHaGuestsTooAndReportsAForcedStop() throws Exception {
    create(100, "startup", "down=0");
    call("startall", Map.of("force", "1"));
    managed.add(ServiceId.parse("vm:100"));
    HaAbsence absence =
        new HaAbsence(argv -> argv.contains("is-active") ? "failed\n" : "stopping\n");
    table =
        new MethodTable(
            List.of(
                new BulkMethods(
                    actions(absence, () -> ""),
                    guests.vms.runtime.store,
                    guests.vms.driver,
                    guests.migration.migrationPreconditions,
                    _ -> {
                      throw ApiException.failed(Message.verbatim("it is unreachable"));
                    })));

    call("stopall", Map.of());
    assertThat(running()).isEmpty();
    assertThat(asked).isEmpty();
    assertThat(log).contains("WARN: VM 100 did not shut down within 0 s: stopped by force");
  }

  @Test
  void namedGuestsOfHaAreAskedOfHa() throws Exception {
    create(100);
    create(101);
    managed.add(ServiceId.parse("vm:100"));
    call("startall", Map.of("vms", "100,101,999", "force", "1"));
    assertThat(asked).containsExactly("vm:100 STARTED");
    assertThat(running()).containsExactly(101);
    assertThat(log).contains("WARN: VM 999 is not on this node").endsWith(failureFor(999));
    call("suspendall", Map.of("vms", "100,101", "to-disk", "0"));
    assertThat(log).contains("VM 100 is not running on this node", "VM 101: paused");
    Files.writeString(
        dir.resolve("pve/storage.cfg"),
        "dir: local\n\tpath " + dir.resolve("local") + "\n\tcontent images\n");
    call("suspendall", Map.of("statestorage", "local"));
    assertThat(running()).isEmpty();
    assertThat(guests.vms.driver.isHibernated(new VmId(101))).isTrue();
  }

  @Test
  void badInputAndAMissingQuorumAreRefusedBeforeATaskBegins() throws Exception {
    create(100, "onboot", "1");
    assertThatThrownBy(() -> call("stopall", Map.of("vms", "100,web")))
        .isInstanceOf(ApiException.class);
    assertThatThrownBy(() -> call("stopall", Map.of("vms", " "))).isInstanceOf(ApiException.class);
    quorum = Quorum.State.MISSING;
    assertThatThrownBy(() -> call("startall", Map.of()))
        .hasMessageContaining("cannot start guests: no quorum");
    assertThat(log).isEmpty();
  }

  /** Runs an action while a task has locked VM 100, and releases that after the given step. */
  private void whileLocked(String action, Map<String, String> parameters, TaskBody step)
      throws Exception {
    TaskList tasks =
        TaskList.open(NODE, dir.resolve("tasks"), InstantSource.system(), () -> {}, TaskScope.NONE);
    Upid holder =
        tasks.start(
            "qmsnapshot",
            "100",
            UserId.ROOT,
            _ -> {
              try (var _ = guests.shared.locks.take(new VmId(100), LIMIT)) {
                new CountDownLatch(1).await();
              }
            });
    await().atMost(LIMIT).until(() -> guests.vms.driver.lockedBy(new VmId(100)).isPresent());
    Thread bulk = Thread.ofPlatform().start(() -> call(action, parameters));
    try {
      await()
          .atMost(LIMIT)
          .until(() ->
              log.contains(
                  "VM 100 is locked: waiting up to %d min for %s"
                      .formatted(action.equals("stopall") ? 3 : 180, holder.phrase())));
      step.run(Progress.SILENT);
    } finally {
      tasks.stop(holder);
      bulk.join();
    }
  }

  @Test
  void aLockedGuestIsWaitedForWithoutOccupyingAWorker() throws Exception {
    others.put(new NodeName("node2"), List.of());
    create(100);
    create(101);
    whileLocked(
        "migrateall",
        Map.of("target", "node2", "max-workers", "1"),
        _ -> await().atMost(LIMIT).until(() -> all.local().equals(Set.of(new VmId(100)))));
    assertThat(all.local()).isEmpty();
    assertThat(log).noneMatch(line -> line.contains("WARN"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"startall", "stopall", "suspendall", "migrateall"})
  void aGuestThatMovesMeanwhileIsFollowed(String action) throws Exception {
    others.put(new NodeName("node3"), List.of());
    create(100, "onboot", "1");
    List<Request> sent = new CopyOnWriteArrayList<>();
    table =
        new MethodTable(
            List.of(
                new BulkMethods(
                    all,
                    guests.vms.runtime.store,
                    guests.vms.driver,
                    guests.migration.migrationPreconditions,
                    request -> {
                      sent.add(request);
                      throw ApiException.denied(Message.verbatim("/vms/100"));
                    })));
    Map<String, String> parameters =
        action.equals("migrateall")
            ? Map.of("vms", "100", "target", "node3")
            : Map.of("vms", "100");
    whileLocked(
        action,
        parameters,
        _ -> guests.vms.runtime.store.handOver(new VmId(100), new NodeName("node2")));
    assertThat(sent).extracting(Request::path).containsExactly("/nodes/node2/" + action);
    assertThat(sent.getFirst().parameters()).isEqualTo(parameters);
    assertThat(log)
        .contains("WARN: node 'node2': Permission check failed (/vms/100)")
        .endsWith(failureFor(100));
  }

  @Test
  void aBootWaitsWhileItIsUnknownWhetherAnUpdateHasEmptiedTheNode() throws Exception {
    create(100, "onboot", "1");
    forgetLocks();
    emptied = Optional.empty();
    boot();
    await().atMost(LIMIT).until(() -> log.toString().contains("waiting: cannot read whether"));
    emptied = Optional.of(true);
    await().atMost(LIMIT).until(() -> log.contains("startall ended"));
    assertThat(running()).isEmpty();
  }
}
