package org.quorate.migration.live;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.blocks.BlockLayer;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.StartOptions;
import org.quorate.guest.clone.GuestClones;
import org.quorate.guest.moving.Migration;
import org.quorate.linux.process.Program;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.migration.MigrationOptions;
import org.quorate.migration.TargetStorages;
import org.quorate.migration.TwoNodes;
import org.quorate.migration.WiredMigration;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.VolumeRemoval;
import org.quorate.testing.Suite;
import org.quorate.vm.DiskWriter;
import org.quorate.vm.recovery.NextDaemon;

/** Tests live migration with local disks. */
@Tag(Suite.GUESTS)
class LocalDisksTest extends TwoNodes {
  /** Adds local disks, and restarts the guest. */
  private void withOwnDisks() throws Exception {
    source.driver().stop(VM, false, Progress.SILENT);
    source
        .changes()
        .set(
            VM,
            ConfigChange.set(
                Map.of("scsi0", "own:0.01,format=qcow2", "virtio1", "own:0.01,iothread=1")),
            Progress.SILENT);
    source.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
  }

  private static void write(WiredMigration node, String pattern) throws Exception {
    for (String device : List.of("scsi0", "virtio1/virtio-backend")) {
      for (String command : List.of("write " + pattern, "flush")) {
        String line = "qemu-io -d /machine/peripheral/" + device + " \"" + command + "\"";
        assertThat(node.machines().monitor(VM, line)).isEmpty();
      }
    }
  }

  private void read(NodeName node, String pattern) throws Exception {
    read(node, pattern, "vm-100-disk-0.qcow2", "vm-100-disk-1.raw");
  }

  private void read(NodeName node, String pattern, String... files) throws Exception {
    for (String file : files) {
      Path disk = dir.resolve("own-" + node + "/images/100/" + file);
      Program.Result read =
          Program.run(
              List.of(
                  "qemu-io",
                  "-r",
                  "-U",
                  "-f",
                  file.replaceFirst(".*\\.", ""),
                  "-c",
                  "read " + pattern,
                  disk.toString()),
              LIMIT);
      assertThat(read.output()).as(file + read.errors()).contains("ops").doesNotContain("failed");
    }
  }

  @Test
  void disksThatOnlyTheSourceHasMoveWithTheGuest() throws Exception {
    withOwnDisks();
    write(source, "-P 5 1M 1M");
    assertThatThrownBy(() -> source.liveMigration().migrate(VM, NODE2, TERMS, false, progress))
        .hasMessageContaining("on local storage");
    source.liveMigration().migrate(VM, NODE2, TERMS.withLocalDisks(), false, progress);
    assertThat(state(destination)).isEqualTo("running");
    await().atMost(LIMIT).until(() -> destination.config(VM).get("lock").isEmpty());
    assertThat(dir.resolve("own-node1/images")).isEmptyDirectory();
    write(destination, "-P 6 3M 1M");
    read(NODE2, "-P 5 1M 1M");
    read(NODE2, "-P 6 3M 1M");
    way.set(new Direct(source));
    destination.liveMigration().migrate(VM, NODE1, TERMS.withLocalDisks(), false, progress);
    await().atMost(LIMIT).until(() -> source.config(VM).get("lock").isEmpty());
    read(NODE1, "-P 6 3M 1M");
    assertThat(dir.resolve("own-node2/images")).isEmptyDirectory();
  }

  /** A first mirror skips zeros, and a second one takes over while the guest keeps writing. */
  @ParameterizedTest
  @ValueSource(strings = {"qcow2", "raw"})
  void everyWriteDuringTheCopyArrives(String format) throws Exception {
    source.driver().stop(VM, false, Progress.SILENT);
    Map<String, String> options = Map.of("scsi0", "own:0.00390625,format=" + format);
    source.changes().set(VM, ConfigChange.set(options), Progress.SILENT);
    source.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    DiskWriter writer = new DiskWriter(dir.resolve("run1/qemu-server/100.qmp"), "scsi0");

    source.liveMigration().migrate(VM, NODE2, TERMS.withLocalDisks(), false, progress);

    await().atMost(LIMIT).until(() -> destination.config(VM).get("lock").isEmpty());
    writer.requireAllIn(dir.resolve("own-node2/images/100/vm-100-disk-0." + format));
  }

