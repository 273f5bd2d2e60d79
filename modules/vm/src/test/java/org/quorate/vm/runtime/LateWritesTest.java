package org.quorate.vm.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.containment.writes.PendingWrites;
import org.quorate.containment.writes.PendingWrites.Scope;
import org.quorate.containment.writes.WriteRecorder;
import org.quorate.linux.process.HostProcess;
import org.quorate.linux.process.Program;
import org.quorate.model.Message;
import org.quorate.model.VmId;
import org.quorate.testing.QueuedFile;
import org.quorate.testing.Suite;

/**
 * QEMU's block layer writes two blocks while its storage is unreachable, and is killed. Another
 * node overwrites the first block when the process has exited, and the second when the VM's end is
 * proven. Then the storage returns. Runs in the machine of {@code bin/test-storages}.
 */
@Tag(Suite.KERNEL_STORAGE)
@EnabledIfSystemProperty(named = "quorate.test.host", matches = "true")
@SuppressWarnings("SystemOut") // which modes write late depends on the kernel, and is printed
class LateWritesTest {
  private static final Duration LIMIT = Duration.ofMinutes(5);

  /** For a request to be queued, and again for a wrong proof to appear. */
  private static final Duration OUTAGE = Duration.ofSeconds(3);

  private static final int BLOCK = 4096;
  private static final int OLD = 0xaa;
  private static final int NEW = 0xbb;
  private static final Path NFS = Path.of("/srv/nfs");

  /** Values of {@code cache} and {@code aio}; native I/O needs O_DIRECT. */
  private static final List<String> MODES =
      List.of(
          "none io_uring", "none threads", "none native", "writeback io_uring", "unsafe threads");

  @TempDir Path dir;
  private PendingWrites writes;
  private final Deque<AutoCloseable> undo = new ArrayDeque<>();
  private final List<Vm> vms = new ArrayList<>();

  /** A qemu-io that has a disk open, and the image as another node sees it. */
  private final class Vm {
    final VmId id = new VmId(100 + vms.size());
    final String name;
    final Path image;
    final Process process;

    Vm(String storage, String mode, Path disk, Path image) throws IOException {
      this.name = storage + " " + mode;
      this.image = image;
      String[] words = mode.split(" ");
      Path output = dir.resolve(id + ".out");
      process =
          new ProcessBuilder("qemu-io", "-t", words[0], "-i", words[1], "-f", "raw", "" + disk)
              .redirectErrorStream(true)
              .redirectOutput(output.toFile())
              .start();
      vms.add(this);
      type("read 0 8k");
      await().atMost(LIMIT).until(() -> !process.isAlive() || printed("read 8192"));
      assertThat(output).content().contains("read 8192");
      new WriteRecorder(dir).record(id, process.pid());
    }

    boolean printed(String text) throws IOException {
      return Files.readString(dir.resolve(id + ".out")).contains(text);
    }

    void type(String command) throws IOException {
      process.outputWriter().write(command + "\n");
      process.outputWriter().flush();
    }

    void write() throws IOException {
      type("write -P " + OLD + " 0 8k");
    }

    void kill() {
      process.toHandle().destroyForcibly();
    }

    boolean hasExited() {
      return HostProcess.of(process.pid()).ended();
    }

    Optional<String> pending(Duration limit) throws InterruptedException {
      return writes.await(id, Scope.SHARED, limit).map(Message::text);
    }

    void overwrite(int block) throws IOException {
      byte[] data = new byte[BLOCK];
      Arrays.fill(data, (byte) NEW);
      try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
        file.seek((long) block * BLOCK);
        file.write(data);
      }
    }

