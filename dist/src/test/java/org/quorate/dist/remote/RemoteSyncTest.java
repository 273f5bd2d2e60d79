package org.quorate.dist.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.quorate.dist.remote.Syncs.sent;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.blocks.BlockLayer;
import org.quorate.linux.process.Program;
import org.quorate.testing.Suite;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Replication from one whole daemon to another, with real QEMU. Each test has its own guest. */
@Tag(Suite.GUESTS)
class RemoteSyncTest {
  private static final int MIB = 1 << 20;
  private static final Duration LIMIT = Duration.ofMinutes(3);

  @RegisterExtension static final SharedClusters SHARED = SharedClusters.paired();
  private static final Path directory = SHARED.directory();
  private static final TwoClusters clusters = SHARED.clusters();
  private static final Site east = clusters.east();
  private static final Site west = clusters.west();

  @AfterEach
  void removeJobs() throws IOException {
    for (JsonNode job : east.json("quorate remote job list")) {
      east.run("quorate remote job remove " + job.path("job").asString());
    }
  }

  private static void create(int vmid, String options) throws IOException {
    east.run("qm create " + vmid + " --memory 32 --kvm 0 --vga none " + options);
  }

  private static Path disk(int vmid, String name) {
    return east.storage().resolve("images/%d/vm-%d-%s".formatted(vmid, vmid, name));
  }

  private static void fill(Path raw, int mebibytes) throws IOException {
    byte[] data = new byte[mebibytes * MIB];
    new Random(mebibytes).nextBytes(data);
    Files.write(raw, data, StandardOpenOption.WRITE);
  }

  /** Writes as the guest would: the API's monitor would make a sync yield. */
  private static void write(int vmid, String drive, String pattern) throws Exception {
    BlockLayer qemu = new BlockLayer(east.directory().resolve("run/qemu-server/" + vmid + ".qmp"));
    for (String command : List.of("write " + pattern, "flush")) {
      String line = "qemu-io -d /machine/peripheral/%s \"%s\"".formatted(drive, command);
      assertThat(qemu.execute("human-monitor-command", Map.of("command-line", line)).asString())
          .isEmpty();
    }
  }

  private static String sync(int vmid) throws IOException {
    return east.run("quorate remote sync " + vmid + " west");
  }

  /** Waits until one of the replica's volumes has this image's content. */
  private static void awaitReplicaOf(int vmid, Path image) {
    await()
        .atMost(LIMIT)
        .until(() -> {
          try (Stream<Path> volumes = Files.walk(west.storage().resolve("images/" + vmid))) {
            for (Path volume : volumes.filter(Files::isRegularFile).toList()) {
              List<String> compare =
                  List.of("qemu-img", "compare", "-U", image.toString(), volume.toString());
              if (Program.run(compare, LIMIT).exitCode() == 0) {
                return true;
              }
            }
            return false;
          } catch (NoSuchFileException notYet) {
            return false;
          }
        });
  }

  private static JsonNode status(int vmid) throws IOException {
    return east.json("quorate remote jobs")
        .valueStream()
        .filter(row -> row.path("guest").asInt() == vmid)
        .findAny()
        .orElseGet(JsonMapper.shared()::missingNode);
  }

  @Test
  void aRunningVmSendsItsChangesAndStartsInTheOtherCluster() throws Exception {
    create(
        100,
        "--scsihw virtio-scsi-single --scsi0 local:0.0625,format=qcow2,iothread=1"
            + " --scsi1 local:0.03125,format=raw --scsi2 local:0.03125,replicate=0"
            + " --ide2 local:cloudinit --boot order=scsi2;scsi0");
    Files.writeString(
        Files.createDirectories(east.etcPve().resolve("firewall")).resolve("100.fw"),
        "[RULES]\nIN SSH(ACCEPT)\n");
    fill(disk(100, "disk-1.raw"), 4);
    east.run("qm start 100");
    write(100, "scsi0", "-P 1 0 3M");
    assertThat(sent(sync(100))).isBetween(7L * MIB, 8L * MIB);

    write(100, "scsi0", "-P 2 33M 4k");
    east.run("pvesm add datastore backups --path " + directory.resolve("backups"));
    east.run("vzdump 100 --storage backups");
    write(100, "scsi0", "-P 0 1M 128k");
    String second = sync(100);
    assertThat(second).contains("scsi0: comparing 256", "scsi1: unchanged");
    assertThat(sent(second)).isLessThan(140 << 10);
    awaitReplicaOf(100, disk(100, "disk-0.qcow2"));
    awaitReplicaOf(100, disk(100, "disk-1.raw"));
    assertThat(east.run("vzdump 100 --storage backups")).contains("scsi0: incremental: 1 of");

    east.run("qm stop 100");
    east.run("qm start 100");
    String restarted = sync(100);
    assertThat(restarted).contains("scsi0: unchanged", "scsi1: comparing 32");
    assertThat(sent(restarted)).isLessThan(10_000);

    east.run("qm stop 100");
    assertThat(west.json("quorate remote points 100")).hasSize(3);
    int copy = Syncs.copyOfNewest(west, "qm", 100);
    west.run("qm start " + copy);
    assertThat(west.run("qm config " + copy))
        .contains("order=scsi0", "ide2")
        .doesNotContain("scsi2");
    assertThat(west.etcPve().resolve("firewall/" + copy + ".fw")).content().contains("SSH(ACCEPT)");
    west.run("qm stop " + copy);
    west.run("qm destroy " + copy);
  }

