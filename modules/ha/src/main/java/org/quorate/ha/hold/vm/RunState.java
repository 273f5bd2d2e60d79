package org.quorate.ha.hold.vm;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.quorate.containment.writes.HeldWrites;
import org.quorate.containment.writes.VmProcesses;
import org.quorate.model.VmId;
import org.quorate.model.io.DurableFile;
import org.quorate.model.io.ReadLimit;

/**
 * Pauses and continues a VM through QMP. That stops its clocks and its virtual watchdog, and lets
 * its requests complete. A hold is safe without it.
 *
 * @param state the directory of the hold
 */
record RunState(Path run, VmId vmid, Path state) {
  /** Exists if the hold has paused the VM, from before the {@code stop} until the hold ends. */
  private static final String RAN = "ran";

  private static final String COMPLETED = "completed-writes";
  private static final String UNRELATED = "unrelated-connections";

  /** {@code cont} is repeated if it takes longer. */
  private static final Duration CONTINUE_LIMIT = Duration.ofSeconds(5);

  private static final Set<String> NO_MIGRATION =
      Set.of("none", "completed", "failed", "cancelled");

  /** QEMU's defaults for the announcement after a migration; times in milliseconds. */
  private static final Map<String, Integer> ANNOUNCE =
      Map.of("initial", 50, "max", 550, "rounds", 5, "step", 100);

  void pause(VmProcesses processes, Duration limit) throws IOException {
    List<String> connections = new HeldWrites(run, vmid, HeldWrites.Known.NOTHING).connections();
    Monitor.use(
        socket(processes),
        limit,
        monitor -> {
          if (!connections.isEmpty() && hasOnlyHostDisks(monitor)) {
            DurableFile.writeUnsynced(state.resolve(UNRELATED), connections);
          }
          if (status(monitor).equals("running")) {
            DurableFile.writeUnsynced(state.resolve(RAN), List.of());
            monitor.execute("stop");
            Optional<String> submitted = processes.writeCount();
            monitor.execute("stop"); // drains the writes that were just counted
            DurableFile.writeUnsynced(state.resolve(COMPLETED), submitted.stream().toList());
          }
        });
  }

  /** What {@link #pause} has found out. */
  HeldWrites.Known known() throws IOException {
    return new HeldWrites.Known(
        Set.copyOf(lines(UNRELATED)), lines(COMPLETED).stream().findFirst());
  }

  private List<String> lines(String name) throws IOException {
    try {
      return ReadLimit.DEFAULT.readLines(state.resolve(name));
    } catch (NoSuchFileException unknown) {
      return List.of();
    }
  }

  /**
   * Whether each block node is stored on another one, or is a file or device. The other queries of
   * the nodes would wait for the storage.
   */
  private static boolean hasOnlyHostDisks(Monitor monitor) throws IOException {
    return monitor
        .execute("query-blockstats", Map.of("query-nodes", true))
        .valueStream()
        .allMatch(node ->
            node.has("parent")
                || node.at("/driver-specific/driver").asString("").matches("file|host_device"));
  }

  /** Continues the VM if the hold has paused it, and announces its addresses if it runs. */
  void restore(VmProcesses processes) throws IOException {
    Monitor.use(
        socket(processes),
        CONTINUE_LIMIT,
        monitor -> {
          if (Files.exists(state.resolve(RAN))) {
            continueIfPaused(monitor);
          }
          if (status(monitor).equals("running")) {
            monitor.execute("announce-self", ANNOUNCE);
          }
        });
  }

  /** A migration could complete just before the {@code cont}, and the VM would then run twice. */
  private void continueIfPaused(Monitor monitor) throws IOException {
    String migration = monitor.execute("query-migrate").path("status").asString("none");
    if (!status(monitor).equals("paused")) {
      return;
    }
    // The target of a post-copy migration runs while it receives.
    if (!NO_MIGRATION.contains(migration) && !migration.startsWith("postcopy")) {
      monitor.execute("migrate_cancel");
      throw new IOException("the migration of VM " + vmid + " is being cancelled");
    }
    monitor.execute("cont");
  }

  private static String status(Monitor monitor) throws IOException {
    return monitor.execute("query-status").path("status").asString("");
  }

  /**
   * A QEMU that Quorate 0.3.0 started has only the monitor of quorate-api. All commands for one
   * QEMU use the same monitor, so that a {@code stop} which timed out cannot follow the {@code
   * cont}.
   */
  private Path socket(VmProcesses processes) throws IOException {
    String own = VmProcesses.haMonitor(vmid);
    boolean has = processes.qemuArguments().stream().anyMatch(word -> word.contains("/" + own));
    return run.resolve(has ? own : vmid + ".qmp");
  }
}
