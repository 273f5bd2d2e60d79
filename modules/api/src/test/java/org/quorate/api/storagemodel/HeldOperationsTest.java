package org.quorate.api.storagemodel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirDeletionStrategy;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.api.MethodTable;
import org.quorate.api.TasksAtOnce;
import org.quorate.api.replication.ReplicaHostClient;
import org.quorate.api.replication.ReplicaHostMethods;
import org.quorate.api.wiring.GuestModulesWiring;
import org.quorate.backup.BackupOptions;
import org.quorate.backup.vm.Restores;
import org.quorate.blocks.qmp.QmpClient;
import org.quorate.containment.hold.HoldRecords;
import org.quorate.containment.writes.VmProcesses;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.Guards;
import org.quorate.guest.StartOptions;
import org.quorate.guest.clone.GuestClones;
import org.quorate.guest.disk.DiskOperations.Move;
import org.quorate.guest.firewall.GuestConnections;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.ha.hold.vm.VmHold;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.migration.nodes.ClusterPeers;
import org.quorate.migration.nodes.TargetNode;
import org.quorate.migration.replication.nodes.ReplicaHost;
import org.quorate.model.GuestType;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.ServiceId;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.operations.schedule.Scheduler;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.node.Storages;
import org.quorate.testing.Suite;
import org.quorate.tree.Quorum;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.driver.RuntimeWiring;
import org.quorate.vm.files.VmConfigStore;

/** quorate-ha holds a real VM in the middle of an operation, and then resumes or discards it. */
@Tag(Suite.GUESTS)
@Timeout(120)
class HeldOperationsTest implements ClusterPeers {
  private static final VmId VM = new VmId(100);
  private static final VmId COPY = new VmId(101);
  private static final ServiceId SID = GuestType.VM.service(VM);
  private static final NodeName HERE = new NodeName("node1");
  private static final NodeName PEER = new NodeName("node2");
  private static final StorageId STORE = new StorageId("store");
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final Duration BEYOND_QMP_TIMEOUTS = Duration.ofSeconds(11);
  private static final long BYTES_PER_SECOND = 8 << 20;

  /** A pause waits for the requests in flight, so the copy must outlast the pause's timeout. */
  private static final long REPLICATION_RATE = 3 << 20;

  private static final String DATA = " -P 7 0 32M";

  @TempDir(deletionStrategy = TempDirDeletionStrategy.IgnoreFailures.class)
  Path dir;

  private final CompletableFuture<Boolean> held = new CompletableFuture<>();
  private RuntimeWiring runtime;
  private GuestModulesWiring guests;
  private GuestModulesWiring peer;
  private HoldRecords records;
  private VmHold hold;
  private ServerSocketChannel agent;
  private volatile boolean frozen;

  /** Part of the log line or written configuration after which the VM is held. */
  private volatile Optional<String> trigger = Optional.empty();

  @BeforeEach
  void aRunningVm() throws Exception {
    for (String node : TestCluster.NODES) {
      Files.createDirectories(dir.resolve("pve/nodes/" + node + "/qemu-server"));
    }
    NodeCertificates.install(dir.resolve("pve"));
    GuestModulesWiring wiring = wiring(HERE, "storage.cfg");
    runtime = wiring.vms.runtime;
    guests = wiring;
    peer = wiring(PEER, "peer.cfg");
    records = runtime.processes.holds().records();
    hold = new VmHold(runtime.settings.run(), records);
    guests.vms.configuration.guestCreation.create(
        VM,
        Map.of("memory", "16", "agent", "1", "scsi0", "store:0.03125,format=qcow2"),
        Progress.SILENT);
    Host.run("qemu-io", "-c", "write" + DATA, disk(HERE, VM));
    guests.vms.driver.start(VM, StartOptions.DEFAULT, Progress.SILENT);
    Path socket = Path.of(runtime.runFiles.agent(VM));
    Files.delete(socket);
    agent =
        ServerSocketChannel.open(StandardProtocolFamily.UNIX)
            .bind(UnixDomainSocketAddress.of(socket));
    Thread.ofVirtual().start(this::serveAgent);
  }

