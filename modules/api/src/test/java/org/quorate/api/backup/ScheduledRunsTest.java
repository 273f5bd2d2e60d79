package org.quorate.api.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.api.Caller;
import org.quorate.api.MethodTable;
import org.quorate.api.Request;
import org.quorate.api.Verb;
import org.quorate.api.storage.StorageMethods;
import org.quorate.api.tasks.TaskMethods;
import org.quorate.api.wiring.GuestModulesWiring;
import org.quorate.backup.BackupOptions;
import org.quorate.backup.job.BackupDefaults;
import org.quorate.backup.job.BackupJobList;
import org.quorate.backup.job.BackupJobs;
import org.quorate.backup.job.BackupPeers;
import org.quorate.backup.job.BackupReport;
import org.quorate.backup.job.BackupRunner;
import org.quorate.clusterfs.View;
import org.quorate.datastore.BackupId;
import org.quorate.datastore.BackupWriter;
import org.quorate.datastore.Datastore;
import org.quorate.datastore.format.DatastoreKey;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.ConfigStore;
import org.quorate.guest.GuestConfig;
import org.quorate.guest.Ownership;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.migration.nodes.ClusterPeers;
import org.quorate.model.GuestType;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.StorageId;
import org.quorate.model.Upid;
import org.quorate.model.UserId;
import org.quorate.model.VmId;
import org.quorate.operations.tasks.TaskList;
import org.quorate.operations.tasks.TaskScope;
import org.quorate.storage.BackupName;
import org.quorate.storage.Content;
import org.quorate.storage.VolumeId;
import org.quorate.storage.config.DatastoreKeys;
import org.quorate.storage.directory.PartialFile;
import org.quorate.storage.key.KeyRing;
import org.quorate.storage.key.KeyText;
import org.quorate.storage.mount.ExpectedMounts;
import org.quorate.storage.node.Storages;
import org.quorate.testing.Suite;
import org.quorate.tree.Quorum;
import org.quorate.tree.SectionFile;
import org.quorate.tree.Tree;
import org.quorate.tree.remote.StartGate;

/** Backups wait for each other and for locked guests, and follow guests between two nodes. */
class ScheduledRunsTest {
  private static final LocalDateTime START = LocalDateTime.of(2026, 12, 19, 18, 0, 7);
  private static final String VM = "qemu-server/100.conf";
  private static final String CT = "lxc/101.conf";

  @TempDir Path dir;
  private volatile LocalDateTime now = START;
  private final Set<NodeName> online = ConcurrentHashMap.newKeySet();
  private final List<NodeName> writers = new CopyOnWriteArrayList<>();
  private final List<String> saved = new CopyOnWriteArrayList<>();
  private final List<Node> nodes = new ArrayList<>();

  /** The first backup lasts until {@link #proceed} opens. */
  private final AtomicBoolean copying = new AtomicBoolean();

  private final CountDownLatch proceed = new CountDownLatch(1);

  /** Whether the first backup ignores a stop, as on a dead storage. */
  private volatile boolean hung;

  /** Guests with a lower ID do not count as the first backup. */
  private volatile int slowFrom;

  private final AtomicInteger quorumQueries = new AtomicInteger();
  private volatile Optional<Long> settingsVersion = Optional.empty();
  private final Quorum quorum =
      new Quorum() {
        @Override
        public View look() {
          quorumQueries.incrementAndGet();
          return Quorum.of(() -> true).look();
        }

        @Override
        public Optional<Long> settingsVersion() {
          return settingsVersion;
        }
      };

  private Node one;
  private Node two;

  private final class Node {
    final NodeName name;
    final Storages storages;
    final GuestModulesWiring guests;
    final TaskList tasks;
    final BackupJobs jobs;
    final MethodTable table;
    final List<BackupReport> reports = new CopyOnWriteArrayList<>();
    LocalDateTime seen = now;

