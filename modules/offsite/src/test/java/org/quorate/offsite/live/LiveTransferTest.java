package org.quorate.offsite.live;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.StartOptions;
import org.quorate.linux.process.Program;
import org.quorate.migration.TwoNodes;
import org.quorate.migration.WiredMigration;
import org.quorate.migration.live.TpmOfGuest;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.offsite.migration.GuestReceiver;
import org.quorate.offsite.migration.IncomingGuest;
import org.quorate.offsite.migration.MigratedVolume;
import org.quorate.offsite.migration.MigrationSession;
import org.quorate.offsite.wiring.OffsiteWiring;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;
import org.quorate.testing.Suite;
import org.quorate.tree.remote.GuestIdentity;
import org.quorate.tree.remote.Tunnel;
import org.quorate.vm.config.Drive;

/** Real QEMU processes migrate a VM through tunnels; the test takes the part of the handover. */
@Tag(Suite.GUESTS)
class LiveTransferTest extends TwoNodes {
  private static final VmId THERE = new VmId(200);
  private static final long MIB = 1 << 20;

  private final MemoryLink link = new MemoryLink();
  private long bytesPerSecond;

  private final class Session implements MigrationSession {
    final SortedMap<String, MigratedVolume> volumes = new TreeMap<>();
    final List<String> copied = new ArrayList<>();
    final GuestReceiver.Reception reception;

    /** The target gets the VM with these options instead, whose volumes it creates. */
    Session(Map<String, String> replaced) throws Exception {
      Map<String, String> options = new HashMap<>(source.config(VM).values());
      options.putAll(replaced);
      options.remove("meta");
      destination.creation().create(THERE, options, Progress.SILENT);
      Storages storages = new Storages(dir.resolve("pve/node1.cfg"), NODE1);
      SortedMap<String, MigratedVolume> arriving = new TreeMap<>();
      for (Drive drive : Drive.in(source.config(VM).values())) {
        if (!drive.cdrom()) {
          VolumeId id = drive.volume().orElseThrow();
          long bytes = storages.find(id).orElseThrow().size().bytes();
          volumes.put(drive.key(), new MigratedVolume(id, bytes));
          String there = destination.config(THERE).get(drive.key()).orElseThrow();
          VolumeId allocated = Drive.of(drive.key(), there).flatMap(Drive::volume).orElseThrow();
          arriving.put(drive.key(), new MigratedVolume(allocated, bytes));
        }
      }
      GuestIdentity identity = new GuestIdentity("0123456789abcdef");
      var guest =
          new IncomingGuest(identity, THERE, arriving, offsite(source).liveSender.describe(VM));
      reception = offsite(destination).liveReceiver.open(guest, progress);
    }

    FutureTask<Boolean> sending() {
      return new FutureTask<>(() -> {
        offsite(source).liveSender.send(this);
        return true;
      });
    }

    void moves() throws Exception {
      offsite(source).liveSender.send(this);
      reception.requireComplete(Set.copyOf(copied));
      offsite(destination).liveReceiver.activate(THERE, progress);
      offsite(source).liveSender.leave(VM, progress);
      assertThat(source.driver().running(VM)).isFalse();
      assertThat(log).noneMatch(line -> line.startsWith("WARN"));
    }

    @Override
    public VmId vmid() {
      return VM;
    }

    @Override
    public SortedMap<String, MigratedVolume> volumes() {
      return volumes;
    }

    @Override
    public Map<String, String> answer() {
      return reception.answer();
    }

    @Override
    public long bytesPerSecond() {
      return bytesPerSecond;
    }

    @Override
    public Progress progress() {
      return progress;
    }

    @Override
    public Tunnel tunnel() {
      return link.connect(reception);
    }

    @Override
    public void copy(Collection<String> keys) {
      copied.addAll(keys);
    }
  }

  private Session session() throws Exception {
    return new Session(Map.of("virtio0", "own:0.0625,format=qcow2"));
  }