  private GuestModulesWiring wiring(NodeName node, String storageFile) throws IOException {
    Path own = Files.createDirectories(dir.resolve(node.value()));
    Path storages = dir.resolve("pve").resolve(storageFile);
    Files.writeString(storages, "dir: store\n\tpath " + own + "\n\tcontent images,backup\n");
    GuestSettings settings = GuestSettings.of(node, dir.resolve("pve"), own);
    VmConfigStore store =
        new VmConfigStore(settings.nodes(), node) {
          @Override
          public void write(VmId vmid, VmConfig config) throws IOException {
            super.write(vmid, config);
            reached(config.text());
          }
        };
    return new GuestModulesWiring(
        settings,
        store,
        new Storages(storages, node),
        this,
        Quorum.of(this::quorate),
        settings.openJournal(),
        Guards.NONE,
        GuestConnections.NONE);
  }

  @AfterEach
  void nothingRuns() throws Exception {
    runtime.processes.kill(VM);
    records.end(SID, "the test has ended");
    agent.close();
    peer.migration.replicating.replication.removeHere(VM);
  }

  @ParameterizedTest
  @ValueSource(strings = {"backup", "snapshot", "memory", "move", "replication"})
  void anOperationCompletesAfterTheResume(String name) throws Exception {
    FutureTask<?> operation = holdDuring(name);
    await().during(BEYOND_QMP_TIMEOUTS).atMost(LIMIT).until(() -> !operation.isDone());
    resume();
    operation.get();

    assertThat(guests.vms.monitoring.machineControl.monitor(VM, "info status")).contains("running");
    assertThat(frozen).isFalse();
    assertThat(runtime.processes.blocks(VM).jobs()).isEmpty();
    assertThat(guests.vms.runtime.store.require(VM).get("lock")).isEmpty();
    if (!guests.vms.runtime.store.require(VM).snapshots().isEmpty()) {
      guests.vms.monitoring.machineControl.monitor(VM, "qemu-io -d scsi0 \"write -P 9 0 4k\"");
      guests.vms.snapshots.rollback(VM, "snap", Progress.SILENT);
      guests.vms.driver.start(VM, StartOptions.DEFAULT, Progress.SILENT);
    }
    guests.vms.driver.stop(VM, false, Progress.SILENT);
    Path copy =
        switch (name) {
          case "backup" -> restored();
          case "move" -> disk(HERE, VM).resolveSibling("vm-100-disk-1.raw");
          case "replication" -> disk(PEER, VM);
          default -> disk(HERE, VM);
        };
    Host.run("qemu-io", "-r", "-U", "-c", "read" + DATA, copy);
  }

  /** The other node may have used the same names, and have a lock of the same kind. */
  @ParameterizedTest
  @CsvSource({
    "snapshot,node2",
    "memory,node2",
    "delsnapshot,node2",
    "resize,node2",
    "hibernation,node2",
    "move,node2",
    "clone,node2",
    "replication,node2",
    "snapshot,node1",
    "backup,node1",
    "hibernation,node1"
  })
  void anOperationChangesNothingAfterTheDiscard(String name, String owner) throws Exception {
    FutureTask<?> operation = holdDuring(name);
    Path config = Files.move(config("node1"), config(owner));
    Files.writeString(config, "name: later\n" + Files.readString(config));
    Map<Path, Object> before = modificationTimes();
    discard();

    assertThatThrownBy(operation::get).isInstanceOf(ExecutionException.class);
    assertThat(modificationTimes()).isEqualTo(before);
    assertThat(runtime.processes.find(VM)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"memory", "backup", "hibernation"})
  void theRecoveryUnlocksADiscardedVmThatStaysHere(String name) throws Exception {
    Scheduler idle = new Scheduler(InstantSource.system());
    idle.close();
    guests.vmRecovery.start(idle, (_, _) -> {});
    await().atMost(LIMIT).until(this::isRecovered);
    FutureTask<?> operation = holdDuring(name);
    discard();
    assertThatThrownBy(operation::get).isInstanceOf(ExecutionException.class);

    await().atMost(LIMIT).until(this::isRecovered);
    assertThat(guests.vms.runtime.store.require(VM).text())
        .doesNotContain("lock", "snap", "vmstate");
    assertThat(runtime.storages.of(VM)).hasSize(1);
  }

  private boolean isRecovered() throws Exception {
    for (var pending : runtime.journal.pending()) {
      runtime.journal.recoverNow(pending.operation().kind());
    }
    return runtime.journal.pending().isEmpty();
  }