    Node(String node) throws IOException {
      name = new NodeName(node);
      Path pve = dir.resolve("pve");
      Path own = dir.resolve("daemon" + nodes.size());
      InstantSource clock = () -> now.atZone(ZoneId.systemDefault()).toInstant();
      storages =
          new Storages(
              pve.resolve("storage.cfg"),
              name,
              new ExpectedMounts(Path.of("/proc/self/mountinfo"), dir, Optional.empty()));
      guests =
          GuestModulesWiring.unguarded(
              GuestSettings.of(name, pve, own),
              storages,
              ClusterPeers.ALONE,
              Quorum.of(() -> true));
      guests.vms.runtime.store.makeDirectory();
      tasks = TaskList.open(name, own.resolve("tasks"), clock, () -> {}, TaskScope.NONE);
      BackupRunner runner =
          new BackupRunner(
              List.of(
                  new BackupRunner.Source(guests.vms.driver, this::archive),
                  new BackupRunner.Source(guests.containers.driver, this::archive)),
              storages,
              guests.shared.journal,
              name,
              _ -> false,
              _ -> List.of(new VmId(100), new VmId(101)),
              () -> "demo",
              clock,
              () -> BackupDefaults.NONE,
              (report, _) -> reports.add(report));
      runner.withConfiguration((storage, _) -> store(storage, BackupId.HOST, "demo"), _ -> writers);
      Function<Caller, BackupPeers> peers =
          caller -> new RemoteBackups(ScheduledRunsTest.this::send, caller);
      jobs =
          new BackupJobs(
              new SectionFile(new Tree(pve, Tree.LIMIT), (_, edit) -> edit.call(), "jobs.cfg"),
              runner,
              new Ownership(GuestType.VM, quorum, StartGate.OPEN),
              name,
              new BackupJobs.Nodes(
                  guests.vms.runtime.store, () -> online, peers.apply(Caller.LOCAL_ROOT)),
              clock);
      table =
          new MethodTable(
              List.of(new BackupMethods(runner, storages, name, peers), new TaskMethods(tasks)));
      online.add(name);
      nodes.add(this);
    }

    private VolumeId archive(VmId vmid, BackupOptions options, LocalDateTime time, Progress log)
        throws IOException, InterruptedException {
      log.line("copying");
      options.files().temporaryDirectory().ifPresent(path -> log.line("spooling to " + path));
      if (storages.datastores().isDatastore(options.storage())) {
        return store(options.storage(), BackupId.VM, vmid.toString());
      }
      if (vmid.value() >= slowFrom && copying.compareAndSet(false, true)) {
        if (hung) {
          Uninterruptible.run(proceed::await);
        } else {
          proceed.await();
        }
      }
      String file = new BackupName("qemu", vmid, time.plusSeconds(saved.size())) + ".tar";
      try (PartialFile archive = options.target(storages).receive(Content.BACKUP, file)) {
        archive.keep();
        saved.add(vmid + " " + name);
        return archive.id();
      }
    }

    private VolumeId store(StorageId storage, String type, String id) throws IOException {
      try (BackupWriter writer = storages.datastores().openForWriting(storage).begin()) {
        if (type.equals(BackupId.HOST)) {
          VolumeId wanted = VolumeId.of(storage, new BackupId(type, id, Instant.EPOCH));
          storages
              .backupOwners()
              .next(storages.stored(storage), wanted)
              .owner()
              .attributes()
              .forEach(writer::attribute);
        }
        BackupId backup =
            writer.commit(new BackupId(type, id, now.atZone(ZoneId.systemDefault()).toInstant()));
        saved.add(id + " " + name);
        return VolumeId.of(storage, backup);
      }
    }

    void look() {
      seen = jobs.look(seen, tasks);
      assertThat(seen).isEqualTo(now);
    }

    void awaitIdle() {
      await().until(() -> tasks.active().isEmpty());
    }

    Upid vzdump(Map<String, String> options) {
      return Upid.parse(
          String.valueOf(table.answer(Verb.POST, "/nodes/" + name + "/vzdump", options, tasks)));
    }

    String result(Upid task) {
      await().until(() -> !tasks.isRunning(task));
      return tasks.exitStatus(task).orElseThrow();
    }