  /** Restarts the VM with these options, and with a first disk of 64 MiB. */
  private void restartWith(Map<String, String> options) throws Exception {
    source.driver().stop(VM, false, Progress.SILENT);
    Map<String, String> all = new HashMap<>(options);
    all.put("virtio0", "own:0.0625");
    source.changes().set(VM, ConfigChange.set(all), Progress.SILENT);
    source.configs().write(VM, source.config(VM).without("unused0"));
    source.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
  }

  private void write(String device, String what) throws Exception {
    String line = "qemu-io -d /machine/peripheral/" + device + " \"write " + what + "\"";
    assertThat(source.machines().monitor(VM, line)).isEmpty();
  }

  private String stateThere() throws Exception {
    return destination.driver().status(THERE).run().orElseThrow().runState();
  }

  private Path file(WiredMigration node, VmId vmid, String key) throws Exception {
    var drive = Drive.of(key, node.config(vmid).get(key).orElseThrow()).orElseThrow();
    var name = node.settings().node();
    return new Storages(dir.resolve("pve/" + name + ".cfg"), name)
        .path(drive.volume().orElseThrow());
  }

  private void assertSame(String key) throws Exception {
    String here = file(source, VM, key).toString();
    String there = file(destination, THERE, key).toString();
    assertThat(Program.run(List.of("qemu-img", "compare", "-U", here, there), LIMIT).output())
        .as(key)
        .contains("Images are identical");
  }

  @AfterEach
  void theTargetEnds() throws Exception {
    link.cut();
    if (destination.configs().read(THERE).isPresent()) {
      offsite(destination).liveReceiver.discard(THERE, Progress.SILENT);
      destination.driver().stop(THERE, true, Progress.SILENT);
      Files.delete(dir.resolve("pve/nodes/node2/qemu-server/200.conf"));
    }
  }

  @Test
  void everyKindOfDiskArrivesInAnotherFormatAndALargerVolume() throws Exception {
    Map<String, String> disks =
        Map.of(
            "bios", "ovmf",
            "efidisk0", "store:1,efitype=4m",
            "scsihw", "virtio-scsi-single",
            "scsi0", "store:0.01,format=qcow2,iothread=1,cache=unsafe",
            "ide2", "store:cloudinit",
            "memory", "128");
    restartWith(disks);
    write("virtio0/virtio-backend", "-P 7 3M 2M");
    write("scsi0", "-P 9 1M 64k");

    new Session(
            Map.of(
                "efidisk0", "own:1,efitype=4m,format=qcow2",
                "virtio0", "own:0.0625,format=qcow2",
                "scsi0", "own:0.02,iothread=1,cache=unsafe",
                "ide2", "own:cloudinit"))
        .moves();

    assertThat(stateThere()).isEqualTo("running");
    destination.machines().pause(THERE, true, false);
    assertSame("virtio0");
    assertSame("scsi0");
    assertThat(log).anyMatch(line -> line.startsWith("efidisk0: copying"));
    assertThat(destination.machines().monitor(THERE, "info block -n")).doesNotContain("sized-");
    assertThat(Files.size(file(destination, THERE, "virtio0"))).isLessThan(8 * MIB);
    assertThat(
            PosixFilePermissions.toString(
                Files.getPosixFilePermissions(dir.resolve("run2/qemu-server/tunnels"))))
        .isEqualTo("rwx------");
  }

  @Test
  void theTpmStateArrivesWithTheMemory() throws Exception {
    restartWith(Map.of("tpmstate0", "store:1,version=v2.0"));
    try (TpmOfGuest tpm = new TpmOfGuest(source, VM, dir.resolve("gdb"))) {
      tpm.write("(secret)");
    }
    new Session(Map.of("virtio0", "own:0.0625", "tpmstate0", "own:1,version=v2.0")).moves();
    destination.driver().stop(THERE, false, Progress.SILENT);
    destination.driver().start(THERE, StartOptions.DEFAULT, Progress.SILENT);
    try (TpmOfGuest tpm = new TpmOfGuest(destination, THERE, dir.resolve("gdb"))) {
      assertThat(tpm.read()).isEqualTo("(secret)");
    }
  }

