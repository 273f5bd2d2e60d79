package org.quorate.ha.guestcalls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.containment.container.BlockDevice;
import org.quorate.containment.container.ContainerCgroup;
import org.quorate.containment.container.ContainerHold;
import org.quorate.containment.container.MountNamespace;
import org.quorate.containment.container.VolumeFreeze;
import org.quorate.containment.container.VolumeRecord;
import org.quorate.containment.container.VolumeRecords;
import org.quorate.containment.container.VolumeRelease;
import org.quorate.containment.hold.DiskEvidence;
import org.quorate.containment.hold.HoldRecords;
import org.quorate.linux.process.Program;
import org.quorate.model.GuestType;
import org.quorate.model.ServiceId;
import org.quorate.model.VmId;
import org.quorate.testing.Suite;

/**
 * The lease's proof with real cgroups and ext4 on a loop device. The prover runs as systemd runs
 * quorate-ha: in a mount namespace of its own, which is created after the volume was mounted.
 */
@Tag(Suite.CONTAINERS)
class FencedContainerTest {
  private static final VmId ID = VmId.parse("200");
  private static final Duration LIMIT = Duration.ofSeconds(120);
  private static final ServiceId GUEST = GuestType.CONTAINER.service(ID);
  private static final HoldRecords HOLDS = HoldRecords.below(Path.of("/run"));
  private static final Path MOUNTS = Path.of("/run/fenced-container");
  private static final Path MOUNT = MOUNTS.resolve("run/rootfs");

  @TempDir Path directory;
  private final LocalContainers host = LocalContainers.ofThisHost();
  private final List<Process> started = new ArrayList<>();
  private BlockDevice device;

  /** Tries for the given number of seconds, and prints whether it has the proof. */
  static final class Prover {
    public static void main(String[] arguments) {
      Set<ServiceId> guests = Set.of(ServiceId.parse("ct:" + ID));
      try (GuestProcesses processes =
          GuestProcesses.of(
              Path.of("/run/qemu-server"), ContainerFence.of(LocalContainers.ofThisHost()))) {
        System.out.println(
            "proven: " + processes.stop(guests, 1000 * Integer.parseInt(arguments[0])));
      }
    }
  }

  private static String run(String... argv) throws IOException, InterruptedException {
    Program.Result result = Program.of(List.of(argv)).run(LIMIT);
    assertThat(result.exitCode()).as(result.errors()).isZero();
    return result.output();
  }

  private Path image() {
    return directory.resolve("vm-200-disk-0.raw");
  }

  @BeforeEach
  void aProcessInTheContainersCgroupHasDirtyPages() throws Exception {
    run("mount", "--mkdir", "-t", "tmpfs", "--make-shared", "mounts", MOUNTS.toString());
    run("mkfs.ext4", "-q", "-O", "mmp", "-E", "mmp_update_interval=1", image().toString(), "16M");
    run("mount", "--mkdir", "-o", "loop", image().toString(), MOUNT.toString());
    device = BlockDevice.at(Path.of(run("findmnt", "-no", "SOURCE", MOUNT.toString()).strip()));
    Files.createDirectories(host.records().directory().resolve(ID.toString()));
    host.records()
        .write(
            new VolumeRecords.Name(ID, "run", "rootfs"),
            new VolumeRecord(
                VolumeRecord.Kind.LOOP,
                "nas:200/vm-200-disk-0.raw",
                MOUNT,
                MountNamespace.current(),
                true,
                image().toString(),
                Optional.of(device)));
    // Its exit frees a deleted file, which a frozen file system delays.
    Process init =
        new ProcessBuilder("sh", "-c", "exec 3>deleted && rm deleted && echo && exec sleep 600")
            .directory(MOUNT.toFile())
            .start();
    assertThat(init.getInputStream().read()).isEqualTo('\n');
    join(init);
    assertThat(host.runs(ID)).isTrue();
  }

  private void join(Process process) throws IOException {
    started.add(process);
    Files.writeString(innerCgroup().resolve("cgroup.procs"), Long.toString(process.pid()));
  }

