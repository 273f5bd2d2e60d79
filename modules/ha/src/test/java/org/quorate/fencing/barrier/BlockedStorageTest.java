package org.quorate.fencing.barrier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.quorate.fencing.barrier.StorageServer.EXPORT;
import static org.quorate.fencing.barrier.StorageServer.LIMIT;
import static org.quorate.fencing.barrier.StorageServer.sh;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.FutureTask;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.containment.container.BlockDevice;
import org.quorate.containment.container.ContainerCgroup;
import org.quorate.containment.container.ContainerHold;
import org.quorate.containment.container.MountNamespace;
import org.quorate.containment.container.VolumeRecord;
import org.quorate.containment.container.VolumeRecords;
import org.quorate.containment.hold.DiskEvidence;
import org.quorate.containment.hold.GuestHold;
import org.quorate.containment.hold.HoldRecords;
import org.quorate.containment.hold.StorageBarrier;
import org.quorate.containment.hold.WriteRoute;
import org.quorate.containment.writes.PendingWrites;
import org.quorate.containment.writes.StorageResponses;
import org.quorate.containment.writes.WriteRecorder;
import org.quorate.ha.hold.vm.VmHold;
import org.quorate.model.ServiceId;
import org.quorate.model.VmId;
import org.quorate.testing.Suite;
import org.quorate.testing.WithoutZfs;

/**
 * The barrier and the holds of both guest types, with the kernel's storage clients. Runs in the
 * machine of {@code bin/test-storages}.
 */
@Tag(Suite.KERNEL_STORAGE)
@EnabledIfSystemProperty(named = "quorate.test.host", matches = "true")
@WithoutZfs
class BlockedStorageTest {
  /** For a request to be queued. */
  private static final Duration OUTAGE = Duration.ofSeconds(2);

  /** For the clients to repeat a request after the {@link #OUTAGE}. */
  private static final Duration RETRIES = Duration.ofSeconds(8);

  private static final ServiceId VM = ServiceId.parse("vm:100");
  private static final ServiceId CONTAINER = ServiceId.parse("ct:100");
  private static final VmId ID = new VmId(100);
  private static final StorageServer SERVER = new StorageServer();

  @TempDir Path dir;
  private HoldRecords records;
  private StorageBarrier barrier;
  private final Deque<AutoCloseable> undo = new ArrayDeque<>();

  @BeforeAll
  static void start() throws Exception {
    SERVER.start();
  }

  @AfterAll
  static void stop() throws Exception {
    SERVER.stop();
  }

  @BeforeEach
  void barrier() throws Exception {
    records = HoldRecords.below(dir);
    barrier = StorageServer.barrier(records);
  }

  @AfterEach
  void cleanUp() throws Exception {
    SERVER.reconnect();
    barrier.unblock(VM);
    barrier.unblock(CONTAINER);
    for (AutoCloseable step : undo) {
      step.close();
    }
  }

  /** Creates an image on the server, and returns its path on the client. */
  private Path image(Path mount) throws Exception {
    String name = dir.getFileName() + "-" + mount.getFileName();
    sh("truncate -s 16M " + EXPORT.resolve(name));
    return mount.resolve(name);
  }

  private static Path onServer(Path image) {
    return EXPORT.resolve(image.getFileName());
  }

  private static String digest(Path file) throws Exception {
    return sh("cksum " + file);
  }

  /** The server returns during the barrier, and gets nothing. */
  private void isBlockedUntilOpened(ServiceId guest, Set<WriteRoute> routes, Path image)
      throws Exception {
    barrier.block(guest, routes);
    String before = digest(image);
    SERVER.reconnect();
    Thread.sleep(RETRIES);
    sh(": >/dev/tcp/192.0.2.2/111");
    barrier.verify();
    assertThat(digest(image)).as("while blocked").isEqualTo(before);
    barrier.unblock(guest);
    await().atMost(LIMIT).pollInterval(OUTAGE).until(() -> !digest(image).equals(before));
  }