  /** This VM has no OS that would release the disk. */
  @Test
  void aHotUnplugWaitsAndThenStaysPending() throws Exception {
    guests.vms.configuration.guestChange.set(
        VM, ConfigChange.set(Map.of("virtio1", "store:0.03125")), Progress.SILENT);
    FutureTask<?> unplug =
        begin(() ->
            guests.vms.configuration.guestChange.set(
                VM, ConfigChange.delete("virtio1"), Progress.SILENT));
    try (QmpClient qmp = QmpClient.connect(haMonitor(), LIMIT)) {
      await()
          .atMost(LIMIT)
          .failFast(() -> requireRunning(unplug))
          .until(() -> qmp.execute("query-chardev", LIMIT).toString().contains("unplugging-"));
    }
    suspend();
    await().during(BEYOND_QMP_TIMEOUTS).atMost(LIMIT).until(() -> !unplug.isDone());
    resume();
    unplug.get();
    assertThat(guests.vms.runtime.store.require(VM).text())
        .containsSubsequence("virtio1: ", "[PENDING]", "delete: virtio1");
  }

  @Test
  void theResumeDoesNotEndAPauseOnAnOpenConnection() throws Exception {
    try (QmpClient qmp = runtime.processes.qmp(VM)) {
      suspend();
      FutureTask<?> pause = begin(() -> qmp.execute("stop", LIMIT));
      await().during(Duration.ofMillis(300)).until(() -> !pause.isDone());
      resume();
      pause.get();
    }
    assertThat(guests.vms.monitoring.machineControl.monitor(VM, "info status")).contains("paused");
  }

  /** A QEMU that 0.3.0 started has one monitor, which serves one client at a time. */
  @Test
  void aWaitingOperationLeavesTheOnlyMonitorToTheResume() throws Exception {
    Files.delete(haMonitor());
    Files.createSymbolicLink(haMonitor(), Path.of(runtime.runFiles.qmp(VM)));
    try (QmpClient qmp = runtime.processes.qmp(VM)) {
      suspend();
      resume();
      assertThat(qmp.execute("query-status", LIMIT).path("running").asBoolean()).isTrue();
    }
  }

  private FutureTask<?> holdDuring(String name) throws Exception {
    Progress log =
        new Progress() {
          @Override
          public void line(String text) {
            reached(text);
          }

          @Override
          public void warn(String text) {}
        };
    return switch (name) {
      case "snapshot" -> holdAt("froze", () -> guests.vms.snapshots.take(VM, "snap", "", log));
      case "memory" -> holdAt("saving", () -> guests.vms.snapshots.take(VM, "snap", "", true, log));
      case "delsnapshot" -> {
        guests.vms.snapshots.take(VM, "snap", "", log);
        yield holdAt("snapshot-delete", () -> guests.vms.snapshots.delete(VM, "snap", false, log));
      }
      case "resize" ->
          holdAt(
              "scsi0",
              () ->
                  guests.vms.volumes.disks.resize(
                      VM, "scsi0", "+1M", Optional.empty(), false, log));
      case "hibernation" ->
          holdAt("saving", () -> guests.vms.driver.hibernate(VM, Optional.empty(), log));
      case "clone" -> {
        var clone =
            new GuestClones.Request(
                COPY,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                true);
        yield holdAt("froze", () -> guests.vms.clones.clone(VM, clone, log));
      }
      case "backup" -> {
        var options = new BackupOptions(STORE, "", BYTES_PER_SECOND);
        yield holdInCopy(() ->
            guests.backups.backups.take(VM, options, LocalDateTime.of(2027, 1, 1, 0, 0), log));
      }
      case "move" -> {
        var move =
            new Move(VM, "scsi0", STORE, Optional.of(DiskFormat.RAW), true, BYTES_PER_SECOND);
        yield holdInCopy(() -> guests.vms.volumes.disks.move(move, Optional.empty(), log));
      }
      case "replication" ->
          holdInCopy(() ->
              guests.migration.replicating.replication.copy(
                  VM, 0, PEER, REPLICATION_RATE, Optional.empty(), log));
      default -> throw new IllegalArgumentException(name);
    };
  }

  private FutureTask<?> holdAt(String text, Uninterruptible.Action work) throws Exception {
    trigger = Optional.of(text);
    FutureTask<?> operation = begin(work);
    await().atMost(LIMIT).failFast(() -> requireRunning(operation)).until(held::isDone);
    held.get();
    return operation;
  }

  private FutureTask<?> holdInCopy(Uninterruptible.Action work) throws Exception {
    FutureTask<?> operation = begin(work);
    try (QmpClient qmp = QmpClient.connect(haMonitor(), LIMIT)) {
      await()
          .atMost(LIMIT)
          .failFast(() -> requireRunning(operation))
          .until(() ->
              qmp.execute("query-block-jobs", LIMIT)
                  .valueStream()
                  .anyMatch(job -> job.path("offset").asLong() > 0));
    }
    suspend();
    return operation;
  }