  private Path innerCgroup() throws IOException {
    Path hierarchy =
        ContainerCgroup.ROOT.resolve(
            ContainerCgroup.isUnified(ContainerCgroup.ROOT) ? "" : "unified");
    return Files.createDirectories(
        hierarchy.resolve(host.cgroup(ID).name()).resolve(ContainerCgroup.INNER));
  }

  @AfterEach
  void cleanUp() throws Exception {
    hold().release(ID);
    hold().finish(ID);
    var unused = HOLDS.end(GUEST, "");
    for (Process process : started) {
      process.destroyForcibly().waitFor();
    }
    assertThat(host.release(ID, VolumeRelease.Mode.ORDERLY, LIMIT).released()).isTrue();
    host.cgroup(ID).remove();
    run("umount", MOUNTS.toString());
  }

  private static boolean proveAsTheDaemon(int seconds) throws IOException, InterruptedException {
    String output =
        run(
            "unshare",
            "--mount",
            "--propagation=slave",
            "sh",
            "-c",
            "mount --rbind -o ro /usr /usr && exec \"$@\"",
            "sh",
            ProcessHandle.current().info().command().orElseThrow(),
            "--enable-native-access=ALL-UNNAMED",
            "-cp",
            System.getProperty("java.class.path"),
            Prover.class.getName(),
            Integer.toString(seconds));
    assertThat(output).contains("proven: ");
    return output.contains("proven: true");
  }

  @Test
  void afterTheProofNothingIsLeftThatCouldWrite() throws Exception {
    run("mount", "-o", "remount,commit=600", MOUNT.toString());
    Files.writeString(MOUNT.resolve("late"), "never reaches the image");

    assertThat(proveAsTheDaemon(60)).isTrue();

    await().until(() -> !started.getFirst().isAlive());
    assertThat(device.isGone()).isTrue();
    assertThat(host.records().hasAny(ID)).isFalse();
    assertThat(
            Files.readString(image(), StandardCharsets.ISO_8859_1)
                .contains("never reaches the image"))
        .as("the dirty pages were dropped")
        .isFalse();
  }

  /** A new object for each step, as after a restart of the daemon. */
  private ContainerHold hold() {
    return new ContainerHold(host.cgroups(), host.records(), HOLDS);
  }

  private void holdAndDrain() throws Exception {
    HOLDS.begin(GUEST);
    hold().suspend(ID, LIMIT);
    assertThat(hold().disks(ID)).isEqualTo(DiskEvidence.NONE);
    hold().drain(ID);
  }

  private String checksum() throws Exception {
    return run("cksum", image().toString());
  }

  private static boolean volumeIsFrozen() throws Exception {
    if (Program.run(List.of("fsfreeze", "--freeze", MOUNT.toString()), LIMIT).exitCode() != 0) {
      return true;
    }
    run("fsfreeze", "--unfreeze", MOUNT.toString());
    return false;
  }

  /** Lets the multi-mount protection's next write become due. */
  private static void passUpdateInterval() throws InterruptedException {
    Thread.sleep(Duration.ofSeconds(Integer.getInteger("hold.seconds", 2)));
  }

  @Test
  @Tag(Suite.KERNEL_CONTAINERS)
  void aHeldContainerWritesNothingUntilItResumes() throws Exception {
    Files.writeString(MOUNT.resolve("early"), "drained");
    holdAndDrain();
    String drained = checksum();
    assertThat(run("debugfs", "-c", "-R", "cat early", image().toString())).contains("drained");
    passUpdateInterval();
    assertThatThrownBy(() -> hold().finish(ID)).hasMessage("it is suspended");
    assertThat(checksum()).isEqualTo(drained);
    assertThat(hold().disks(ID)).isEqualTo(DiskEvidence.UNCHANGED);
    assertThat(hold().routes(ID)).as("the image is a local file").isEmpty();

    hold().release(ID);
    assertThat(hold().disks(ID)).isEqualTo(DiskEvidence.NONE);
    hold().finish(ID);

    Set<String> marks = new HashSet<>();
    await()
        .atMost(LIMIT)
        .until(() ->
            marks.add(run("debugfs", "-c", "-R", "dump_mmp", image().toString()))
                && marks.size() > 3);
    Files.writeString(MOUNT.resolve("late"), "still writable");
  }