    void awaitLine(Upid task, String text) {
      await().untilAsserted(() -> assertThat(tasks.log(task)).content().contains(text));
    }
  }

  private @Nullable Object send(Request request) {
    Node node = request.path().startsWith("/nodes/node1") ? one : two;
    return node.table.answer(request.verb(), request.path(), request.parameters(), node.tasks);
  }

  @BeforeEach
  void aVmAndAContainerOnTheFirstNode() throws IOException {
    Files.writeString(
        Files.createDirectories(dir.resolve("pve")).resolve("storage.cfg"),
        "dir: local\n\tpath " + dir.resolve("store") + "\n\tcontent backup\n");
    one = new Node("node1");
    two = new Node("node2");
    Files.writeString(config(one, VM), "memory: 16\n");
    Files.writeString(config(one, CT), "memory: 16\n");
  }

  @AfterEach
  void noTaskIsLeft() {
    if (hung) {
      proceed.countDown();
    }
    for (Node node : nodes) {
      node.tasks.active().forEach(task -> node.tasks.stop(task.upid()));
      node.awaitIdle();
    }
  }

  private Path config(Node node, String file) {
    return dir.resolve("pve/nodes/" + node.name + "/" + file);
  }

  private void move(String file, Node from, Node to) throws IOException {
    Files.move(config(from, file), config(to, file));
  }

  private void due(String options, Node... looking) throws IOException {
    Files.writeString(
        dir.resolve("pve/jobs.cfg"),
        "vzdump: a\n\tschedule *:*\n\tcomment x\n\t" + options.replace(";", "\n\t") + "\n");
    now = now.plusMinutes(1);
    for (Node node : looking) {
      node.look();
    }
  }

  private void finish(Node... looking) {
    proceed.countDown();
    for (Node node : looking) {
      node.awaitIdle();
      node.look();
      node.awaitIdle();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"vmid 100,101", "pool web", "all 1", "all 1;node node1"})
  void eachGuestIsSavedOnceWhetherItMovesBeforeOrAfterItsTurn(String selection) throws Exception {
    due(selection, one, two);
    await().untilTrue(copying);
    move(CT, one, two);
    finish(one);
    move(VM, one, two);
    finish(two);
    move(CT, two, one);
    finish(one, two);
    assertThat(saved).containsExactly("100 node1", "101 node2");
    assertThat(one.tasks.archive()).allMatch(task -> task.status().equals(Optional.of("OK")));
  }

  @Test
  void aGuestThatReturnsWithItsBackupIsSkipped() throws Exception {
    due("all 1", one, two);
    await().untilTrue(copying);
    move(CT, one, two);
    two.look();
    two.awaitIdle();
    move(CT, two, one);
    finish(one, two);
    assertThat(saved).containsExactly("101 node2", "100 node1");
  }

  @Test
  void theGuestsOfAFailedNodeAreSavedAfterTheirFailover() throws Exception {
    due("all 1", one, two);
    await().untilTrue(copying);
    online.remove(one.name);
    move(VM, one, two);
    move(CT, one, two);
    two.look();
    two.awaitIdle();
    assertThat(saved).containsExactly("100 node2", "101 node2");
  }

  @Test
  void aRestartedDaemonContinuesTheRun() throws Exception {
    due("all 1", one);
    await().untilTrue(copying);
    Node restarted = new Node("node1");
    restarted.look();
    restarted.awaitIdle();
    assertThat(saved).containsExactly("101 node1");
    assertThat(failures(restarted)).containsExactly(100);
    restarted.look();
    restarted.awaitIdle();
    assertThat(failures(restarted)).hasSize(1);
  }