  @ParameterizedTest
  @CsvSource({"120, ''", "122, ',shared=1'"})
  void aWriteOfAnotherGuestThatMadeASyncFailArrivesLater(int vmid, String flag) throws Exception {
    create(vmid, "--scsi0 local:0.03125,format=raw" + flag);
    Path disk = disk(vmid, "disk-0.raw");
    east.run("qm start " + vmid);
    sync(vmid);
    Path other = east.etcPve().resolve("nodes/east1/qemu-server/" + (vmid + 1) + ".conf");
    Files.writeString(other, "scsi0: local:%d/%s,shared=1\n".formatted(vmid, disk.getFileName()));
    assertThat(east.refusal("quorate remote sync " + vmid + " west")).contains("scsi0 is also");
    fill(disk, 1);
    Files.delete(other);

    assertThat(sent(sync(vmid))).isGreaterThanOrEqualTo(MIB);

    awaitReplicaOf(vmid, disk);
    east.run("qm stop " + vmid);
  }

  @Test
  void aBrokenLinkResumesWithoutResendingOrRereadingWhatArrived() throws Exception {
    create(101, "--scsi0 local:0.0625,format=raw");
    fill(disk(101, "disk-0.raw"), 64);
    east.run("qm start 101");
    east.run("quorate remote replicate west --guests 101 --rate 6 --disable 1");
    west.link().cutAfter(40 * MIB);
    assertThat(east.refusal("quorate remote sync 101 west"))
        .contains("cannot replicate VM 101 to remote 'west'");

    write(101, "scsi0", "-P 7 1M 1M");
    write(101, "scsi0", "-P 7 60M 1M");
    clusters.heal();
    east.run("quorate remote job set west-101 --delete rate");
    String resumed = sync(101);

    assertThat(resumed).containsPattern("scsi0: comparing [23][0-9]\\.");
    assertThat(sent(resumed)).isBetween(24L * MIB, 40L * MIB);
    awaitReplicaOf(101, disk(101, "disk-0.raw"));
    east.run("qm stop 101");
  }

  @Test
  void aSlowSyncShowsOnePointInTimeAndYieldsToOtherOperations() throws Exception {
    create(102, "--scsi0 local:0.03125,format=raw");
    Path disk = disk(102, "disk-0.raw");
    fill(disk, 32);
    east.run("qm start 102");
    long before = west.link().bytes();
    east.run("quorate remote replicate west --guests 102 --rate 0.5 --schedule yearly");
    await().atMost(LIMIT).until(() -> west.link().bytes() > before + MIB);
    write(102, "scsi0", "-P 3 0 1M");

    east.run("qm set 102 --name renamed");
    east.run("quorate remote job set west-102 --disable 1");
    await().atMost(LIMIT).until(() -> !status(102).path("running").asBoolean());
    assertThat(status(102).path("failures").asInt()).isZero();

    Path expected = Files.copy(disk, directory.resolve("expected.raw"));
    east.run("quorate remote job set west-102 --rate 4");
    long resumed = west.link().bytes();
    FutureTask<String> syncing = new FutureTask<>(() -> sync(102));
    Thread.ofPlatform().start(syncing);
    await().atMost(LIMIT).until(() -> west.link().bytes() > resumed + MIB);
    write(102, "scsi0", "-P 4 30M 2M");
    assertThat(syncing.get()).contains("sent ");
    awaitReplicaOf(102, expected);

    assertThat(sync(102)).contains("scsi0: comparing 2.");
    awaitReplicaOf(102, disk);
    east.run("qm stop 102");
  }