  @Test
  @Tag(Suite.KERNEL_CONTAINERS)
  void aHeldContainerIsDiscardedWithoutAWriteAfterAnotherHostHasUsedItsVolume() throws Exception {
    holdAndDrain();
    Path other = MOUNTS.resolve("other");
    run("tune2fs", "-f", "-E", "clear_mmp", image().toString());
    String loop = run("losetup", "--find", "--show", image().toString()).strip();
    try {
      run("mount", "--mkdir", loop, other.toString());
    } finally {
      run("losetup", "--detach", loop);
    }
    Files.writeString(other.resolve("new"), "of the other host");
    run("umount", other.toString());
    String theirs = checksum();
    passUpdateInterval();
    hold().suspend(ID, LIMIT);
    hold().drain(ID);
    assertThat(hold().disks(ID)).isEqualTo(DiskEvidence.CHANGED);

    assertThat(proveAsTheDaemon(60)).isTrue();

    assertThat(device.isGone()).isTrue();
    assertThat(checksum()).isEqualTo(theirs);
  }

  @Test
  @Tag(Suite.KERNEL_CONTAINERS)
  void aHoldAndASnapshotDoNotThawEachOther() throws Exception {
    var freeze = new VolumeFreeze(host.records(), host.records().names(ID).getFirst());
    host.cgroup(ID).freeze(LIMIT);
    assertThat(freeze.freeze(VolumeFreeze.Holder.SNAPSHOT)).isTrue();
    holdAndDrain();
    freeze.thaw(VolumeFreeze.Holder.SNAPSHOT);
    assertThat(volumeIsFrozen()).isTrue();

    assertThat(freeze.freeze(VolumeFreeze.Holder.SNAPSHOT)).isTrue();
    hold().release(ID);
    hold().finish(ID);
    assertThat(volumeIsFrozen()).isTrue();
    assertThat(host.isFrozen(ID)).isTrue();

    freeze.thaw(VolumeFreeze.Holder.SNAPSHOT);
    assertThat(volumeIsFrozen()).isFalse();
  }

  @Test
  void aForeignThawIsUndoneAndReported() throws Exception {
    holdAndDrain();
    Path freeze = Files.writeString(innerCgroup().resolve("cgroup.freeze"), "0");

    assertThatThrownBy(() -> hold().suspend(ID, LIMIT)).hasMessageContaining("another program");
    assertThat(freeze).hasContent("1");
  }

  @Test
  void aDeviceOfTheHostIsNeverFrozen() throws Exception {
    host.records()
        .write(
            host.records().names(ID).getFirst(),
            new VolumeRecord(
                VolumeRecord.Kind.DEVICE,
                device.path().toString(),
                MOUNT,
                MountNamespace.current(),
                true,
                "",
                Optional.of(device)));

    assertThatThrownBy(this::holdAndDrain).hasMessageContaining("is not an image file");

    assertThat(volumeIsFrozen()).isFalse();
    assertThat(proveAsTheDaemon(60)).isTrue();
  }

  @Test
  void aContainerWithoutRecordsIsNotHeld() {
    assertThatThrownBy(() -> hold().suspend(VmId.parse("201"), LIMIT))
        .hasMessageContaining("volumes are unknown");
  }

  @Test
  void thereIsNoProofWhileAnotherMountNamespaceHoldsTheVolume() throws Exception {
    Process holder =
        new ProcessBuilder("unshare", "--mount", "sh", "-c", "echo && exec sleep 600").start();
    started.add(holder);
    assertThat(holder.getInputStream().read()).isEqualTo('\n');

    assertThat(proveAsTheDaemon(1)).isFalse();
    assertThat(host.runs(ID)).as("although the processes are dead").isFalse();

    holder.destroyForcibly().waitFor();
    assertThat(proveAsTheDaemon(60)).isTrue();
  }
}