  @Test
  void aRestartedDaemonReportsTheResultsOfTheLastOneOnce() throws Exception {
    slowFrom = 101;
    due("all 1", one);
    await().untilTrue(copying);
    long ended = now.atZone(ZoneId.systemDefault()).toEpochSecond();
    now = now.plusSeconds(20);
    List<BackupReport> reports = new ArrayList<>();
    for (int restart = 0; restart < 2; restart++) {
      Node restarted = new Node("node1");
      restarted.look();
      restarted.awaitIdle();
      reports.addAll(restarted.reports);
    }
    assertThat(reports)
        .flatMap(BackupReport::guests)
        .map(guest -> guest.vmid() + " " + guest.failed())
        .containsExactly("100 false", "101 true");
    assertThat(reports).map(BackupReport::due).containsOnly(ended - START.getSecond());
    assertThat(reports.getFirst().guests().getFirst().end()).isEqualTo(ended);
  }

  @Test
  void aNodeThatDoesNotKnowTheRunIsAsked() throws Exception {
    due("all 1;node node1", one);
    await().untilTrue(copying);
    move(CT, one, two);
    finish(one, two);
    assertThat(saved).containsExactly("100 node1", "101 node2");
    assertThat(two.reports)
        .as("it must not replace that node's own result of the job")
        .singleElement()
        .matches(report -> report.recipients().jobId().isEmpty());
  }

  @Test
  void theLogOfANodeOf030TellsWhatItHasSaved() throws Exception {
    due("all 1", two);
    one.result(
        one.tasks.start(
            "vzdump",
            "",
            UserId.ROOT,
            log ->
                log.line(
                    """
                    INFO: job 'a'
                    INFO: Finished Backup of VM 100 (00:00:01)
                    INFO: INFO: Finished Backup of VM 101 (00:00:01)
                    INFO: job 'b'
                    INFO: Finished Backup of VM 101 (00:00:01)
                    """)));
    move(VM, one, two);
    move(CT, one, two);
    finish(two);
    assertThat(saved).containsExactly("101 node2");
  }

  @Test
  void aManualBackupFollowsItsGuest() throws Exception {
    Upid task = one.vzdump(Map.of("all", "1"));
    await().untilTrue(copying);
    move(CT, one, two);
    proceed.countDown();
    assertThat(one.result(task)).isEqualTo("OK");
    assertThat(saved).containsExactly("100 node1", "101 node2");
  }

  @Test
  void backupsTakeTurnsAndTheRunsOfAJobDoNotPileUp() throws Exception {
    Upid first = one.vzdump(Map.of("vmid", "100"));
    await().untilTrue(copying);
    assertThat(one.result(one.vzdump(Map.of("vmid", "101", "lockwait", "0"))))
        .contains("lockwait", first.toString());
    Upid waiting = one.vzdump(Map.of("vmid", "101"));
    one.awaitLine(waiting, "waiting up to 180 min for " + first.phrase());
    one.tasks.stop(waiting);
    assertThat(one.result(waiting)).contains("interrupted");
    due("vmid 100", one);
    due("vmid 100", one);
    assertThat(one.tasks.active()).hasSize(2);
    assertThat(saved).isEmpty();
    finish(one);
    assertThat(saved).containsExactly("100 node1", "100 node1");
  }

  @Test
  void aStoppedRunStaysStoppedAndTheNextOneIsComplete() throws Exception {
    due("all 1", one, two);
    await().untilTrue(copying);
    assertThat(one.result(one.vzdump(Map.of("stop", "1")))).isEqualTo("OK");
    move(CT, one, two);
    finish(one, two);
    assertThat(saved).isEmpty();
    due("all 1");
    finish(one, two);
    assertThat(saved).containsExactly("100 node1", "101 node2");
  }

  @ParameterizedTest
  @ValueSource(ints = {100, 101})
  void aLockedGuestDelaysNoOtherAndOnlyAStaleLockMayBeRemoved(int id) throws Exception {
    if (id == 100) {
      whileLocked(
          one.guests.vms.runtime.store, new VmId(id), config -> config.with("lock", "snapshot"));
    } else {
      whileLocked(
          one.guests.containers.store, new VmId(id), config -> config.with("lock", "snapshot"));
    }
  }