  @Test
  void disksAreAddedResizedMovedRolledBackAndRemoved() throws Exception {
    create(103, "--scsi0 local:0.03125,format=qcow2");
    Path first = disk(103, "disk-0.qcow2");
    east.run("qm start 103");
    write(103, "scsi0", "-P 1 0 2M");
    east.run("qm snapshot 103 early");
    write(103, "scsi0", "-P 2 1M 2M");
    sync(103);

    east.run("qm rollback 103 early --start 1");
    assertThat(sent(sync(103))).isLessThan(2 * MIB);
    awaitReplicaOf(103, first);

    east.run("qm delsnapshot 103 early");
    east.run("qm disk resize 103 scsi0 +16M");
    write(103, "scsi0", "-P 3 40M 1M");
    east.run("qm set 103 --scsi1 local:0.03125,format=raw");
    write(103, "scsi1", "-P 4 0 1M");
    assertThat(sent(sync(103))).isBetween(2L * MIB, 3L * MIB);
    awaitReplicaOf(103, first);
    awaitReplicaOf(103, disk(103, "disk-1.raw"));

    east.run("qm disk move 103 scsi1 local --format qcow2 --delete 1");
    write(103, "scsi1", "-P 5 8M 1M");
    assertThat(sent(sync(103))).isLessThan(2 * MIB);
    awaitReplicaOf(103, disk(103, "disk-2.qcow2"));

    east.run("qm stop 103");
    east.run("qm set 103 --delete scsi1");
    assertThat(sync(103)).contains("scsi0: unchanged").doesNotContain("scsi1");
  }

  @Test
  void aStoppedVmIsReadOnlyAfterSomethingHasWrittenToIt() throws Exception {
    create(104, "--bios ovmf --efidisk0 local:1,efitype=4m,format=raw");
    east.run("qm set 104 --scsi0 local:0.03125,format=raw");
    east.run("qm set 104 --scsi1 local:0.03125,format=qcow2");
    fill(disk(104, "disk-1.raw"), 1);
    sync(104);
    assertThat(sync(104)).contains("efidisk0: unchanged", "scsi0: unchanged", "scsi1: unchanged");
    assertThat(west.json("quorate remote points 104")).hasSize(2);

    fill(disk(104, "disk-1.raw"), 2);
    Path qcow2 = disk(104, "disk-2.qcow2");
    assertThat(Program.run(List.of("qemu-io", "-c", "write -P 9 1M 4k", qcow2.toString()), LIMIT))
        .satisfies(written -> assertThat(written.exitCode()).isZero());
    assertThat(sync(104)).contains("scsi0: comparing 32", "scsi1: comparing 128");
    awaitReplicaOf(104, disk(104, "disk-1.raw"));
    awaitReplicaOf(104, qcow2);

    east.run("qm start 104");
    assertThat(sync(104)).contains("efidisk0: comparing 528", "scsi1: unchanged");
    east.run("qm stop 104");
    sync(104);
    awaitReplicaOf(104, disk(104, "disk-0.raw"));
  }

  @Test
  void aSecondGuestEndsTheTrackingAndAMissedWriteMakesThePointsSuspect() throws Exception {
    create(130, "--scsi0 local:0.00390625,format=raw");
    Path raw = disk(130, "disk-0.raw");
    east.run("pvesm add datastore suspects --path " + directory.resolve("suspects"));
    east.run("qm start 130");
    sync(130);
    create(131, "--scsi0 local:130/vm-130-disk-0.raw,shared=1");
    fill(raw, 1);
    east.run("qm set 131 --delete scsi0");
    assertThat(sync(130)).contains("scsi0: comparing 4");
    awaitReplicaOf(130, raw);

    east.run("quorate remote replicate west --guests 130 --schedule yearly");
    east.run("vzdump 130 --storage suspects");
    int earlier = west.json("quorate remote points 130").size();
    fill(raw, 2);
    assertThat(east.run("vzdump 130 --storage suspects")).contains("missed a write");

    awaitReplicaOf(130, raw);
    assertThat(
            west.json("quorate remote points 130")
                .valueStream()
                .map(row -> row.path("suspect").asBoolean()))
        .startsWith(false)
        .filteredOn(suspect -> suspect)
        .hasSizeGreaterThanOrEqualTo(earlier);
    east.run("qm stop 130");
  }

  /** Returns when data of the stopped VM's sync, which must then be refused, crosses the link. */
  private static FutureTask<String> beginDoomedSync(int vmid) throws Exception {
    create(vmid, "--scsi0 local:0.03125,format=qcow2");
    String image = disk(vmid, "disk-0.qcow2").toString();
    assertThat(Program.run(List.of("qemu-io", "-c", "write -P 9 0 32M", image), LIMIT).exitCode())
        .isZero();
    east.run("quorate remote replicate west --rate 1 --disable 1 --guests " + vmid);
    long before = west.link().bytes();
    FutureTask<String> refusal =
        new FutureTask<>(() -> east.refusal("quorate remote sync " + vmid + " west"));
    Thread.ofPlatform().start(refusal);
    await().atMost(LIMIT).until(() -> west.link().bytes() > before + MIB);
    return refusal;
  }