  private void aQueuedWriteWaits(Path disk, WriteRoute route, Path image) throws Exception {
    Process writer =
        new ProcessBuilder("qemu-io", "-t", "none", "-f", "raw", "" + disk)
            .redirectErrorStream(true)
            .start();
    undo.push(writer::destroyForcibly);
    writer.outputWriter().append("read 0 4k\n").flush();
    assertThat(writer.inputReader().readLine()).contains("read 4096");
    SERVER.disconnect();
    writer.outputWriter().append("write -P 170 0 4k\n").close();
    Thread.sleep(OUTAGE);
    isBlockedUntilOpened(VM, Set.of(route), image);
    assertThat(writer.waitFor(LIMIT)).isTrue();
    assertThat(writer.inputReader().readAllAsString()).contains("wrote 4096");
  }

  private void aQueuedWriteWaits(Path mount) throws Exception {
    Path image = image(mount);
    aQueuedWriteWaits(
        image, new WriteRoute.FileSystem(sh("stat -c %Hd:%Ld " + image)), onServer(image));
  }

  @Test
  void onNfs3() throws Exception {
    aQueuedWriteWaits(SERVER.nfs3());
  }

  @Test
  void onNfs4() throws Exception {
    aQueuedWriteWaits(SERVER.nfs4());
  }

  @Test
  void onSmb() throws Exception {
    aQueuedWriteWaits(SERVER.smb());
  }

  @Test
  void onIscsi() throws Exception {
    Path disk = SERVER.iscsi();
    aQueuedWriteWaits(
        disk, new WriteRoute.Device(sh("stat -Lc %Hr:%Lr " + disk)), EXPORT.resolve("lun"));
  }

  /** A guest with one disk. */
  private interface Guest {
    ServiceId id();

    GuestHold hold();

    void beginWrite() throws Exception;

    /** It runs and can write, and no write has failed. */
    void isUnharmed() throws Exception;
  }

  /** A QEMU without an operating system, whose monitor issues the writes. */
  private final class Vm implements Guest {
    private final Process qemu;
    private final GuestHold hold = new VmHold(dir, records);

    Vm(Path image) throws Exception {
      sh("head -c 64K /dev/zero | tr '\\0' '\\364' >" + dir.resolve("bios")); // HLT
      String command =
          "qemu-system-x86_64 -nodefaults -display none -m 32 -accel tcg,tb-size=8 -bios @/bios"
              + " -pidfile @/100.pid -monitor stdio -qmp unix:@/100.qmp-ha,server=on,wait=off"
              + " -device virtio-blk,drive=d"
              + " -drive if=none,id=d,format=raw,cache=none,aio=io_uring,file=";
      qemu =
          new ProcessBuilder((command.replace("@", "" + dir) + image).split(" "))
              .redirectErrorStream(true)
              .redirectOutput(dir.resolve("output").toFile())
              .start();
      undo.push(() -> assertThat(qemu.destroyForcibly().waitFor(LIMIT)).isTrue());
      type("qemu-io d \"write 0 4k\"\ninfo block");
      await().atMost(LIMIT).until(() -> !qemu.isAlive() || output().contains("Cache mode"));
      assertThat(qemu.isAlive()).as(output()).isTrue();
      new WriteRecorder(dir).record(ID, qemu.pid());
    }

    private void type(String line) throws IOException {
      qemu.outputWriter().append(line + "\n").flush();
    }

    private String output() throws IOException {
      return Files.readString(dir.resolve("output")).replaceAll("\\(qemu\\).*\\R", "");
    }

    @Override
    public ServiceId id() {
      return VM;
    }

    @Override
    public GuestHold hold() {
      return hold;
    }

    @Override
    public void beginWrite() throws IOException {
      type("qemu-io d \"aio_write -P 7 0 4k\"");
    }

    @Override
    public void isUnharmed() throws Exception {
      type("qemu-io d \"write 0 8k\"\ninfo status\nquit");
      assertThat(qemu.waitFor(LIMIT)).isTrue();
      assertThat(output()).doesNotContain("failed").contains("wrote 8192", "status: running");
    }
  }

  /** A shell in a container's cgroup, with ext4 on a loop device. */
  private final class Container implements Guest {
    private final Process shell;
    private final GuestHold hold;

