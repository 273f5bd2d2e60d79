package org.quorate.bench.failover;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.process.ProcessId;

/** A running node's files, read from outside: a command in the node would take its CPU time. */
public record NodeFiles(Path root) {
  public static NodeFiles of(LabPaths paths, LabNode node) {
    return new NodeFiles(
        Path.of("/proc/" + ProcessId.read(paths.pid1(node)).orElseThrow().pid() + "/root"));
  }

  /** QEMU writes it before it opens the guest's disks. */
  Path pidFile(int vmid) {
    return root.resolve("run/qemu-server/" + vmid + ".pid");
  }

  /** Whether the VM has a QEMU here that does not wait for its migration. */
  public boolean runs(int vmid) {
    return Files.exists(pidFile(vmid))
        && Files.notExists(pidFile(vmid).resolveSibling(vmid + ".incoming"));
  }

  /** It gets a line when a task ends. */
  Path taskIndex() {
    return root.resolve("var/log/pve/tasks/index");
  }

  /** The command line of a VM that runs on this node. */
  public List<String> commandLine(int vmid) throws IOException {
    String pid = Files.readString(pidFile(vmid)).strip();
    return List.of(Files.readString(root.resolve("proc/" + pid + "/cmdline")).split("\0"));
  }

  /** When a file was last written, in milliseconds since 1970. */
  static long writtenMs(Path file) throws IOException {
    return Files.getLastModifiedTime(file).toMillis();
  }
}
