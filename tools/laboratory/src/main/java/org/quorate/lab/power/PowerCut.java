package org.quorate.lab.power;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.process.Command;
import org.quorate.lab.process.ProcessId;

/** Ends a node's processes and its writes at once, also those of frozen containers. */
public final class PowerCut {
  private PowerCut() {}

  /** Returns whether the node was running. It does not wait for the processes to exit. */
  public static boolean apply(LabPaths paths, LabNode node) {
    Optional<ProcessId> first = ProcessId.read(paths.pid1(node)).filter(ProcessId::alive);
    if (first.isEmpty()) {
      return false;
    }
    try {
      LoopVolumes.cut(first.get().pid());
    } catch (IOException exited) {
      // A node that has just shut down has no volumes left.
    }
    first.get().kill();
    thawCgroups(paths.cgroups(node));
    return true;
  }

  /** The freezer of cgroup v1 defers SIGKILL; that of cgroup v2 does not. */
  private static void thawCgroups(Path list) {
    try {
      for (String group : Files.readAllLines(list)) {
        if (Files.exists(Path.of(group, "freezer.state"))) {
          var unused =
              Command.of("find", group, "-name", "freezer.state", "-exec", "tee", "{}", "+")
                  .reading("THAWED")
                  .run();
        }
      }
    } catch (IOException withoutContainers) {
      // The node has no cgroups.
    }
  }
}