    Container(Path image) throws Exception {
      Path cgroups = dir.resolve("cgroup");
      Path root = dir.resolve("rootfs");
      sh("mkfs.ext4 -q -O mmp -E mmp_update_interval=1 " + image);
      String loop = sh("losetup --direct-io=on --find --show " + image);
      sh(
          "mount -m %s %s; losetup -d %1$s; mount -m -t cgroup2 none %s"
              .formatted(loop, root, cgroups));
      undo.push(() -> sh("umount " + root + " " + cgroups));
      VolumeRecords volumes = VolumeRecords.below(dir);
      Files.createDirectories(volumes.directory().resolve(ID.toString()));
      volumes.write(
          new VolumeRecords.Name(ID, "run", "rootfs"),
          new VolumeRecord(
              VolumeRecord.Kind.LOOP,
              "nas:100/vm-100-disk-0.raw",
              root,
              MountNamespace.current(),
              true,
              "",
              Optional.of(BlockDevice.at(Path.of(loop)))));
      ContainerCgroup cgroup = new ContainerCgroup(cgroups, ID);
      Path inner = Files.createDirectories(cgroups.resolve(cgroup.name(), ContainerCgroup.INNER));
      undo.push(cgroup::remove);
      shell = new ProcessBuilder("sh", "-e").directory(root.toFile()).start();
      undo.push(() -> assertThat(shell.destroyForcibly().waitFor(LIMIT)).isTrue());
      Files.writeString(inner.resolve("cgroup.procs"), "" + shell.pid());
      hold = new ContainerHold(cgroups, volumes, records);
      undo.push(() -> resume(this));
    }

    @Override
    public ServiceId id() {
      return CONTAINER;
    }

    @Override
    public GuestHold hold() {
      return hold;
    }

    @Override
    public void beginWrite() throws IOException {
      shell.outputWriter().append("echo data >>file; sync file\n").flush();
    }

    @Override
    public void isUnharmed() throws Exception {
      beginWrite();
      shell.outputWriter().close();
      assertThat(shell.waitFor(LIMIT)).isTrue();
      assertThat(shell.exitValue()).as(shell.errorReader().readAllAsString()).isZero();
    }
  }

  private static void repeat(ThrowingRunnable step) {
    await().atMost(LIMIT).ignoreExceptionsInstanceOf(IOException.class).untilAsserted(step);
  }

  private void suspend(Guest guest) throws Exception {
    records.begin(guest.id());
    guest.hold().suspend(ID, OUTAGE);
  }

  private void resume(Guest guest) throws Exception {
    guest.hold().release(ID);
    repeat(() -> guest.hold().finish(ID));
    records.end(guest.id(), "");
  }

  private void survivesAnOutage(Guest guest, Path image, AutoCloseable meanwhile) throws Exception {
    SERVER.disconnect();
    guest.beginWrite();
    Thread.sleep(OUTAGE);
    suspend(guest);
    FutureTask<Boolean> drained =
        new FutureTask<>(() -> {
          try {
            guest.hold().drain(ID);
            return true;
          } catch (IOException unproven) {
            return false;
          }
        });
    Thread drain = Thread.ofPlatform().daemon().start(drained);
    assertThat(drain.join(OUTAGE) && drained.get()).as("drained without its server").isFalse();
    meanwhile.close();
    isBlockedUntilOpened(guest.id(), guest.hold().routes(ID), onServer(image));
    guest.hold().release(ID);
    assertThat(drain.join(LIMIT)).isTrue();
    resume(guest);
    guest.isUnharmed();
  }

  private void showsAForeignWrite(Guest guest, String write) throws Exception {
    guest.beginWrite();
    Thread.sleep(OUTAGE);
    suspend(guest);
    repeat(() -> guest.hold().drain(ID));
    Thread.sleep(OUTAGE);
    assertThat(guest.hold().disks(ID)).isEqualTo(DiskEvidence.UNCHANGED);
    sh(write);
    assertThat(guest.hold().disks(ID)).isEqualTo(DiskEvidence.CHANGED);
  }

  private Path imageOnNfs(int version) throws Exception {
    return image(version == 3 ? SERVER.nfs3() : SERVER.nfs4());
  }

