package org.quorate.api.storagemodel;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.quorate.guest.qmp.QmpClient;

/** Simulates the operating system of a running guest, through its QEMU's monitor. */
record RunningGuest(Path socket) {
  private static final Duration LIMIT = Host.LIMIT.dividedBy(10);

  private static final Duration GREETING = Duration.ofSeconds(1);

  private QmpClient connect() throws IOException, InterruptedException {
    return QmpClient.connect(socket, LIMIT);
  }

  /** Writes through the guest's device, so the data goes wherever QEMU really has the disk. */
  void write(String disk, Content.Write write) throws IOException, InterruptedException {
    try (QmpClient qmp = connect()) {
      io(qmp, disk, write.toString());
      io(qmp, disk, "flush");
    }
  }

  /** The monitor serves one client at a time. */
  boolean isMonitorFree() {
    try (QmpClient qmp = QmpClient.connect(socket, GREETING)) {
      return true;
    } catch (IOException | InterruptedException inUse) {
      return false;
    }
  }

  /** Whether the guest could write now, and a migration cannot stop it before it has. */
  boolean canWrite() throws IOException, InterruptedException {
    try (QmpClient qmp = QmpClient.connect(socket, GREETING)) {
      return status(qmp).equals("running") && !qmp.execute("query-migrate", LIMIT).has("status");
    }
  }

  /** Flushes the disks if the guest runs, so that their volumes can be read; returns its status. */
  String flush(Collection<String> disks) throws IOException, InterruptedException {
    try (QmpClient qmp = connect()) {
      String status = status(qmp);
      for (String disk : status.equals("running") ? disks : List.<String>of()) {
        io(qmp, disk, "flush");
      }
      return status;
    }
  }

  private static String status(QmpClient qmp) throws IOException, InterruptedException {
    return qmp.execute("query-status", LIMIT).path("status").asString();
  }

  private static void io(QmpClient qmp, String disk, String command)
      throws IOException, InterruptedException {
    Map<String, String> line =
        Map.of("command-line", "qemu-io -d " + disk + " \"" + command + "\"");
    String answer = qmp.execute("human-monitor-command", line, LIMIT).asString();
    if (answer.contains("rror") || answer.contains("failed")) {
      throw new IOException(disk + ": " + answer.strip());
    }
  }
}
