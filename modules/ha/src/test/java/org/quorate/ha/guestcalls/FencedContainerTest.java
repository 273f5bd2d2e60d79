package org.quorate.ha.guestcalls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.model.ServiceId;
import org.quorate.model.VmId;
import org.quorate.model.container.BlockDevice;
import org.quorate.model.container.ContainerCgroup;
import org.quorate.model.container.MountNamespace;
import org.quorate.model.container.VolumeRecord;
import org.quorate.model.container.VolumeRecords;
import org.quorate.model.container.VolumeRelease;
import org.quorate.model.process.Program;
import org.quorate.testing.Suite;

/**
 * The lease's proof with real cgroups and ext4 on a loop device. The prover runs as systemd runs
 * quorate-ha: in a mount namespace of its own, which is created after the volume was mounted.
 */
@Tag(Suite.CONTAINERS)
class FencedContainerTest {
  private static final VmId ID = VmId.parse("200");
  private static final Duration LIMIT = Duration.ofSeconds(120);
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
    run("mkfs.ext4", "-q", image().toString(), "16M");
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
    Process init = new ProcessBuilder("sleep", "600").directory(MOUNT.toFile()).start();
    started.add(init);
    Path hierarchy =
        ContainerCgroup.ROOT.resolve(
            ContainerCgroup.isUnified(ContainerCgroup.ROOT) ? "" : "unified");
    Path cgroup =
        Files.createDirectories(
            hierarchy.resolve(host.cgroup(ID).name()).resolve(ContainerCgroup.INNER));
    Files.writeString(cgroup.resolve("cgroup.procs"), Long.toString(init.pid()));
    assertThat(host.runs(ID)).isTrue();
  }

  @AfterEach
  void cleanUp() throws Exception {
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