  private <C extends GuestConfig> void whileLocked(
      ConfigStore<C> store, VmId vmid, UnaryOperator<C> lock) throws Exception {
    copying.set(true);
    C free = store.require(vmid);
    Upid holder =
        one.tasks.start(
            "snapshot",
            vmid.toString(),
            UserId.ROOT,
            log -> {
              store.write(vmid, lock.apply(free));
              log.line("locked");
              proceed.await();
              store.write(vmid, free);
            });
    one.awaitLine(holder, "locked");
    assertThatThrownBy(() -> ConfigLock.requireUnlocked(vmid, store.require(vmid), false))
        .hasMessageContaining(holder.toString())
        .hasMessageNotContaining("unlock");
    Upid task = one.vzdump(Map.of("all", "1"));
    one.awaitLine(task, "waiting up to 180 min for " + holder.phrase());
    assertThat(one.result(one.vzdump(Map.of("exclude", vmid.toString())))).isEqualTo("OK");
    assertThat(saved).hasSize(2).doesNotContain(vmid + " node1");
    one.awaitLine(
        one.vzdump(Map.of("vmid", vmid.toString(), "lockwait", "0")),
        "is locked by " + holder.phrase());
    proceed.countDown();
    assertThat(one.result(task)).isEqualTo("OK");
    assertThat(saved).containsOnlyOnce(vmid + " node1");
    store.write(vmid, lock.apply(free));
    assertThatThrownBy(() -> ConfigLock.requireUnlocked(vmid, store.require(vmid), false))
        .hasMessageContaining("unlock " + vmid);
  }

  private static List<Integer> failures(Node node) {
    return node.reports.stream()
        .flatMap(report -> report.guests().stream())
        .filter(BackupReport.GuestResult::failed)
        .map(guest -> guest.vmid().value())
        .toList();
  }

  @Test
  void aHungBackupBlocksOnlyItsTargetAndItsGuest() throws Exception {
    Files.writeString(
        dir.resolve("pve/storage.cfg"),
        "\ndir: other\n\tpath " + dir.resolve("other") + "\n\tcontent backup\n",
        StandardOpenOption.APPEND);
    hung = true;
    Upid first = one.vzdump(Map.of("vmid", "100"));
    await().untilTrue(copying);
    assertThat(one.result(one.vzdump(Map.of("vmid", "101", "storage", "other", "lockwait", "0"))))
        .isEqualTo("OK");
    Upid same = one.vzdump(Map.of("vmid", "100", "storage", "other"));
    one.awaitLine(same, "VM 100 is locked: waiting up to 180 min for " + first.phrase());
    assertThat(saved).containsExactly("101 node1");
    proceed.countDown();
    assertThat(one.result(same)).isEqualTo("OK");
  }

  @Test
  @Tag(Suite.SLOW)
  void lockwaitLimitsTheWaitForAStoppedBackup() {
    hung = true;
    Upid first = one.vzdump(Map.of("vmid", "100"));
    await().untilTrue(copying);
    Upid stop = one.vzdump(Map.of("stop", "1", "lockwait", "0"));
    one.awaitLine(stop, "stopping");
    Upid backup = one.vzdump(Map.of("stop", "1", "lockwait", "0", "vmid", "101"));
    assertThat(one.result(stop)).contains(first.toString());
    assertThat(one.result(backup)).contains(first.toString(), "lockwait");
  }

  @Test
  void aJobBehindAHungOneOfTheSameTimeReportsItsFailure() throws Exception {
    due("vmid 100\n\nvzdump: b;schedule *:*;vmid 101;lockwait 0", one);
    await().untilAsserted(() -> assertThat(failures(one)).containsExactly(101));
  }

  @ParameterizedTest
  @ValueSource(strings = {"job-start", "backup-end"})
  void aHookScriptCanWaitForABackupOfItsOwn(String phase) throws Exception {
    copying.set(true);
    Path script =
        Files.writeString(
            dir.resolve("hook"),
            "[ $1 = %s ] || exit 0\necho calling\nuntil [ -e $0.done ]; do sleep 0.1; done\n"
                .formatted(phase));
    Upid outer = one.vzdump(Map.of("vmid", "100", "script", "/bin/sh " + script));
    one.awaitLine(outer, "calling");
    due("vmid 101", one);
    assertThat(one.result(one.vzdump(Map.of("vmid", "100", "lockwait", "0")))).isEqualTo("OK");
    assertThat(saved).as("a job still waits").doesNotContain("101 node1");
    Files.createFile(dir.resolve("hook.done"));
    finish(one);
    assertThat(saved).containsExactly("100 node1", "100 node1", "101 node1");
  }

