package org.quorate.migration.live;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.blocks.qmp.QmpClient;
import org.quorate.containment.hold.HoldRecords;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.StartOptions;
import org.quorate.guest.moving.Migration;
import org.quorate.guest.moving.MigrationId;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.migration.IncomingState;
import org.quorate.migration.MigrationOptions;
import org.quorate.migration.StreamOptions;
import org.quorate.migration.TwoNodes;
import org.quorate.migration.WiredMigration;
import org.quorate.migration.nodes.StreamAddress;
import org.quorate.migration.nodes.TargetNode;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.testing.Suite;
import org.quorate.vm.TestedQemu;
import org.quorate.vm.process.HostProbe;
import org.quorate.vm.process.QemuProcess;
import org.quorate.vm.qemu.RunFiles;
import org.quorate.vm.qemu.RunningHardware;
import org.quorate.vm.recovery.NextDaemon;
import org.quorate.vm.runtime.MigrationRecords;
import org.quorate.vm.runtime.MigrationRecords.Entry;

/** Real QEMU processes migrate a guest over TLS. */
@Tag(Suite.GUESTS)
class LiveMigrationTest extends TwoNodes {
  @Test
  void aRunningGuestMovesAndComesBack() throws Exception {
    // A QEMU that was given a certificate must drop it when its guest continues without TLS.
    for (MigrationOptions terms :
        List.of(
            TERMS, TERMS.encrypted(false), TERMS.sending(true, false), TERMS.encrypted(false))) {
      source.liveMigration().migrate(VM, NODE2, terms, false, progress);
      assertThat(state(destination)).isEqualTo("running");
      assertThat(source.driver().running(VM)).isFalse();
      await().atMost(LIMIT).until(() -> destination.config(VM).get("lock").isEmpty());
      way.set(new Direct(source));
      destination.liveMigration().migrate(VM, NODE1, terms, false, progress);
      assertThat(state(source)).isEqualTo("running");
      await().atMost(LIMIT).until(() -> source.config(VM).get("lock").isEmpty());
      way.set(new Direct(destination));
    }
    log.forEach(System.out::println);
    assertThat(source.liveMigration().forecast(VM).memoryBytes()).isGreaterThan(0);
    assertThat(log).anyMatch(line -> line.startsWith("migration finished successfully"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPausedGuestMovesAndComesBackWithoutRunning(boolean localDisks) throws Exception {
    source.driver().stop(VM, false, Progress.SILENT);
    String disk = (localDisks ? "own" : "store") + ":0.01,format=qcow2";
    source
        .changes()
        .set(
            VM,
            ConfigChange.set(
                Map.of(
                    "scsi1",
                    disk,
                    "virtio1",
                    disk + ",iothread=1",
                    "ide2",
                    "none,media=cdrom",
                    "ide0",
                    "store:cloudinit")),
            progress);
    source.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    source.machines().pause(VM, true, false);
    String counter = source.machines().monitor(VM, "xp /1wx 0x46c"); // the BIOS's timer ticks
    MigrationOptions terms = localDisks ? TERMS.withLocalDisks() : TERMS;

    source.liveMigration().migrate(VM, NODE2, terms, false, progress);

    assertThat(state(destination)).isEqualTo("paused");
    assertThat(source.driver().running(VM)).isFalse();
    await().atMost(LIMIT).until(() -> destination.config(VM).get("lock").isEmpty());
    assertThat(
            destination
                .machines()
                .monitor(VM, "qemu-io -d /machine/peripheral/scsi1 \"write 0 512\""))
        .isBlank();
    way.set(new Direct(source));
    destination.liveMigration().migrate(VM, NODE1, terms, false, progress);
    assertThat(state(source)).isEqualTo("paused");
    assertThat(source.machines().monitor(VM, "xp /1wx 0x46c")).isEqualTo(counter);
    await().atMost(LIMIT).until(() -> source.config(VM).get("lock").isEmpty());
    source.machines().pause(VM, false, false);
    writes("run1");
  }

  @Test
  void aPausedGuestWhoseDiskIsLockedOnTheTargetComesBack() throws Exception {
    source.machines().pause(VM, true, false);
    Path disk =
        dir.resolve(
            source
                .machines()
                .monitor(VM, "info block")
                .replaceFirst("(?s).*?(" + Pattern.quote(dir.toString()) + "[^ \"]*).*", "$1"));
    way.set(
        new Disturbed(new Direct(destination), () -> {}, () -> {}) {
          @Override
          public Resumption resume(Migration migration) throws IOException {
            try (FileChannel other = FileChannel.open(disk, StandardOpenOption.READ)) {
              await()
                  .atMost(LIMIT)
                  .until(() -> Files.exists(dir.resolve("pve/nodes/node2/qemu-server/100.conf")));
              var unused = other.lock(101, 1, true); // as a QEMU that writes to the image
              return super.resume(migration);
            }
          }
        });
    assertThatThrownBy(() -> source.liveMigration().migrate(VM, NODE2, TERMS, false, progress))
        .hasMessageContaining("stays on this node");
    assertThat(state(source)).isEqualTo("paused");
  }

  @Test
  void aPausedGuestStaysPausedAfterAFailedCommitAndCanMigrateAgain() throws Exception {
    source.machines().pause(VM, true, false);
    way.set(new Disturbed(new Direct(destination), () -> quorate = false, () -> {}));
    assertThatThrownBy(() -> source.liveMigration().migrate(VM, NODE2, TERMS, false, progress))
        .hasMessageContaining("no quorum");
    assertThat(state(source)).isEqualTo("paused");
    quorate = true;
    way.set(new Direct(destination));
    source.liveMigration().migrate(VM, NODE2, TERMS, false, progress);
    assertThat(state(destination)).isEqualTo("paused");
  }

  @Test
  void aVirtioNicSurvivesAResetAfterAMigration() throws Exception {
    source.driver().stop(VM, false, Progress.SILENT);
    // The network boot code would reset the NIC.
    Map<String, String> nic = Map.of("net0", "virtio", "args", "-global virtio-net-pci.romfile=");
    source.changes().set(VM, ConfigChange.set(nic), Progress.SILENT);
    source.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    Matcher bar = Pattern.compile("Ethernet[^B]*BAR0: I/O at (0x\\w{4}) ").matcher("");
    await().atMost(LIMIT).until(() -> bar.reset(source.machines().monitor(VM, "info pci")).find());
    String features = "/w " + (Integer.decode(bar.group(1)) + 4);
    // As Linux does, accept VIRTIO_NET_F_CTRL_VQ and VIRTIO_NET_F_GUEST_ANNOUNCE.
    assertThat(source.machines().monitor(VM, "o " + features + " 0x220000")).isBlank();
    source.liveMigration().migrate(VM, NODE2, TERMS, false, progress);
    assertThat(destination.machines().monitor(VM, "i " + features)).contains("0x00220000");
    assertThat(destination.machines().monitor(VM, "system_reset")).isBlank();
    await()
        .atMost(LIMIT)
        .until(() -> !destination.machines().monitor(VM, "i " + features).contains("0x00220000"));
    assertThat(state(destination)).isEqualTo("running");
  }

  @Test
  void whatCameWhileItRanMovesToo() throws Exception {
    source.driver().stop(VM, false, Progress.SILENT);
    Map<String, String> room =
        Map.of("cores", "2", "vcpus", "1", "hotplug", "disk,network,cpu,memory");
    source.changes().set(VM, ConfigChange.set(room), Progress.SILENT);
    source.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    source
        .changes()
        .set(
            VM,
            ConfigChange.set(
                Map.of(
                    "net2",
                    "virtio",
                    "scsi1",
                    "store:0.01",
                    "virtio4",
                    "store:0.01",
                    "vcpus",
                    "2",
                    "memory",
                    "144")),
            progress);
    assertThat(source.config(VM).pending().isEmpty()).as("%s", log).isTrue();
    source.liveMigration().migrate(VM, NODE2, TERMS, false, progress);
    assertThat(state(destination)).isEqualTo("running");
    way.set(new Direct(source));
    await().atMost(LIMIT).until(() -> destination.config(VM).get("lock").isEmpty());
    destination.liveMigration().migrate(VM, NODE1, TERMS, false, progress);
    assertThat(state(source)).isEqualTo("running");
  }

  @Test
  void whatTheOtherNodeLacksIsSaidBeforeAnythingIsDone() throws Exception {
    Files.createDirectories(dir.resolve("pve/mapping"));
    Path names = dir.resolve("pve/mapping/dir.cfg");
    Files.writeString(names, "data\n\tmap node=node1,path=/srv\n");
    source.driver().stop(VM, false, Progress.SILENT);
    source.changes().set(VM, ConfigChange.set(Map.of("virtiofs0", "data")), Progress.SILENT);
    assertThat(
            source.migrationConditions().forecast(VM, source.config(VM), NODE2, false, TERMS).all())
        .map(Message::text)
        .containsExactly("virtiofs0: mapping 'data' has no entry for node 'node2': add one");
  }

  private static int version(Path qemu) throws Exception {
    return HostProbe.of(qemu).host().version().major();
  }

  @Test
  @Tag(Suite.OTHER_QEMU)
  void aGuestMovesToANodeWhoseQemuIsNewer() throws Exception {
    Path system = TestedQemu.SYSTEMS;
    assumeTrue(version(TestedQemu.BINARY) != version(system), "only one QEMU is tested");
    boolean newer = version(TestedQemu.BINARY) > version(system);
    source.driver().stop(VM, false, Progress.SILENT);
    source = node(NODE1, "run1", newer ? system : TestedQemu.BINARY);
    destination = node(NODE2, "run2", newer ? TestedQemu.BINARY : system);
    way.set(new Direct(destination));
    source.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    source.liveMigration().migrate(VM, NODE2, TERMS, false, progress);
    assertThat(state(destination)).isEqualTo("running");
    writes("run2");
  }

  private ProcessHandle qemu(String run) {
    try {
      String pid = Files.readString(dir.resolve(run).resolve("qemu-server/100.pid")).strip();
      return ProcessHandle.of(Long.parseLong(pid)).orElseThrow();
    } catch (IOException gone) {
      throw new IllegalStateException(gone);
    }
  }

  private void stays(String why) throws Exception {
    assertThatThrownBy(() -> source.liveMigration().migrate(VM, NODE2, TERMS, false, progress))
        .isInstanceOf(IOException.class)
        .hasMessageStartingWith("migration aborted, VM 100 stays on this node: ")
        .hasMessageContaining(why);
    assertThat(state(source)).isEqualTo("running");
    assertThat(source.config(VM).get("lock")).isEmpty();
    assertThat(destination.driver().running(VM)).isFalse();
    assertThat(dir.resolve("run2/qemu-server")).isEmptyDirectory();
  }

  @Test
  void withoutQuorumAtTheCommitTheGuestGoesOnWhereItWas() throws Exception {
    way.set(new Disturbed(new Direct(destination), () -> quorate = false, () -> {}));
    stays("no quorum");
    quorate = true;
  }

  @Test
  void aGuestThatWasHeldMeanwhileIsNotHandedOver() throws Exception {
    HoldRecords records = HoldRecords.below(dir.resolve("run1"));
    Runnable hold =
        () ->
            assertThatCode(
                    () -> {
                      records.begin(GuestType.VM.service(VM));
                      records.end(GuestType.VM.service(VM), "");
                    })
                .doesNotThrowAnyException();
    way.set(new Disturbed(new Direct(destination), hold, () -> {}));
    stays("was held during the migration");
  }

  @Test
  void theLockOfADiscardedGuestIsLeftToTheRecovery() throws Exception {
    HoldRecords records = HoldRecords.below(dir.resolve("run1"));
    QemuProcess qemu = QemuProcess.find(new RunFiles(dir + "/run1/qemu-server"), VM).orElseThrow();
    Runnable discard =
        () ->
            assertThatCode(
                    () -> {
                      records.begin(GuestType.VM.service(VM));
                      qemu.kill();
                      assertThat(qemu.awaitExit(LIMIT)).isTrue();
                      records.end(GuestType.VM.service(VM), "discarded");
                    })
                .doesNotThrowAnyException();
    way.set(new Disturbed(new Direct(destination), discard, () -> {}));
    assertThatThrownBy(() -> source.liveMigration().migrate(VM, NODE2, TERMS, false, progress))
        .hasMessageStartingWith("migration aborted");
    assertThat(source.config(VM).get("lock")).contains("migrate");
    assertThat(destination.driver().running(VM)).isFalse();
  }

  @Test
  void aTargetThatRefusesChangesNothing() throws Exception {
    Files.delete(dir.resolve("pve/nodes/node2/pve-ssl.key"));
    stays("pve-ssl.key' is missing");
  }

  /** The migration retries for a minute. */
  @Test
  void aNodeWhoseDaemonIsStartingIsNotRefusedBeforehand() {
    InvocationHandler starting =
        (proxy, method, arguments) -> {
          throw new TargetNode.Unreachable(Message.verbatim("node2: Connection refused"));
        };
    way.set(
        (TargetNode)
            Proxy.newProxyInstance(
                TargetNode.class.getClassLoader(), new Class<?>[] {TargetNode.class}, starting));
    assertThatCode(() -> source.migrationConditions().check(VM, NODE2, false))
        .doesNotThrowAnyException();
  }

  @Test
  void aNodeWithAnothersCertificateIsSentNothing() throws Exception {
    for (String file : List.of("pve-ssl.pem", "pve-ssl.key")) {
      Files.copy(
          dir.resolve("pve/nodes/node1").resolve(file),
          dir.resolve("pve/nodes/node2").resolve(file),
          StandardCopyOption.REPLACE_EXISTING);
    }
    stays("the migration stream ended");
  }

  @Test
  void aGuestWhoseNewQemuDiedComesBack() throws Exception {
    way.set(
        new Disturbed(
            new Direct(destination),
            () -> {},
            () -> {
              assertThat(dir.resolve("pve/nodes/node2/qemu-server/100.conf"))
                  .as("the commit")
                  .exists();
              ProcessHandle there = qemu("run2");
              there.destroyForcibly();
              await().atMost(LIMIT).until(() -> !there.isAlive());
            }));
    stays("could not resume the VM");
    assertThat(source.configs().everywhere().get(VM)).isEqualTo(NODE1);
  }

  /** A connection to a target whose QEMU has the complete state but cannot acknowledge it. */
  private static final class Muffled implements TargetNode {
    private final TargetNode way;
    private final boolean answers;
    private final AtomicReference<StreamProxy> proxy = new AtomicReference<>();

    Muffled(TargetNode way, boolean answers) {
      this.way = way;
      this.answers = answers;
    }

    @Override
    public StreamAddress prepare(
        Migration migration, RunningHardware hardware, StreamOptions options) throws IOException {
      StreamOptions oneConnection = options.offeringMultifd(false);
      proxy.set(new StreamProxy(way.prepare(migration, hardware, oneConnection)));
      return proxy.get().streamAddress();
    }

    @Override
    public void tell(Migration migration) throws IOException {
      if (!answers) {
        throw new Unreachable(Message.verbatim("silent"));
      }
      way.tell(migration);
    }

    @Override
    public Resumption resume(Migration migration) throws IOException {
      return way.resume(migration);
    }

    @Override
    public boolean drop(Migration migration) throws IOException {
      return way.drop(migration);
    }
  }

  private static String loaded(QmpClient qmp) throws Exception {
    return qmp.execute("query-status", LIMIT).path("status").asString("")
        + " "
        + qmp.execute("query-migrate", LIMIT).path("status").asString("");
  }

  /** Writes to the guest's disk as the guest itself would. */
  private void writes(String run) throws Exception {
    Path socket = dir.resolve(run).resolve("qemu-server/100.qmp");
    try (QmpClient qmp = QmpClient.connect(socket, LIMIT)) {
      String write = "qemu-io -d /machine/peripheral/virtio0/virtio-backend \"write 0 512\"";
      qmp.execute("human-monitor-command", Map.of("command-line", write), LIMIT);
      assertThat(qmp.execute("query-status", LIMIT).path("status").asString(""))
          .isEqualTo("running");
    }
  }

  @Test
  void aStreamThatIsCutAtItsLastMomentLeavesTheGuestItsDisks() throws Exception {
    Muffled muffled = new Muffled(new Direct(destination), true);
    way.set(muffled);
    Thread cut =
        Thread.ofPlatform()
            .start(() -> {
              Path socket = dir.resolve("run2/qemu-server/100.qmp");
              await().atMost(LIMIT).until(() -> muffled.proxy.get() != null);
              await()
                  .atMost(LIMIT)
                  .ignoreExceptions()
                  .until(() -> {
                    try (QmpClient qmp = QmpClient.connect(socket, LIMIT)) {
                      return loaded(qmp).equals("paused completed");
                    }
                  });
              try {
                muffled.proxy.get().close();
              } catch (IOException closed) {
                throw new IllegalStateException(closed);
              }
            });
    stays("the migration stream ended");
    cut.join();
    writes("run1");
  }

  @Test
  void aTargetThatFallsSilentAtTheLastMomentDoesNotKeepTheGuestStandingStill() throws Exception {
    Muffled muffled = new Muffled(new Direct(destination), false);
    way.set(muffled);
    stays("node 'node2' became unreachable");
    writes("run1");
    muffled.proxy.get().close();
  }

  @Test
  void severalGuestsMayBeOnTheirWayAtOnce() throws Exception {
    Path config = dir.resolve("pve/nodes/node1/qemu-server/100.conf");
    Files.writeString(config, Files.readString(config) + "lock: migrate\n");
    String line = Files.readString(Path.of("/proc/" + qemu("run1").pid() + "/cmdline"));
    RunningHardware hardware = RunningHardware.of(List.of(line.split("\0")));
    Migration migration = new Migration(VM, MigrationId.of(1), NODE1);
    StreamAddress first =
        destination.liveMigration().prepare(migration, hardware, StreamOptions.USUAL);
    WiredMigration third = node(NODE2, "run3");
    StreamAddress second = third.liveMigration().prepare(migration, hardware, StreamOptions.USUAL);
    assertThat(second.port())
        .isGreaterThan(first.port())
        .isLessThanOrEqualTo(StreamAddress.LAST_PORT);
    assertThat(third.liveMigration().drop(VM, migration.id())).isTrue();
    assertThat(destination.liveMigration().drop(VM, migration.id())).isTrue();
  }

  @Test
  void aStartEndsAQemuThatWaits() throws Exception {
    Path config = dir.resolve("pve/nodes/node1/qemu-server/100.conf");
    Files.writeString(config, Files.readString(config) + "lock: migrate\n");
    String line = Files.readString(Path.of("/proc/" + qemu("run1").pid() + "/cmdline"));
    RunningHardware hardware = RunningHardware.of(List.of(line.split("\0")));
    StreamAddress streamAddress =
        destination
            .liveMigration()
            .prepare(new Migration(VM, MigrationId.of(1), NODE1), hardware, StreamOptions.USUAL);
    assertThat(streamAddress.port()).isBetween(StreamAddress.FIRST_PORT, StreamAddress.LAST_PORT);
    assertThat(destination.driver().running(VM)).as("it waits").isFalse();
    ProcessHandle waiting = qemu("run2");
    source.driver().stop(VM, true, Progress.SILENT);
    Files.move(config, dir.resolve("pve/nodes/node2/qemu-server/100.conf"));
    destination.driver().start(VM, StartOptions.DEFAULT.withIgnoreLock(true), Progress.SILENT);
    assertThat(state(destination)).isEqualTo("running");
    assertThat(qemu("run2").pid()).isNotEqualTo(waiting.pid());
  }

  @Test
  void aSourceIsNotToldThatNothingIsLeftWhileAQemuLives() throws Exception {
    MigrationId unknown = MigrationId.of(7);
    assertThat(destination.liveMigration().drop(VM, unknown)).as("none is here").isTrue();
    source.liveMigration().migrate(VM, NODE2, TERMS, false, progress);
    await().atMost(LIMIT).until(() -> destination.config(VM).get("lock").isEmpty());
    assertThat(destination.liveMigration().drop(VM, unknown)).as("it is its guest").isFalse();
    Path file = dir.resolve("pve/nodes/node2/qemu-server/100.conf");
    Files.move(file, dir.resolve("pve/nodes/node1/qemu-server/100.conf"));
    quorate = false;
    assertThatThrownBy(() -> destination.liveMigration().drop(VM, unknown))
        .isInstanceOf(IOException.class);
    assertThat(destination.driver().running(VM)).as("what is not seen may be this node's").isTrue();
    quorate = true;
    assertThat(destination.liveMigration().drop(VM, unknown)).isTrue();
    assertThat(destination.driver().running(VM)).isFalse();
  }

  @Test
  void aGuestThatEndsWhileNothingCanBeWrittenIsUnlockedLater() throws Exception {
    Path directory = dir.resolve("run1/qemu-server");
    records("run1").beginOutgoing(VM, new Entry(NODE2, MigrationId.of(1))).close();
    Path outgoing = dir.resolve("run1/quorate/operations/migration-outgoing.100.json");
    ProcessHandle qemu = qemu("run1");
    qemu.destroyForcibly();
    await().atMost(LIMIT).until(() -> !qemu.isAlive());
    await().during(Duration.ofSeconds(7)).atMost(LIMIT).until(() -> Files.exists(outgoing));
    Path config = dir.resolve("pve/nodes/node1/qemu-server/100.conf");
    Files.writeString(config, Files.readString(config) + "lock: migrate\n");
    NextDaemon.start(source);
    await().atMost(LIMIT).until(() -> source.config(VM).get("lock").isEmpty());
    await().atMost(LIMIT).until(() -> !Files.exists(outgoing));
    await().atMost(LIMIT).untilAsserted(() -> assertThat(directory).isEmptyDirectory());
  }

  @Test
  void aTargetThatHeardOfNothingRemembersAndStartsTheGuestAtOnce() throws Exception {
    Path config = dir.resolve("pve/nodes/node1/qemu-server/100.conf");
    source.driver().stop(VM, true, Progress.SILENT);
    Path mark = dir.resolve("run2/qemu-server/100.incoming");

    records("run2").writeIncoming(VM, new Entry(NODE1, MigrationId.of(1)));
    Files.writeString(config, Files.readString(config) + "lock: migrate\n");
    Files.move(config, dir.resolve("pve/nodes/node2/qemu-server/100.conf"));
    assertThat(destination.liveMigration().resume(VM, MigrationId.of(1), true))
        .as("it never ran here")
        .isEqualTo(TargetNode.Resumption.RETURNED);
    assertThat(config).exists();
    records("run2").writeIncoming(VM, new Entry(NODE1, MigrationId.of(1)));
    Files.move(config, dir.resolve("pve/nodes/node2/qemu-server/100.conf"));
    destination.driver().start(VM, StartOptions.DEFAULT.withIgnoreLock(true), Progress.SILENT);
    assertThat(destination.driver().running(VM)).isTrue();
    assertThat(mark).doesNotExist();
    assertThat(records("run2").incoming(VM)).isEmpty();
  }

  @Test
  void aTargetThatEndedItsQemuForSilenceStillKnowsThatTheGuestNeverRanThere() throws Exception {
    Path config = dir.resolve("pve/nodes/node1/qemu-server/100.conf");
    Files.writeString(config, Files.readString(config) + "lock: migrate\n");
    String line = Files.readString(Path.of("/proc/" + qemu("run1").pid() + "/cmdline"));
    RunningHardware hardware = RunningHardware.of(List.of(line.split("\0")));
    Migration migration = new Migration(VM, MigrationId.of(1), NODE1);
    var unused = destination.liveMigration().prepare(migration, hardware, StreamOptions.USUAL);
    ProcessHandle waiting = qemu("run2");
    NextDaemon.start(destination);
    await().atMost(IncomingState.SILENCE_MAX.plus(LIMIT)).until(() -> !waiting.isAlive());
    Files.move(config, dir.resolve("pve/nodes/node2/qemu-server/100.conf"));
    assertThat(destination.liveMigration().resume(VM, migration.id(), true))
        .isEqualTo(TargetNode.Resumption.RETURNED);
    assertThat(config).exists();
    assertThat(destination.liveMigration().drop(VM, migration.id())).isTrue();
    assertThat(dir.resolve("run2/qemu-server")).isEmptyDirectory();
    assertThat(records("run2").has(VM)).isFalse();
  }

  @Test
  void conditionsAreSaidBeforeAnythingIsDone() {
    assertThatThrownBy(() -> source.migrationConditions().check(VM, NODE1, false))
        .hasMessage("VM 100 is already on node 'node1'");
    assertThatThrownBy(() -> source.migrationConditions().check(VM, new NodeName("node9"), false))
        .isInstanceOf(Refused.class)
        .hasMessageContaining("node9");
  }

  private MigrationRecords records(String run) {
    GuestSettings settings = TestedQemu.settings(NODE1, dir.resolve("pve"), dir.resolve(run));
    return new MigrationRecords(settings.openJournal(), new RunFiles(settings.run().toString()));
  }

  @Test
  void aGuestWhosePageCacheCannotBeWrittenStaysOnItsNode() throws Exception {
    Path record = Files.writeString(dir.resolve("run1/qemu-server/100.writes/1.target"), "damaged");
    assertThatThrownBy(() -> source.liveMigration().migrate(VM, NODE2, TERMS, false, progress))
        .hasMessageContaining("cannot flush the VM's disks");
    assertThat(source.driver().status(VM).run().orElseThrow().runState()).isEqualTo("running");
    Files.delete(record);
  }
}