  /**
   * The target's QEMU has such a disk in its I/O thread from the start. QEMU 7.2 then aborts if the
   * source disconnects before the target has closed its exports.
   */
  @Test
  void aScsiDiskWithAnIoThreadArrivesAlthoughTheSourceEndsFirst() throws Exception {
    source.driver().stop(VM, false, Progress.SILENT);
    Map<String, String> options =
        Map.of("scsihw", "virtio-scsi-single", "scsi0", "own:0.01,iothread=1");
    source.changes().set(VM, ConfigChange.set(options), Progress.SILENT);
    Path disk = dir.resolve("own-node1/images/100/vm-100-disk-0.raw");
    List<String> write = List.of("qemu-io", "-f", "raw", "-c", "write -P 5 1M 1M", disk.toString());
    assertThat(Program.run(write, LIMIT).output()).contains("ops");
    source.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    long pid = source.driver().status(VM).run().orElseThrow().pid();
    ProcessHandle qemu = ProcessHandle.of(pid).orElseThrow();
    way.set(
        new Disturbed(way.get(), () -> {}, () -> {}) {
          @Override
          public Resumption resume(Migration migration) throws IOException {
            if (qemu.isAlive()) {
              await().atMost(LIMIT).until(() -> destination.configs().read(VM).isPresent());
              quorate = false;
              assertThatThrownBy(() -> super.resume(migration)).hasMessageContaining("no quorum");
              qemu.destroyForcibly();
              await().atMost(LIMIT).until(() -> !qemu.isAlive());
              quorate = true;
            }
            return super.resume(migration);
          }
        });

    source.liveMigration().migrate(VM, NODE2, TERMS.withLocalDisks(), false, progress);

    assertThat(state(destination)).isEqualTo("running");
    read(NODE2, "-P 5 1M 1M", "vm-100-disk-0.raw");
  }

  /** The copy of scsi0 on the target, before its adoption. */
  private Path arriving() throws IOException {
    try (Stream<Path> files = Files.list(dir.resolve("own-node2/images/100"))) {
      return files.filter(file -> file.toString().contains("scsi0")).findAny().orElseThrow();
    }
  }