  private static void requireRunning(FutureTask<?> operation) throws Exception {
    if (operation.isDone()) {
      operation.get();
      throw new AssertionError("the operation has ended");
    }
  }

  private void reached(String text) {
    if (trigger.filter(text::contains).isPresent() && !held.isDone()) {
      try {
        suspend();
      } catch (IOException | InterruptedException failed) {
        held.completeExceptionally(failed);
      }
    }
  }

  private static FutureTask<?> begin(Uninterruptible.Action work) {
    FutureTask<?> task =
        new FutureTask<>(() -> {
          work.run();
          return true;
        });
    Thread.ofPlatform().daemon().start(task);
    return task;
  }

  private void suspend() throws IOException, InterruptedException {
    records.begin(SID);
    hold.suspend(VM, Duration.ofSeconds(3));
    // As in quorate-ha, which asks again while a replica's connection still has data.
    await()
        .atMost(LIMIT)
        .ignoreExceptionsInstanceOf(IOException.class)
        .untilAsserted(() -> hold.drain(VM));
    held.complete(true);
  }

  private void resume() throws IOException {
    hold.release(VM);
    hold.finish(VM);
    records.end(SID, "");
  }

  private void discard() throws Exception {
    assertThat(runtime.processes.kill(VM)).isEmpty();
    records.end(SID, "another node has taken it over");
  }

  private Map<Path, Object> modificationTimes() throws IOException {
    List<Path> files = new ArrayList<>(Host.list(disk(HERE, VM).getParent()));
    files.removeIf(file -> !file.getFileName().toString().startsWith("vm-"));
    files.addAll(List.of(config("node1"), config("node2")));
    files.addAll(Host.list(Files.createDirectories(dir.resolve("pve/replicas"))));
    Map<Path, Object> times = new TreeMap<>();
    for (Path file : files) {
      times.put(file, Files.exists(file) ? Files.getLastModifiedTime(file) : "missing");
    }
    return times;
  }

  private Path restored() throws Exception {
    guests.backups.restores.restore(
        Host.list(dir.resolve("node1/dump")).getFirst(),
        COPY,
        new Restores.Request(Optional.empty(), false, false),
        Progress.SILENT);
    return disk(HERE, COPY);
  }

  private Path config(String node) {
    return dir.resolve("pve/nodes/" + node + "/qemu-server/100.conf");
  }

  private Path disk(NodeName node, VmId vmid) {
    return dir.resolve("%s/images/%s/vm-%s-disk-0.qcow2".formatted(node, vmid, vmid));
  }

  private Path haMonitor() {
    return runtime.settings.run().resolve(VmProcesses.haMonitor(VM));
  }

  /** The real agent would freeze the file systems of the machine that runs the tests. */
  private void serveAgent() {
    while (agent.isOpen()) {
      try (SocketChannel client = agent.accept()) {
        var in = new BufferedReader(Channels.newReader(client, StandardCharsets.ISO_8859_1));
        for (String call = in.readLine(); call != null; call = in.readLine()) {
          frozen = call.contains("fsfreeze-freeze") || (frozen && !call.contains("fsfreeze-thaw"));
          String answer =
              call.contains("guest-sync")
                  ? call.replaceAll(".*\"id\":([0-9]+).*", "\u00ff{\"return\": $1}\n")
                  : "{\"return\": \"" + (frozen ? "frozen" : "thawed") + "\"}\n";
          client.write(ByteBuffer.wrap(answer.getBytes(StandardCharsets.ISO_8859_1)));
        }
      } catch (IOException clientLeft) {
        // The next client is served.
      }
    }
  }

  @Override
  public boolean quorate() {
    return true;
  }

  @Override
  public Set<NodeName> online() {
    return Set.of(HERE, PEER);
  }

  @Override
  public Optional<String> address(NodeName node) {
    return Optional.of("127.0.0.1");
  }

  @Override
  public TargetNode target(NodeName node) {
    throw new UnsupportedOperationException();
  }

  @Override
  public ReplicaHost replicas(NodeName target) {
    MethodTable table =
        new MethodTable(List.of(new ReplicaHostMethods(peer.migration.replicating.replication)));
    return new ReplicaHostClient(
        target,
        (node, call) ->
            table.answer(
                call.verb(),
                call.path(),
                call.parameters(),
                new TasksAtOnce(node, new ArrayList<>())));
  }
}
