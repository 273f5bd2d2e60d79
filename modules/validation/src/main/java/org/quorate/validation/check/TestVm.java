package org.quorate.validation.check;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.tree.TestVms;
import org.quorate.validation.probe.ProbeRequest;
import org.quorate.validation.probe.TestRecords;

/** The test VM of a run, driven through the methods that any guest is. */
public final class TestVm {
  private static final Duration POLL = Duration.ofMillis(200);

  /** For its firmware on a busy host. */
  private static final Duration FIRST_RECORD = Duration.ofSeconds(45);

  /** It has 32 MiB of memory and 8 MiB of disk, so a longer task waits for something else. */
  private static final Duration TASK_LIMIT = Duration.ofMinutes(2);

  private static final String DISK = "virtio0";

  private final ClusterCalls calls;
  private final VmId vmid;

  public TestVm(ClusterCalls calls, VmId vmid) {
    this.calls = calls;
    this.vmid = vmid;
  }

  String sid() {
    return GuestType.VM.service(vmid).toString();
  }

  /** With a CPU type that every host has: the migrations test those in use. */
  void create(NodeName node, StorageId storage) throws IOException, InterruptedException {
    create(node, storage, "qemu64");
  }

  /**
   * @param cpu the option {@code cpu}; empty for the default
   */
  void create(NodeName node, StorageId storage, String cpu)
      throws IOException, InterruptedException {
    String volume = calls.probe(node, vmid, new ProbeRequest.Allocate(storage, true)).id();
    Map<String, String> options =
        new HashMap<>(
            Map.of(
                "vmid",
                vmid.toString(),
                "name",
                TestVms.TAG,
                "tags",
                TestVms.TAG,
                "description",
                "Temporary: 'quorate validate' removes it.",
                "memory",
                "32",
                "vga",
                "none",
                "tablet",
                "0",
                DISK,
                volume,
                "boot",
                "order=" + DISK));
    if (!cpu.isEmpty()) {
      options.put("cpu", cpu);
    }
    task(false, node, "/qemu", options);
  }

  /** Returns when it has written. */
  TestRecords start(NodeName node) throws IOException, InterruptedException {
    task(false, node, path("/status/start"), Map.of());
    return awaitWrites(node, 0);
  }

  void stop(NodeName node) throws IOException, InterruptedException {
    task(false, node, path("/status/stop"), Map.of("skiplock", "1"));
  }

  void migrate(NodeName from, NodeName to, boolean withDisk)
      throws IOException, InterruptedException {
    task(
        false,
        from,
        path("/migrate"),
        Map.of("target", to.value(), "online", "1", "with-local-disks", withDisk ? "1" : "0"));
  }

  TestRecords records(NodeName node, boolean running) throws IOException {
    String drive = calls.get("/nodes/" + node + path("/config"), Map.of()).path(DISK).asString("");
    return calls.probe(node, vmid, new ProbeRequest.Records(drive.split(",", 2)[0], running));
  }

  /** Waits until the running VM has written a record after that one. */
  TestRecords awaitWrites(NodeName node, int after) throws IOException, InterruptedException {
    long began = System.nanoTime();
    do {
      TestRecords records = records(node, true);
      if (records.last() > after) {
        return records;
      }
      Thread.sleep(POLL);
    } while (System.nanoTime() - began < FIRST_RECORD.toNanos());
    throw new ExplainedIOException(
        Message.of(
            "validation.no-writes",
            "the test VM has written nothing for {seconds} s",
            FIRST_RECORD.toSeconds()));
  }

  /** Where its configuration is; empty if it has none, or another guest has taken its ID. */
  Optional<NodeName> node() throws IOException {
    return calls.locate(vmid);
  }

  void unmanage() throws IOException {
    if (calls
        .get("/cluster/ha/resources", Map.of())
        .valueStream()
        .anyMatch(row -> row.path("sid").asString("").equals(sid()))) {
      calls.delete("/cluster/ha/resources/" + sid(), Map.of());
    }
  }

  /** Removes it from wherever it is, in whatever state. */
  public void destroy() throws IOException, InterruptedException {
    Optional<NodeName> node = node();
    if (node.isPresent()) {
      unmanage();
      stop(node.get());
      task(true, node.get(), path(""), Map.of("skiplock", "1", "purge", "1"));
    }
  }

  /** The IDs of its backups there. */
  List<String> backups(NodeName node, StorageId storage) throws IOException {
    return calls
        .get(
            "/nodes/" + node + "/storage/" + storage + "/content",
            Map.of("content", "backup", "vmid", vmid.toString()))
        .valueStream()
        .map(backup -> backup.path("volid").asString(""))
        .toList();
  }

  public void removeBackups(NodeName node, StorageId storage)
      throws IOException, InterruptedException {
    for (String backup : backups(node, storage)) {
      task(true, node, "/storage/" + storage + "/content/" + backup, Map.of());
    }
  }

  private String path(String rest) {
    return "/qemu/" + vmid + rest;
  }

  void task(boolean removes, NodeName node, String path, Map<String, String> parameters)
      throws IOException, InterruptedException {
    FutureTask<Boolean> task =
        new FutureTask<>(() -> {
          calls.task(removes, node, path, parameters);
          return true;
        });
    Thread follower = Thread.ofVirtual().start(task);
    try {
      var unused = task.get(TASK_LIMIT.toSeconds(), TimeUnit.SECONDS);
    } catch (TimeoutException late) {
      throw new ExplainedIOException(
          Message.of(
              "validation.task-late",
              "its task on {node} did not end within {seconds} s, and was stopped",
              node,
              TASK_LIMIT.toSeconds()),
          late);
    } catch (ExecutionException failed) {
      throw new ExplainedIOException(
          ErrorText.message(Objects.requireNonNullElse(failed.getCause(), failed)), failed);
    } finally {
      follower.interrupt();
      Uninterruptible.run(follower::join);
    }
  }
}