  private void migrate(boolean live) throws Exception {
    if (live) {
      source.liveMigration().migrate(VM, NODE2, TERMS.withLocalDisks(), false, progress);
    } else {
      source.driver().stop(VM, false, Progress.SILENT);
      source.offlineMigration().migrate(VM, NODE2, TERMS.withLocalDisks(), false, progress);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aCopyCannotBeFreedWhileItArrives(boolean live) throws Exception {
    withOwnDisks();
    write(source, "-P 5 1M 1M");
    VolumeRemoval removal = new VolumeRemoval(destination.runtime.storages, _ -> Optional.empty());
    AtomicReference<Throwable> answer = new AtomicReference<>();
    way.set(
        new Disturbed(way.get(), () -> {}, () -> {}) {
          @Override
          public void confirmDisks(Migration migration) throws IOException {
            VolumeId copy = VolumeId.parse("own:100/" + arriving().getFileName());
            answer.set(catchThrowable(() -> removal.remove(copy, Progress.SILENT)));
            super.confirmDisks(migration);
          }
        });

    migrate(live);

    assertThat(answer.get()).hasMessageContaining("is in use by");
    read(NODE2, "-P 5 1M 1M");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aGuestStaysIfItsCopyIsReplacedBeforeTheHandover(boolean live) throws Exception {
    withOwnDisks();
    write(source, "-P 5 1M 1M");
    way.set(
        new Disturbed(way.get(), () -> {}, () -> {}) {
          @Override
          public void confirmDisks(Migration migration) throws IOException {
            Path other = Files.copy(arriving(), dir.resolve("other-file"));
            Files.move(other, arriving(), StandardCopyOption.REPLACE_EXISTING);
            super.confirmDisks(migration);
          }
        });

    assertThatThrownBy(() -> migrate(live)).hasMessageContaining("removed or replaced");

    assertThat(source.config(VM).get("lock")).isEmpty();
    read(NODE1, "-P 5 1M 1M");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theOriginalsStayIfTheTargetCannotAdoptItsCopies(boolean live) throws Exception {
    withOwnDisks();
    write(source, "-P 5 1M 1M");
    way.set(
        new Disturbed(way.get(), () -> {}, () -> {}) {
          @Override
          public void confirmDisks(Migration migration) throws IOException {
            super.confirmDisks(migration);
            Files.delete(arriving());
          }
        });

    assertThatThrownBy(() -> migrate(live)).hasMessageContaining("are kept on node 'node1'");

    read(NODE1, "-P 5 1M 1M");
  }

  /** Where a disk is, by the guest's configuration. */
  private String disk(WiredMigration node, String key) throws Exception {
    return node.config(VM).get(key).orElseThrow().replaceFirst(",.*", "");
  }

  private void nothingIsLeft(String... storages) {
    for (String storage : storages) {
      Path images = dir.resolve(storage + "/images");
      assertThat(images.toFile().list())
          .satisfiesAnyOf(list -> assertThat(list).isNull(), list -> assertThat(list).isEmpty());
    }
    for (String run : List.of("run1", "run2")) {
      assertThat(dir.resolve(run + "/quorate/operations"))
          .satisfiesAnyOf(
              records -> assertThat(records).doesNotExist(),
              records -> assertThat(records).isEmptyDirectory());
    }
  }

  @Test
  void disksGoToOtherStoragesWithARunningGuestAndWithAStoppedOne() throws Exception {
    withOwnDisks();
    write(source, "-P 5 1M 1M");
    // The storages are mapped to other names, and one shared disk is moved too.
    TargetStorages there = TargetStorages.parse("own:other,store:own");
    source.liveMigration().migrate(VM, NODE2, TERMS.withLocalDisks(there), false, progress);
    assertThat(disk(destination, "scsi0")).isEqualTo("other:100/vm-100-disk-0.qcow2");
    assertThat(disk(destination, "virtio1")).isEqualTo("other:100/vm-100-disk-1.raw");
    // Not 0 or 1: the configuration still used those names for the source's local disks.
    assertThat(disk(destination, "virtio0")).isEqualTo("own:100/vm-100-disk-2.raw");
    nothingIsLeft("own-node1", "store");
    write(destination, "-P 6 3M 1M");
    destination.driver().stop(VM, false, Progress.SILENT);

    way.set(new Direct(source));
    TargetStorages back = TargetStorages.parse("other:own,own:store");
    destination.offlineMigration().migrate(VM, NODE1, TERMS.withLocalDisks(back), false, progress);
    assertThat(source.config(VM).get("lock")).isEmpty();
    assertThat(disk(source, "scsi0")).isEqualTo("own:100/vm-100-disk-0.qcow2");
    assertThat(disk(source, "virtio0")).isEqualTo("store:100/vm-100-disk-0.raw");
    read(NODE1, "-P 5 1M 1M");
    read(NODE1, "-P 6 3M 1M");
    nothingIsLeft("own-node2", "other-node2");
    source.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    assertThat(state(source)).isEqualTo("running");
  }

  @Test
  void aStoppedGuestStaysWithItsDisksWhenTheyCannotBeCopied() throws Exception {
    withOwnDisks();
    source.driver().stop(VM, false, Progress.SILENT);
    String before = source.config(VM).text();
    way.set(
        new Disturbed(new Direct(destination), () -> {}, () -> {}) {
          @Override
          public int openDisks(Migration migration, Optional<String> network) throws IOException {
            int unused = super.openDisks(migration, network);
            return 1; // nobody listens there
          }
        });
    MigrationOptions other = TERMS.withLocalDisks(TargetStorages.parse("other"));
    assertThatThrownBy(() -> source.offlineMigration().migrate(VM, NODE2, other, false, progress))
        .isInstanceOf(IOException.class);
    assertThat(source.config(VM).text()).isEqualTo(before);
    nothingIsLeft("own-node2", "other-node2");
    source.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
  }

  @Test
  void aLinkedCloneLeavesItsTemplateBehind() throws Exception {
    VmId template = new VmId(101);
    source.driver().stop(VM, false, Progress.SILENT);
    source.driver().destroy(VM, true, false, Progress.SILENT);
    source
        .creation()
        .create(
            template, Map.of("memory", "16", "scsi0", "own:0.01,format=qcow2"), Progress.SILENT);
    Path disk = dir.resolve("own-node1/images/101/vm-101-disk-0.qcow2");
    List<String> written = List.of("qemu-io", "-c", "write -P 5 1M 1M", disk.toString());
    assertThat(Program.run(written, LIMIT).output()).contains("ops");
    source.clones().template(template, Progress.SILENT);
    Optional<String> same = Optional.empty();
    GuestClones.Request linked =
        new GuestClones.Request(VM, same, same, same, Optional.empty(), Optional.empty(), false);
    source.clones().clone(template, linked, Progress.SILENT);
    assertThat(source.config(VM).get("scsi0").orElseThrow()).startsWith("own:101/base-101-disk-0");
    source.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    source.liveMigration().migrate(VM, NODE2, TERMS.withLocalDisks(), false, progress);
    await().atMost(LIMIT).until(() -> destination.config(VM).get("lock").isEmpty());
    assertThat(destination.config(VM).get("scsi0").orElseThrow())
        .startsWith("own:100/vm-100-disk-0.qcow2,");
    read(NODE2, "-P 5 1M 1M", "vm-100-disk-0.qcow2");
    source.driver().destroy(template, true, false, Progress.SILENT);
    assertThat(dir.resolve("own-node1/images")).isEmptyDirectory();
  }

  @Test
  void disksStayWithAGuestThatStays() throws Exception {
    withOwnDisks();
    write(source, "-P 5 1M 1M");
    way.set(new Disturbed(new Direct(destination), () -> quorate = false, () -> {}));
    assertThatThrownBy(() ->
            source.liveMigration().migrate(VM, NODE2, TERMS.withLocalDisks(), false, progress))
        .hasMessageContaining("no quorum");
    quorate = true;
    assertThat(state(source)).isEqualTo("running");
    assertThat(dir.resolve("own-node2/images")).isEmptyDirectory();
    write(source, "-P 6 3M 1M");
    read(NODE1, "-P 6 3M 1M");
    assertThat(source.machines().monitor(VM, "info block-jobs")).contains("No active jobs");
    // A stale copy on the target is never mistaken for the guest's disk.
    Files.createDirectories(dir.resolve("own-node2/images/100"));
    Files.createFile(dir.resolve("own-node2/images/100/vm-100-disk-0.qcow2"));
    assertThatThrownBy(() ->
            source.liveMigration().migrate(VM, NODE2, TERMS.withLocalDisks(), false, progress))
        .hasMessageContaining("not a qcow2 file");
  }

  @Test
  void aMirrorThatCannotBeRemovedIsLeftToTheRecovery() throws Exception {
    withOwnDisks();
    BlockLayer blocks = source.runtime.processes.blocks(VM);
    way.set(
        new Disturbed(way.get(), () -> {}, () -> {}) {
          @Override
          public void confirmDisks(Migration migration) throws IOException {
            Uninterruptible.run(() ->
                blocks.add(
                    Map.of("driver", "raw", "node-name", "holder", "file", "leaving-scsi0")));
            throw new IOException("the target's storage has failed");
          }
        });
    assertThatThrownBy(() -> migrate(true)).hasMessageContaining("storage has failed");
    assertThat(state(source)).isEqualTo("running");

    blocks.remove("holder");
    NextDaemon.recoverOnce(source.recovery(), (_, _) -> {});

    assertThat(blocks.nodes()).noneMatch(node -> node.startsWith("leaving-"));
    assertThat(source.config(VM).get("lock")).isEmpty();
    assertThat(state(source)).isEqualTo("running");
  }

  @Test
  void aTargetThatFallsSilentWhileQemuConnectsDoesNotKeepTheGuestStandingStill() throws Exception {
    source.changes().set(VM, ConfigChange.set(Map.of("virtio3", "own:0.01")), Progress.SILENT);
    try (ServerSocket silent = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
      way.set(
          new Disturbed(way.get(), () -> {}, () -> {}) {
            @Override
            public int openDisks(Migration migration, Optional<String> network) {
              Thread.startVirtualThread(() ->
                  assertThatCode(() -> silent.accept().close())
                      .as("the probe")
                      .doesNotThrowAnyException());
              return silent.getLocalPort();
            }
          });

      assertThatThrownBy(() ->
              source.liveMigration().migrate(VM, NODE2, TERMS.withLocalDisks(), false, progress))
          .hasMessageContaining("cannot mirror the disks");

      assertThat(state(source)).isEqualTo("running");
      assertThat(dir.resolve("own-node2/images")).isEmptyDirectory();
    }
  }

  @Test
  void memoryAndDisksTakeTheFallbackNetwork() throws Exception {
    withOwnDisks();
    write(source, "-P 5 1M 1M");
    routes.fallback = true;
    source
        .liveMigration()
        .migrate(VM, NODE2, TERMS.withLocalDisks().encrypted(false), false, progress);
    assertThat(log)
        .contains("migration speed limit: 51200 KiB/s")
        .anyMatch(line -> line.matches("starting online.*\\(TLS\\)"));
    await().atMost(LIMIT).until(() -> destination.config(VM).get("lock").isEmpty());
    destination.driver().stop(VM, false, Progress.SILENT);
    way.set(new Direct(source));
    destination.offlineMigration().migrate(VM, NODE1, TERMS.withLocalDisks(), false, progress);
    read(NODE1, "-P 5 1M 1M");
    assertThat(routes.open).hasValue(0);
  }
}
