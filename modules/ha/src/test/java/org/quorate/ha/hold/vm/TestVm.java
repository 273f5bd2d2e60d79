package org.quorate.ha.hold.vm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.quorate.containment.writes.WriteRecorder;
import org.quorate.linux.process.HostProcess;
import org.quorate.linux.process.Program;
import org.quorate.model.VmId;
import tools.jackson.databind.JsonNode;

/** A real QEMU without an operating system, its helpers, and storage servers that can stall. */
final class TestVm {
  static final VmId ID = new VmId(100);
  static final Duration LIMIT = Duration.ofSeconds(60);

  private static final String QEMU = System.getProperty("qemu", "/usr/bin/qemu-system-x86_64");

  private final Path dir;
  private final List<ProcessHandle> processes = new ArrayList<>();
  private final List<String> undo = new ArrayList<>();

  TestVm(Path dir) throws Exception {
    this.dir = dir;
    sh("truncate -s 64M disk copy; truncate -s 4M tpm");
  }

  /** Runs in the directory, for which {@code @} stands. */
  String sh(String line) throws IOException, InterruptedException {
    Program.Result result =
        Program.run(List.of("bash", "-ec", ("cd @; " + line).replace("@", dir.toString())), LIMIT);
    assertThat(result.exitCode()).as("%s: %s", line, result.errors()).isZero();
    return result.output().strip();
  }

  /** Starts a program that writes the file {@code NAME.pid}. */
  void daemon(String name, String line) throws Exception {
    sh(line);
    await().atMost(LIMIT).until(() -> dir.resolve(name + ".pid").toFile().length() > 0);
    processes.add(ProcessHandle.of(pid(name)).orElseThrow());
  }

  long pid(String name) throws IOException {
    return Long.parseLong(Files.readString(dir.resolve(name + ".pid")).strip());
  }

  void signal(String signal, String name) throws Exception {
    sh("kill -" + signal + " " + pid(name));
    if (signal.equals("STOP")) {
      awaitStopped(pid(name));
    }
  }

  static void awaitStopped(long pid) {
    await()
        .atMost(LIMIT)
        .until(() -> Files.readString(Path.of("/proc/" + pid + "/stat")).contains(") T "));
  }

  /**
   * @param drive the options of the drive {@code d}, and further arguments
   */
  void start(String drive) throws Exception {
    startWithOneMonitor(drive + " -qmp unix:@/100.qmp-ha,server=on,wait=off");
  }

  void startWithOneMonitor(String drive) throws Exception {
    // Its firmware halts: HLT in each byte.
    sh("head -c 64K /dev/zero | tr '\\0' '\\364' > bios");
    daemon(
        "100",
        QEMU
            + " -nodefaults -display none -m 32 -bios @/bios -daemonize -pidfile @/100.pid"
            + " -qmp unix:@/100.qmp,server=on,wait=off -object iothread,id=io"
            + " -device virtio-blk,drive=d -drive if=none,id=d,format=raw,"
            + drive);
    new WriteRecorder(dir).record(ID, pid("100"));
  }

  /** Serves the image at a file, by a daemon of the same name. */
  void fuse(String name, String image) throws Exception {
    daemon(
        name,
        ("touch %s; qemu-storage-daemon --daemonize --pidfile @/%1$s.pid"
                + " --blockdev driver=file,node-name=n,locking=off,filename=@/%s"
                + " --export type=fuse,id=e,node-name=n,writable=on,mountpoint=@/%1$s")
            .formatted(name, image));
    undo.add("umount --lazy --no-canonicalize @/" + name);
    String control = "/sys/fs/fuse/connections";
    if (!Files.readString(Path.of("/proc/mounts")).contains(control)) {
      sh("mount -t fusectl none " + control);
      undo.add("umount " + control);
    }
  }

  /** Serves the disk by the daemon {@code nbd}; returns the port. */
  int nbd() throws Exception {
    int port;
    try (var free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = free.getLocalPort();
    }
    daemon(
        "nbd",
        "qemu-nbd --fork --pid-file @/nbd.pid -t -f raw -b 127.0.0.1 -p " + port + " @/disk");
    return port;
  }

  /** Returns a loop device for the disk. */
  String loop() throws Exception {
    String device = sh("losetup --find --show disk");
    undo.add("losetup -d " + device);
    return device;
  }

  /** As quorate-api. */
  JsonNode qmp(String command, Map<String, ?> arguments) throws IOException {
    AtomicReference<JsonNode> answer = new AtomicReference<>();
    Monitor.use(
        dir.resolve("100.qmp"), LIMIT, monitor -> answer.set(monitor.execute(command, arguments)));
    return answer.get();
  }

  String status() throws IOException {
    return qmp("query-status", Map.of()).path("status").asString();
  }

  /** A command of qemu-io on the drive. */
  void io(String command) throws IOException {
    qmp("human-monitor-command", Map.of("command-line", "qemu-io d \"" + command + "\""));
  }

  /** As {@link #io}, while the FUSE daemon {@code server} is stopped, which may block QEMU. */
  void submit(String command) {
    Thread.ofPlatform()
        .daemon()
        .start(() -> {
          try {
            io(command);
          } catch (IOException ended) {
            // The test checks the disk.
          }
        });
    awaitRequest();
  }

  void awaitRequest() {
    String waiting = "cat /sys/fs/fuse/connections/$(stat --cached=always -c %Ld server)/waiting";
    await().atMost(LIMIT).until(() -> !sh(waiting).equals("0"));
  }

  int firstByte() throws IOException {
    try (var disk = Files.newInputStream(dir.resolve("disk"))) {
      return disk.read();
    }
  }

  /** Whether QEMU's image locks keep another writer out. */
  boolean isLocked() throws Exception {
    return isLocked("disk");
  }

  boolean isLocked(String image) throws Exception {
    return sh("qemu-io -f raw -c quit " + image + " 2>&1 || true").contains("lock");
  }

  void close() throws Exception {
    for (ProcessHandle process : processes) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
    await()
        .atMost(LIMIT)
        .until(() -> processes.stream().allMatch(one -> HostProcess.of(one.pid()).ended()));
    for (String line : undo) {
      sh(line);
    }
  }
}
