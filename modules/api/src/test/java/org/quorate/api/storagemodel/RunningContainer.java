package org.quorate.api.storagemodel;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.quorate.containment.container.ContainerCgroup;
import org.quorate.containment.container.VolumeRecords;
import org.quorate.containment.container.VolumeRelease;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.VmId;

/** Simulates the processes of a running container, through the root directory of its init. */
record RunningContainer(long initPid, boolean frozen) {
  private static final String INIT =
      """
      #!/sbin/busybox sh
      trap exit PWR TERM
      /sbin/busybox sleep 86400 &
      wait
      """;

  /** Adds what a container needs to run. The storages have few inodes. */
  static void install(Path tree) throws IOException {
    for (String directory : List.of("sbin", "proc", "sys", "dev")) {
      Files.createDirectories(tree.resolve(directory));
    }
    Files.copy(Path.of("/bin/busybox"), tree.resolve("sbin/busybox"));
    Files.setPosixFilePermissions(
        Files.writeString(tree.resolve("sbin/init"), INIT),
        PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  static Optional<RunningContainer> find(String host, int vmid) throws IOException {
    ContainerCgroup cgroup = ContainerCgroup.of(new VmId(vmid));
    return new DaemonProcess(host)
        .inside(() ->
            cgroup.isRunning()
                ? Optional.of(new RunningContainer(cgroup.initPid().orElse(0), cgroup.isFrozen()))
                : Optional.empty());
  }

  /** Ends a node's containers, and releases their cgroups, mounts and loop devices. */
  static void killAll(String host, Path run) throws IOException {
    for (VmId vmid : Command.VMIDS.stream().map(VmId::new).toList()) {
      VolumeRelease.Outcome outcome =
          new DaemonProcess(host)
              .inside(() ->
                  Uninterruptible.get(() -> {
                    ContainerCgroup.of(vmid).kill(Host.LIMIT);
                    ContainerCgroup.of(vmid).remove();
                    return new VolumeRelease(VolumeRecords.below(run))
                        .release(vmid, _ -> true, VolumeRelease.Mode.ORDERLY, Daemon.DRAIN_LIMIT);
                  }));
      if (!outcome.released()) {
        throw new IOException(
            "cannot release the volumes of CT " + vmid + ": " + outcome.reason() + loopUsers());
      }
    }
    for (Path entry : Host.list(ContainerCgroup.ROOT)) {
      boolean unified = ContainerCgroup.isUnified(ContainerCgroup.ROOT);
      for (Path group : unified ? List.of(entry) : Host.list(entry)) {
        if (group.getFileName().toString().startsWith(host + "-")) {
          Files.deleteIfExists(group);
        }
      }
    }
  }

  private Path mountPoint(GuestFile file, String key) {
    String path =
        key.equals("scsi0") ? "/" : file.values().get(key).replaceFirst(".*,mp=([^,]+).*", "$1");
    return Path.of("/proc/" + initPid + "/root" + path + "/.");
  }

  private static Path volume(TestCluster cluster, GuestFile file, String key) {
    Volume volume = file.disks().get(key);
    return Path.of(cluster.pool(file.node(), volume.storage()).location(volume.name()));
  }

  /** The image of a mounted volume is not up to date, so the data is read where the guest does. */
  Content read(TestCluster cluster, GuestFile file, String key) {
    try {
      return Content.of(ContainerData.ofMounted(mountPoint(file, key), volume(cluster, file, key)));
    } catch (IOException ended) {
      return Content.UNREADABLE;
    }
  }

  void write(TestCluster cluster, GuestFile file, String key, Content.Write write)
      throws IOException {
    ContainerData.writeMounted(mountPoint(file, key), volume(cluster, file, key), write);
  }

  Instance inspect(TestCluster cluster, GuestFile file) throws IOException {
    Map<String, String> files = new TreeMap<>();
    for (String key : file.disks().keySet()) {
      Path mounted = mountPoint(file, key);
      Path volume = volume(cluster, file, key);
      files.put(key, Files.isSameFile(mounted, volume) ? volume.toString() : image(mounted));
    }

    return new Instance(
        frozen ? "frozen" : Instance.RUNNING, files, List.copyOf(files.values()), List.of(), 0);
  }

  private static String image(Path mounted) throws IOException {
    long device = (Long) Files.getAttribute(mounted, "unix:dev");
    String number =
        (device >> 8 & 0xfff) + ":" + (device & 0xff | device >> 12 & 0xfff00); // makedev(3)
    return Files.readString(Path.of("/sys/dev/block", number, "loop/backing_file")).strip();
  }

  /** The processes that have a loop device mounted or open, for the report of a failed release. */
  private static String loopUsers() {
    String script =
        """
        losetup --list
        for process in /proc/[0-9]*; do
          found=$({ cut -d ' ' -f 3,5 "$process/mountinfo" | grep '^7:'; readlink "$process"/fd/* | grep /dev/loop
            for open in $(stat -L -c '%Hd:%Ld=%n' "$process"/{cwd,exe,fd/*} | grep '^7:'); do echo "$open" "$(readlink "${open#*=}")"; done; } 2>/dev/null)
          [ -z "$found" ] || echo "$process" "$(cut -d ' ' -f 2-4 "$process/stat")" $found
        done
        """;
    try {
      Process shell = new ProcessBuilder("bash", "-c", script).redirectErrorStream(true).start();
      return "\n" + new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException failed) {
      return "\n" + failed;
    }
  }
}