  @Test
  void aStoppedVmIsOpenedReadOnlyAndReleasedWhenQuorumIsLost() throws Exception {
    FutureTask<String> refusal = beginDoomedSync(109);
    Path image = disk(109, "disk-0.qcow2");
    Program.Result reader = Program.run(List.of("qemu-img", "info", image.toString()), LIMIT);
    east.setQuorate(false);
    try {
      assertThat(refusal.get()).contains("no quorum");
    } finally {
      east.setQuorate(true);
    }
    assertThat(reader.errors()).as("a writer's lock").isEmpty();

    east.run("quorate remote job set west-109 --delete rate");
    assertThat(sent(sync(109))).as("resumed").isLessThan(32 * MIB);
    awaitReplicaOf(109, image);
  }

  @Test
  void aGuestThatLeavesTheNodeDuringItsSyncGetsNoPoint() throws Exception {
    FutureTask<String> refusal = beginDoomedSync(110);
    Path config = east.etcPve().resolve("nodes/east1/qemu-server/110.conf");
    Path away = Files.move(config, directory.resolve("110.conf"));
    try {
      assertThat(refusal.get()).contains("cannot replicate VM 110");
    } finally {
      Files.move(away, config);
    }
    assertThat(west.json("quorate remote points 110")).isEmpty();
  }

  @Test
  void aPoolsJobFollowsItsMembersAndReportsACutLink() throws Exception {
    Path image = Files.createDirectories(disk(105, "x").getParent()).resolve("vm-105-disk-0.raw");
    fill(Files.createFile(image), 2);
    Files.writeString(
        east.etcPve().resolve("nodes/east1/lxc/105.conf"),
        "arch: amd64\nhostname: ct\nrootfs: local:105/vm-105-disk-0.raw,size=2M\nunprivileged: 1\n"
            + "mp0: /srv,mp=/srv,replicate=0\n");
    east.run("pveum pool add web");
    east.run("quorate remote replicate west --pool web --schedule */1");
    assertThat(east.json("quorate remote jobs")).isEmpty();

    clusters.cut();
    east.run("pveum pool modify web --vms 105");
    await().atMost(LIMIT).until(() -> status(105).path("failures").asInt() > 0);
    assertThat(east.attempt("quorate doctor").output())
        .contains("remote replication job west-web failed for guest 105");

    clusters.heal();
    await().atMost(LIMIT).until(() -> status(105).has("last-point"));
    assertThat(status(105).path("failures").asInt()).isZero();
    awaitReplicaOf(105, image);
    assertThat(east.run("quorate remote jobs")).contains("west-web", "ok");
    assertThat(east.run("quorate remote job log 105")).contains("rootfs: ", "sent ");
    assertThat(east.refusal("quorate remote remove west")).contains("replication job 'west-web'");
  }

  @Test
  void aJobThatCouldNotRunIsRefused() throws Exception {
    Files.writeString(
        east.etcPve().resolve("nodes/east1/lxc/106.conf"),
        "rootfs: local:106/subvol-106-disk-0.subvol,size=0,replicate=0\n");
    Files.writeString(
        east.etcPve().resolve("nodes/east1/qemu-server/107.conf"), "scsi0: /dev/sdz\n");
    create(108, "--name plain");
    String replicate = "quorate remote replicate west --disable 1 ";
    east.run(replicate + "--guests 108");

    assertThat(east.refusal(replicate + "--guests 106")).contains("rootfs has replicate=0");
    assertThat(east.refusal(replicate + "--guests 107")).contains("Set replicate=0");
    assertThat(east.refusal(replicate + "--guests 999")).contains("guest 999 does not exist");
    assertThat(east.refusal(replicate + "--pool none")).contains("'none'");
    assertThat(east.refusal(replicate + "--guests 108 --job other")).contains("'west-108' already");
    assertThat(east.refusal(replicate.strip())).contains("either guests or a pool");
    assertThat(east.refusal("quorate remote replicate north --guests 108")).contains("'north'");
    assertThat(east.refusal("quorate remote job set west-108 --schedule soon")).contains("soon");

    east.run("qm destroy 108 --purge");
    assertThat(east.json("quorate remote job list")).isEmpty();
  }
}
