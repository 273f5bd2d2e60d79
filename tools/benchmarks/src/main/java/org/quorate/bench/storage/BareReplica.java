package org.quorate.bench.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** A copy of a running QEMU's disk that {@code qemu-nbd} writes, updated by a dirty bitmap. */
final class BareReplica implements AutoCloseable {
  private static final String MARKS = "changes";
  private static final String THERE = "there";

  private final BareQemu qemu;
  private final Path pid;

  private BareReplica(BareQemu qemu, Path pid) {
    this.qemu = qemu;
    this.pid = pid;
  }

  /** Copies the whole disk. */
  static BareReplica begin(BareQemu qemu, Path dir, int mib)
      throws IOException, InterruptedException {
    String file = dir.resolve("bare-replica.qcow2").toString();
    String socket = dir.resolve("bare.nbd").toString();
    Path pid = dir.resolve("bare-nbd.pid");
    BareQemu.run("qemu-img", "create", "-q", "-f", "qcow2", file, mib + "M");
    BareQemu.run(
        "qemu-nbd",
        "--fork",
        "-t",
        "--pid-file",
        pid.toString(),
        "-k",
        socket,
        "-f",
        "qcow2",
        file);
    BareReplica replica = new BareReplica(qemu, pid);
    qemu.execute(
        "blockdev-add",
        Map.of(
            "driver", "nbd", "node-name", THERE, "server", Map.of("type", "unix", "path", socket)));
    qemu.execute("block-dirty-bitmap-add", Map.of("node", qemu.node(), "name", MARKS));
    replica.copy("first", Map.of("sync", "full"));
    return replica;
  }

  /** Copies what changed since the last time. */
  void update(int round) throws IOException, InterruptedException {
    copy("update" + round, Map.of("sync", "incremental", "bitmap", MARKS));
  }

  private void copy(String job, Map<String, String> what) throws IOException, InterruptedException {
    Map<String, Object> all = new HashMap<>(what);
    all.putAll(Map.of("job-id", job, "device", qemu.node(), "target", THERE));
    qemu.execute("blockdev-backup", all);
    qemu.await("BLOCK_JOB_COMPLETED");
  }

  @Override
  public void close() throws IOException {
    try {
      qemu.execute("blockdev-del", Map.of("node-name", THERE));
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    } finally {
      ProcessHandle.of(Long.parseLong(Files.readString(pid).strip()))
          .ifPresent(ProcessHandle::destroy);
    }
  }
}