  @Test
  void oneSurvivorFollowsTheGuestsThatFailOverToANodeOf030() throws Exception {
    Node three = new Node("node3");
    Node four = new Node("node4");
    due("all 1", one, three, four);
    await().untilTrue(copying);
    Files.writeString(dir.resolve("pve/jobs.cfg"), "vzdump: a\n\tschedule 18:01\n\tall 1\n");
    online.remove(one.name);
    move(VM, one, two);
    move(CT, one, two);
    for (int expected : List.of(0, 2, 2)) {
      for (Node survivor : List.of(four, three)) {
        survivor.look();
        survivor.awaitIdle();
      }
      assertThat(saved).hasSize(expected);
      now = now.plusMinutes(5);
    }
    assertThat(saved).containsExactly("100 node2", "101 node2");
    assertThat(four.tasks.archive()).hasSize(1);
    assertThat(three.tasks.archive())
        .anySatisfy(task ->
            assertThat(three.tasks.log(task.upid()))
                .content()
                .contains("VM 100 has moved", "CT 101 has moved"));
  }

  @Test
  void stoppingAnEarlierRunLeavesItsGuestsToTheCurrentOne() throws Exception {
    due("all 1", one);
    await().untilTrue(copying);
    due("all 1", one);
    assertThat(one.result(one.vzdump(Map.of("stop", "1")))).isEqualTo("OK");
    assertThat(saved).isEmpty();
    finish(one);
    assertThat(saved).containsExactly("100 node1", "101 node1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "vzdump: a\n\tschedule *:*\n\tall 1\n\tenabled 0\n"})
  void theResultsOfADeletedOrDisabledJobOutlastARestart(String jobs) throws Exception {
    slowFrom = 101;
    due("all 1", one);
    await().untilTrue(copying);
    Files.writeString(dir.resolve("pve/jobs.cfg"), jobs);
    List<BackupReport> reports = new ArrayList<>();
    for (int restart = 0; restart < 2; restart++) {
      Node restarted = new Node("node1");
      restarted.look();
      reports.addAll(restarted.reports);
    }
    assertThat(reports)
        .flatMap(BackupReport::guests)
        .map(guest -> guest.vmid() + " " + guest.failed())
        .containsExactly("100 false", "101 true");
    assertThat(reports.getFirst().recipients().jobId()).contains("a");
  }

  @Test
  void aNodeWithoutJobsStopsAskingForQuorumUntilOneIsAdded() throws IOException {
    settingsVersion = Optional.of(1L);
    await()
        .until(() -> {
          one.look();
          return quorumQueries.getAndSet(0) == 0;
        });
    settingsVersion = Optional.of(2L);
    due("vmid 100", one);
    finish(one);
    assertThat(saved).containsExactly("100 node1");
  }

  private Datastore datastore(String options) throws IOException {
    Path root = Files.createDirectory(dir.resolve("datastore"));
    Datastore.create(root);
    Files.writeString(
        dir.resolve("pve/storage.cfg"), "datastore: ds\n\tpath " + root + "\n\t" + options + "\n");
    return Datastore.open(root, Optional.empty());
  }

  @Test
  void oneNodeSavesAndPrunesTheConfigurationOnASharedDatastore() throws Exception {
    Datastore store = datastore("shared 1");
    String job = "storage ds;cluster-config 1;prune-backups keep-last=1";
    due(job, one, two);
    finish(one, two);
    online.remove(one.name);
    due(job, two);
    finish(two);

    assertThat(saved).containsExactly("demo node1", "demo node2");
    assertThat(store.list()).hasSize(1);
    assertThat(List.of(one, two))
        .allSatisfy(
            node -> assertThat(node.reports).singleElement().matches(report -> !report.failed()));
  }

  @Test
  void theConfigurationIsSavedByANodeThatCanWriteToTheDatastore() throws Exception {
    datastore("shared 1");
    writers.add(two.name);
    due("storage ds;cluster-config 1", one, two);
    finish(one, two);

    assertThat(saved).containsExactly("demo node2");
  }

  @Test
  void aJobIncludesTheConfigurationOnceItsDatastoreIsEncrypted() throws Exception {
    datastore("shared 0");
    due("storage ds;vmid 100", one);
    finish(one);
    assertThat(saved).containsExactly("100 node1");
    Tree tree = new Tree(dir.resolve("pve"), Tree.LIMIT);
    DatastoreKeys keys =
        new DatastoreKeys(one.storages, StorageMethods.storageFile(tree, (_, edit) -> edit.call()));
    keys.create(new StorageId("ds"), true);
    assertThat(BackupJobList.notices(tree))
        .singleElement()
        .asString()
        .contains("cannot run", "exported");
    keys.export(new StorageId("ds"), true);
    assertThat(BackupJobList.notices(tree)).isEmpty();
    saved.clear();

    due("storage ds;vmid 100", one);
    finish(one, two);

    assertThat(saved).containsExactly("demo node1", "100 node1", "demo node2");
  }

  @Test
  void aFailedBackupOfTheConfigurationFailsTheRunAfterItsGuests() throws Exception {
    Files.createFile(datastore("shared 1").root().resolve(BackupId.HOST));

    Upid task = one.vzdump(Map.of("storage", "ds", "vmid", "100", "cluster-config", "1"));

    assertThat(one.result(task)).contains("cluster configuration failed");
    assertThat(saved).containsExactly("100 node1");
    assertThat(one.reports.getFirst().failed()).isTrue();
  }

  @Test
  void optionsWithoutEffectOnTheTargetAreLoggedAndHooksGetTheVolume() throws Exception {
    proceed.countDown();
    assertThat(one.result(one.vzdump(Map.of("vmid", "100", "cluster-config", "1"))))
        .isEqualTo("WARNINGS: 1");
    Datastore store = datastore("max-protected-backups 1");
    Path script =
        Files.writeString(
            dir.resolve("hook"),
            "echo \"$1 $VOLID <$TARFILE>\"; test $1 != log-end || test -s \"$LOGFILE\"");
    Map<String, String> options =
        Map.of(
            "storage",
            "ds",
            "vmid",
            "100",
            "compress",
            "gzip",
            "tmpdir",
            dir.toString(),
            "protected",
            "1",
            "script",
            "/bin/sh " + script);

    Upid task = one.vzdump(options);

    assertThat(one.result(task)).isEqualTo("OK");
    assertThat(one.tasks.log(task))
        .content()
        .contains(
            "'compress' has no effect", "backup-end ds:backup/" + store.list().getFirst() + " <>")
        .doesNotContain("tmpdir");
    assertThat(one.result(one.vzdump(options))).contains("1 of 1");
    assertThat(store.list()).hasSize(1);
  }

  @Test
  void anEncryptedDatastoreGetsNoLogButAHookDoes() throws Exception {
    proceed.countDown();
    DatastoreKey key = DatastoreKey.generate();
    Files.createDirectories(dir.resolve("pve/" + KeyRing.DIRECTORY));
    Files.writeString(
        dir.resolve("pve/" + KeyRing.keyFile(key.fingerprint())), KeyText.format(key).reveal());
    Files.writeString(dir.resolve("pve/" + KeyRing.exportFile(key.fingerprint())), "1");
    Datastore store = datastore("encryption-key " + key.fingerprint());
    Path script =
        Files.writeString(dir.resolve("hook"), "test -s \"$LOGFILE\" && echo \"$1 has it\"; true");

    Upid task = one.vzdump(Map.of("storage", "ds", "vmid", "100", "script", "/bin/sh " + script));

    assertThat(one.result(task)).isEqualTo("OK");
    assertThat(one.tasks.log(task)).content().contains("log-end has it");
    assertThat(store.annotation(store.list().getFirst(), "log")).isEmpty();
  }

  private void nightly(String options) throws IOException {
    Files.writeString(
        dir.resolve("pve/jobs.cfg"), "vzdump: a\n\tschedule 22:00\n\tall 1\n" + options);
    one.look();
    two.look();
  }

  /** The first node has been off, and looks at its jobs until it would have caught up. */
  private void bootAfter(int hours) throws IOException {
    now = now.plusHours(hours);
    one = new Node("node1");
    for (int minute = 0; minute < 4; minute++) {
      one.look();
      one.awaitIdle();
      now = now.plusMinutes(1);
    }
  }

  @Test
  void theRunsThatANodeHasMissedAreMadeUpOnce() throws Exception {
    proceed.countDown();
    nightly("");
    bootAfter(1);
    assertThat(saved).isEmpty();
    bootAfter(3 * 24);
    bootAfter(1);
    assertThat(saved).containsExactly("100 node1", "101 node1");
  }

  @Test
  void aMissedRunIsNotMadeUpOnRequestOrUnderANewSchedule() throws Exception {
    nightly("\trepeat-missed 0\n");
    bootAfter(12);
    nightly("");
    bootAfter(1);
    Files.writeString(dir.resolve("pve/jobs.cfg"), "vzdump: a\n\tschedule 12:00\n\tall 1\n");
    bootAfter(8);
    assertThat(saved).isEmpty();
    assertThat(copying).isFalse();
  }

  @Test
  void anOfflineNodesGuestsAreNamedAndSavedWhereverTheyReturn() throws Exception {
    proceed.countDown();
    nightly("");
    online.remove(one.name);
    now = now.plusHours(4);
    two.look();
    two.awaitIdle();
    assertThat(two.reports)
        .singleElement()
        .extracting(BackupReport::log)
        .asString()
        .contains("WARN: ", "guest 100", "guest 101", "'node1' is offline");
    now = now.plusHours(3);
    two.look();
    move(VM, one, two);
    now = now.plusMinutes(2);
    finish(two);
    bootAfter(1);
    assertThat(saved).containsExactly("100 node2", "101 node1");
  }

  @Test
  void aRunThatALongOutageHasInterruptedIsCompleted() throws Exception {
    nightly("");
    now = now.plusHours(4);
    one.look();
    await().untilTrue(copying);
    bootAfter(5);
    assertThat(saved).containsExactly("101 node1");
  }

  @Test
  void aPoolsGuestOnAnotherNodeIsNamedInTheLogTheStatusAndTheReport() throws Exception {
    proceed.countDown();
    move(CT, one, two);
    Upid task = one.vzdump(Map.of("pool", "web"));
    assertThat(one.result(task)).isEqualTo("WARNINGS: 1");
    assertThat(one.tasks.log(task)).content().contains("guest 101").doesNotContain("successfully");
    assertThat(one.reports).singleElement().asString().contains("guest 101");
    assertThat(one.result(one.vzdump(Map.of("pool", "web", "exclude", "101")))).isEqualTo("OK");
    assertThatThrownBy(() -> one.vzdump(Map.of("all", "1", "vmid", "100")))
        .hasMessageContaining("only one of");
  }

  @Test
  void aBackupDoesWithoutATemporaryDirectoryThatIsNotMounted() throws Exception {
    proceed.countDown();
    Path scratch = Files.createDirectory(dir.resolve("scratch"));
    Map<String, String> options = Map.of("vmid", "101", "tmpdir", scratch.toString());
    one.awaitLine(one.vzdump(options), "spooling");
    one.awaitIdle();
    Files.writeString(dir.resolve("fstab"), "/dev/sdz " + scratch + " ext4\n");
    Upid task = one.vzdump(options);
    assertThat(one.result(task)).isEqualTo("WARNINGS: 1");
    assertThat(one.tasks.log(task)).content().contains("is not mounted").doesNotContain("spooling");
  }
}