  @Test
  void aVmResumesAfterAnOutageOfItsServer() throws Exception {
    Path image = imageOnNfs(4);
    survivesAnOutage(new Vm(image), image, () -> {});
  }

  /** By default, the client fails all I/O of a file whose image locks it has lost. */
  @Test
  void aVmResumesAfterItsNfsLeaseHasExpiredIfLostLocksAreRecovered() throws Exception {
    Path image = imageOnNfs(4);
    var recovery = new NfsLockRecovery(NfsLockRecovery.PARAMETER, dir.resolve("nfs-locks"), 0);
    recovery.follow(true, 0);
    undo.push(() -> recovery.follow(false, Long.MAX_VALUE));
    survivesAnOutage(new Vm(image), image, SERVER::expireLease);
  }

  @Test
  void aContainerResumesAfterItsNfsLeaseHasExpired() throws Exception {
    Path image = imageOnNfs(4);
    survivesAnOutage(new Container(image), image, SERVER::expireLease);
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 4})
  void aHeldVmShowsAWriteOnTheServer(int version) throws Exception {
    Path image = imageOnNfs(version);
    showsAForeignWrite(new Vm(image), "echo foreign 1<>" + onServer(image));
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 4})
  void aHeldContainerShowsAWriteOnTheServer(int version) throws Exception {
    Path image = imageOnNfs(version);
    showsAForeignWrite(new Container(image), "tune2fs -f -L foreign " + onServer(image));
  }

  @Test
  void aContainerCannotEndWhileItsServerIsSilent() throws Exception {
    Container container = new Container(imageOnNfs(4));
    VolumeRecords volumes = VolumeRecords.below(dir);
    assertThat(StorageResponses.respond(volumes, ID, LIMIT)).isTrue();
    SERVER.disconnect();
    container.beginWrite();
    assertThat(StorageResponses.respond(volumes, ID, OUTAGE)).isFalse();
    SERVER.reconnect();
    await().atMost(LIMIT).until(() -> StorageResponses.respond(volumes, ID, LIMIT));
    container.isUnharmed();
  }

  /** The initiator gives up first, then multipath, as at the end of {@code no_path_retry}. */
  @Test
  void aVmEndsWithoutItsStorageOnceTheKernelHasFailedItsWrites() throws Exception {
    Path lun = SERVER.iscsi();
    sh(
        "modprobe -a dm-multipath dm-round-robin; dmsetup create lost --table '0 2048 multipath 3 queue_if_no_path queue_mode bio 0 1 1 round-robin 0 1 1 "
            + lun
            + " 1'; udevadm settle");
    undo.push(() -> sh("dmsetup remove --retry lost"));
    Vm vm = new Vm(Path.of("/dev/mapper/lost"));
    PendingWrites writes = new PendingWrites(dir);
    String timeout = "echo %d | tee /sys/class/iscsi_session/*/recovery_tmo";
    sh(timeout.formatted(1));
    undo.push(() -> sh(timeout.formatted(120)));
    String before = digest(EXPORT.resolve("lun"));

    SERVER.disconnect();
    vm.beginWrite();
    await()
        .atMost(LIMIT)
        .pollInterval(OUTAGE)
        .until(() -> sh("dmsetup status lost").contains(" F "));
    assertThat(writes.storagesRespond(ID, OUTAGE)).isFalse();
    sh("dmsetup message lost 0 fail_if_no_path");
    await().atMost(LIMIT).until(() -> writes.storagesRespond(ID, LIMIT));
    vm.qemu.destroyForcibly();
    assertThat(writes.await(ID, PendingWrites.Scope.ALL, LIMIT)).isEmpty();
    assertThat(sh("ss -Htn dport 3260 | awk '$3 > 1'")).as("unsent data").isEmpty();

    SERVER.reconnect();
    await()
        .atMost(LIMIT)
        .pollInterval(OUTAGE)
        .until(() -> sh("cat /sys/class/iscsi_session/*/state").equals("LOGGED_IN"));
    sh("dmsetup message lost 0 reinstate_path " + lun);
    Thread.sleep(RETRIES);
    assertThat(digest(EXPORT.resolve("lun"))).isEqualTo(before);
  }
}