    int content(int block) throws IOException {
      return Files.readAllBytes(image)[block * BLOCK] & 0xff;
    }
  }

  @BeforeEach
  void records() {
    writes = new PendingWrites(dir);
  }

  @AfterEach
  void cleanUp() throws Exception {
    sh("ip link set lo up");
    vms.forEach(Vm::kill);
    for (AutoCloseable step : undo) {
      step.close();
    }
  }

  private static String sh(String line) throws IOException, InterruptedException {
    Program.Result result = Program.run(List.of("bash", "-ec", line), LIMIT);
    assertThat(result.exitCode()).as("%s: %s", line, result.errors()).isZero();
    return result.output().strip();
  }

  private Path image(Path directory) throws IOException {
    Path image = directory.resolve(dir.getFileName() + "-" + vms.size() + ".raw");
    undo.push(() -> Files.deleteIfExists(image));
    return Files.write(image, new byte[1 << 20]);
  }

  private Path mount(String name, String arguments) throws Exception {
    Path point = Files.createDirectories(dir.resolve(name));
    sh("mount " + arguments + " " + point);
    undo.push(() -> sh("umount --lazy --no-canonicalize " + point + " || true"));
    return point;
  }

  private Path nfs3() throws Exception {
    return mount("nfs3", "-t nfs -o vers=3,nolock,timeo=50 127.0.0.1:" + NFS);
  }

  private Vm onServer(String mode, Path mount, Path export) throws IOException {
    Path image = image(export);
    return new Vm("" + mount.getFileName(), mode, mount.resolve(image.getFileName()), image);
  }

  /** A dm-multipath device that queues without a path; {@link #paths} fails and restores it. */
  private Vm onMultipath(String mode) throws Exception {
    Path image = image(Path.of("/srv/devices"));
    String loop = sh("modprobe -a dm-multipath dm-round-robin; losetup --find --show " + image);
    String name = "late-" + Path.of(loop).getFileName();
    String table = "0 2048 multipath 1 queue_if_no_path 0 1 1 round-robin 0 1 1 " + loop + " 1";
    sh("dmsetup create " + name + " --table '" + table + "'; udevadm settle");
    undo.push(() ->
        sh(
            "dmsetup message %s 0 reinstate_path %s; dmsetup remove --retry %1$s; losetup -d %2$s"
                .formatted(name, loop)));
    return new Vm("multipath", mode, Path.of("/dev/mapper", name), image);
  }

  private static void paths(String message) throws Exception {
    sh(
        "for map in /dev/mapper/late-*; do dmsetup message $map 0 %s /dev/${map##*-}; done"
            .formatted(message));
  }

  /**
   * Plays the story for all VMs at once.
   *
   * @return those whose write destroyed the block that was written after their exit
   */
  private List<String> lateWriters(AutoCloseable cut, AutoCloseable restore) throws Exception {
    cut.close();
    for (Vm vm : vms) {
      vm.write();
    }
    Thread.sleep(OUTAGE);
    List<FutureTask<Void>> failovers = new ArrayList<>();
    for (Vm vm : vms) {
      vm.kill();
      failovers.add(
          new FutureTask<>(() -> {
            assertThat(vm.pending(LIMIT)).as(vm.name).isEmpty();
            vm.overwrite(1);
            return null;
          }));
      Thread.ofVirtual().start(failovers.getLast());
    }
    Thread.sleep(OUTAGE);
    await()
        .atMost(LIMIT)
        .until(() ->
            vms.stream().allMatch(vm -> !vm.name.endsWith(" none io_uring") || vm.hasExited()));
    List<Vm> exited = vms.stream().filter(Vm::hasExited).toList();
    for (Vm vm : exited) {
      vm.overwrite(0);
    }
    restore.close();
    for (FutureTask<Void> failover : failovers) {
      failover.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    }
    Thread.sleep(OUTAGE);
    List<String> late = new ArrayList<>();
    for (Vm vm : vms) {
      boolean isLate = exited.contains(vm) && vm.content(0) == OLD;
      String story =
          isLate ? "exits, and writes late" : exited.contains(vm) ? "exits" : "does not exit";
      System.out.printf("%-30s %s%n", vm.name, story);
      if (isLate) {
        late.add(vm.name);
      }
    }
    for (Vm vm : vms) {
      assertThat(vm.content(1)).as("%s, after the proof", vm.name).isEqualTo(NEW);
    }
    return late;
  }

  @Test
  void onFileServers() throws Exception {
    Path nfs3 = nfs3();
    Path nfs4 = mount("nfs4", "-t nfs -o vers=4.2,timeo=50 127.0.0.1:/");
    for (String mode : MODES) {
      onServer(mode, nfs3, NFS);
      onServer(mode, nfs4, NFS);
    }
    assertThat(lateWriters(() -> sh("ip link set lo down"), () -> sh("ip link set lo up")))
        .contains("nfs3 none io_uring", "nfs3 none threads", "nfs4 none io_uring");
  }

  @Test
  void onSmb() throws Exception {
    Path smb = mount("smb", "-t cifs -o username=root,password=secret //127.0.0.1/vms");
    for (String mode : MODES) {
      onServer(mode, smb, Path.of("/srv/cifs"));
    }
    var unused = lateWriters(() -> sh("ip link set lo down"), () -> sh("ip link set lo up"));
  }

  @Test
  void onAMultipathDeviceWithoutPaths() throws Exception {
    for (String mode : MODES) {
      onMultipath(mode);
    }
    // Another reader, so that the exit is not the device's last close, which flushes it.
    Vm cached = onMultipath("writeback threads");
    String device = sh("readlink /proc/" + cached.process.pid() + "/fd/* | grep /dev/dm-");
    undo.push(Files.newInputStream(Path.of(device)));
    assertThat(lateWriters(() -> paths("fail_path"), () -> paths("reinstate_path")))
        .contains("multipath none io_uring", "multipath writeback threads");
  }

  @Test
  void onFuse() throws Exception {
    sh("modprobe fuse");
    Path image = image(dir);
    QueuedFile path = new QueuedFile(image, dir.resolve("fuse"));
    undo.push(path);
    Vm vm = new Vm("fuse", "none io_uring", dir.resolve("fuse"), image);
    String descriptors =
        "cat /proc/" + vm.process.pid() + "/fdinfo/* | grep -c ' [45][0-9]\\{18\\} ' || true";
    await("the marker lock").atMost(LIMIT).until(() -> sh(descriptors).equals("1"));
    AutoCloseable restore =
        () -> {
          path.awaitQueued();
          path.resume();
        };
    assertThat(lateWriters(path::stall, restore)).containsExactly(vm.name);
  }

  @Test
  void anUnreachableDeviceWithoutRequestsNeedsNoReset() throws Exception {
    sh("modprobe dm-zero; dmsetup create idle --table '0 2048 zero'; udevadm settle");
    undo.push(() -> sh("dmsetup resume idle; dmsetup remove --retry idle"));
    Vm vm = new Vm("idle", "none io_uring", Path.of("/dev/mapper/idle"), dir);
    sh("dmsetup suspend --noudevsync idle");
    vm.kill();
    assertThat(vm.pending(LIMIT)).isEmpty();
  }

  @Test
  void aThinVolumeThatHangsDelaysTheRestartButNotTheWatchdog() throws Exception {
    sh("lvcreate -q -V 4M --thinpool data -n late node1");
    undo.push(() -> sh("dmsetup resume node1-late; lvremove -qy node1/late"));
    Vm vm = new Vm("thin", "none io_uring", Path.of("/dev/node1/late"), dir);
    sh("dmsetup suspend node1-late");
    vm.write();
    Thread.sleep(OUTAGE);
    vm.kill();
    await().atMost(LIMIT).until(vm::hasExited);
    assertThat(vm.pending(Duration.ZERO)).isEmpty();
    assertThat(writes.await(vm.id, Scope.ALL, OUTAGE).orElseThrow().text()).contains("node1-late");
    sh("dmsetup resume node1-late");
    assertThat(writes.await(vm.id, Scope.ALL, LIMIT)).isEmpty();
  }

  @Test
  void aLazilyUnmountedShareIsAwaitedUntilTheKernelReleasesIt() throws Exception {
    Path nfs3 = nfs3();
    Vm vm = onServer("none io_uring", nfs3, NFS);
    AutoCloseable cut =
        () -> {
          sh("umount --lazy " + nfs3 + "; ip link set lo down");
          new WriteRecorder(dir).record(vm.id, vm.process.pid());
        };
    assertThat(lateWriters(cut, () -> sh("ip link set lo up"))).containsExactly(vm.name);
  }

  @Test
  void aLazilyUnmountedShareWithOtherUsersHasToBeMountedAgain() throws Exception {
    Path nfs3 = nfs3();
    Vm vm = onServer("none io_uring", nfs3, NFS);
    onServer("none threads", nfs3, NFS);
    sh("umount --lazy " + nfs3);
    vm.kill();
    await()
        .atMost(LIMIT)
        .until(() -> vm.pending(Duration.ZERO).orElseThrow().contains("mount it again"));
    mount("elsewhere", "-t nfs -o vers=3,nolock,timeo=50 127.0.0.1:" + NFS);
    assertThat(vm.pending(LIMIT)).isEmpty();
  }

  @Test
  void aRemovedImageHasNoWrites() throws Exception {
    Vm vm = onServer("none io_uring", nfs3(), NFS);
    Files.delete(vm.image);
    vm.kill();
    assertThat(vm.pending(LIMIT)).isEmpty();
  }

  @Test
  void aMigrationFlushesWhatCacheUnsafeHasLeftInThePageCache() throws Exception {
    for (Vm vm : List.of(onServer("unsafe threads", nfs3(), NFS), onMultipath("unsafe threads"))) {
      vm.write();
      await().atMost(LIMIT).until(() -> vm.printed("wrote 8192"));
      assertThat(vm.content(0)).as(vm.name).isZero();
      writes.flush(vm.id, LIMIT);
      assertThat(vm.content(0)).as(vm.name).isEqualTo(OLD);
    }
  }

  @Test
  void aServerThatRefusesThisNodeIsNoticedBeforeTheVmIsStopped() throws Exception {
    Vm vm = onServer("none io_uring", nfs3(), NFS);
    undo.push(() -> sh("exportfs -r"));

    sh("exportfs -u 127.0.0.1:" + NFS);
    await().atMost(LIMIT).until(() -> !writes.storagesRespond(vm.id, LIMIT));

    sh("exportfs -r");
    await().atMost(LIMIT).until(() -> writes.storagesRespond(vm.id, LIMIT));
  }

  @Test
  void aSilentServerIsNoticedBeforeTheVmIsStopped() throws Exception {
    Vm vm = onServer("none io_uring", nfs3(), NFS);
    assertThat(writes.storagesRespond(vm.id, LIMIT)).isTrue();
    sh("ip link set lo down");
    assertThat(writes.storagesRespond(vm.id, OUTAGE)).isFalse();
    sh("ip link set lo up");
    await().atMost(LIMIT).until(() -> writes.storagesRespond(vm.id, LIMIT));
  }

  @Test
  void aQueueingDeviceIsNoticedBeforeTheVmIsStopped() throws Exception {
    for (String mode : List.of("none io_uring", "none native", "writeback threads")) {
      assertThat(writes.storagesRespond(onMultipath(mode).id, LIMIT)).isTrue();
    }
    paths("fail_path");
    for (Vm vm : vms) {
      vm.write();
      assertThat(writes.storagesRespond(vm.id, OUTAGE)).as(vm.name).isFalse();
    }
    paths("reinstate_path");
    for (Vm vm : vms) {
      await().atMost(LIMIT).until(() -> writes.storagesRespond(vm.id, LIMIT));
    }
  }
}