  @Test
  void aPausedVmStaysPausedWhereverItEndsAndAlsoUnderNewDaemons() throws Exception {
    source.machines().pause(VM, true, false);
    offsite(source).liveSender.send(session());
    source = node(NODE1, "run1");
    offsite(source).liveSender.rollBack(VM, progress);
    assertThat(state(source)).isEqualTo("paused");
    theTargetEnds();

    String ticks = source.machines().monitor(VM, "xp /1wx 0x46c"); // the BIOS's timer
    Session again = session();
    offsite(source).liveSender.send(again);
    again.reception.requireComplete(Set.of());
    source = node(NODE1, "run1");
    destination = node(NODE2, "run2");
    for (int repeated = 0; repeated < 2; repeated++) {
      offsite(destination).liveReceiver.activate(THERE, progress);
      offsite(source).liveSender.leave(VM, progress);
    }
    assertThat(state(source)).isEqualTo("stopped");
    assertThat(stateThere()).isEqualTo("paused");
    assertThat(destination.machines().monitor(THERE, "xp /1wx 0x46c")).isEqualTo(ticks);
  }

  @Test
  void aMirrorSendsAheadOfItsAnswersAndACutLinkLeavesTheVmRunning() throws Exception {
    restartWith(Map.of());
    write("virtio0/virtio-backend", "-P 7 0 64M");
    link.withhold('d', MIB);
    FutureTask<Boolean> sending = session().sending();
    Thread.ofPlatform().start(sending);
    await().atMost(LIMIT).until(() -> link.sent.get() > 12 * MIB);
    link.cut();
    assertThatThrownBy(sending::get).hasMessageContaining("cannot mirror the disks");
    assertThat(state(source)).isEqualTo("running");
    theTargetEnds();

    link.heal();
    log.clear();
    session().moves();
    assertSame("virtio0");
  }

  @Test
  void aLinkThatStallsAtTheSwitchoverFreezesTheVmOnlyUpToTheLimit() throws Exception {
    link.withhold('m', 0);
    FutureTask<Boolean> sending = session().sending();
    Thread.ofPlatform().start(sending);
    assertThatThrownBy(() -> sending.get(3, TimeUnit.MINUTES))
        .hasMessageContaining("the VM has waited for the other cluster for 30 s");
    assertThat(state(source)).isEqualTo("running");
    write("virtio0/virtio-backend", "-P 7 0 4k");
  }

  @Test
  void aCancellationEndsAStalledHandshake() throws Exception {
    link.withhold('d', 0);
    FutureTask<Boolean> sending = session().sending();
    Thread task = Thread.ofPlatform().start(sending);
    await().atMost(LIMIT).until(() -> link.sent.get() > 0);
    task.interrupt();
    assertThatThrownBy(sending::get).hasCauseInstanceOf(InterruptedException.class);
    offsite(source).liveSender.rollBack(VM, progress);
    assertThat(state(source)).isEqualTo("running");
  }

  @Test
  void theBandwidthLimitCoversDisksAndMemoryTogether() throws Exception {
    restartWith(Map.of("memory", "256"));
    write("virtio0/virtio-backend", "-P 7 0 4M");
    bytesPerSecond = 2 * MIB;
    Session session = session();
    long began = System.nanoTime();
    session.moves();
    assertThat(Duration.ofNanos(System.nanoTime() - began)).isGreaterThan(Duration.ofSeconds(2));
    assertThat(link.sent.get()).as("zeros are not sent").isLessThan(16 * MIB);
    assertSame("virtio0");
  }

  @Test
  void aVmThatHasNotArrivedIsNotAccepted() throws Exception {
    Session session = session();
    assertThatThrownBy(() -> session.reception.requireComplete(Set.of()))
        .isInstanceOf(Refused.class)
        .hasMessageContaining("has not loaded the VM's memory");
  }

  @Test
  void whatTheTargetLacksIsReportedBeforeItStartsQemu() throws IOException {
    assertThatThrownBy(() -> new Session(Map.of("virtio0", "own:0.01", "memory", "32")))
        .isInstanceOf(Refused.class)
        .hasMessageContaining("is configured with 32768");
    assertThat(dir.resolve("run2/qemu-server/200.pid")).doesNotExist();
  }

  private static OffsiteWiring offsite(WiredMigration node) {
    return new OffsiteWiring(node.vms, node.containers, node.migration);
  }
}
