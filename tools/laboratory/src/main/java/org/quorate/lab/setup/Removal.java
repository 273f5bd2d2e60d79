package org.quorate.lab.setup;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorate.lab.network.Namespaces;
import org.quorate.lab.network.Switch;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.plan.LabPlan;
import org.quorate.lab.plan.Site;
import org.quorate.lab.power.PowerCut;
import org.quorate.lab.process.Command;
import org.quorate.lab.process.CommandLock;
import org.quorate.lab.process.ProcessId;
import org.quorate.lab.process.Processes;
import org.quorate.lab.process.Waiting;
import org.quorate.lab.report.LabFailure;
import org.quorate.lab.supervisor.SupervisorClient;

/** Takes a lab down so that nothing of it is left outside its state directory. */
public final class Removal {
  private static final Duration END_LIMIT = Duration.ofSeconds(15);
  private static final List<LabNode> ALL_NODES =
      Stream.of(Site.values())
          .flatMap(site -> new LabPlan(LabPlan.NODES_MAX, site).nodes().stream())
          .toList();

  private final LabPaths paths;

  /** Removes the lab under {@code paths}. */
  public Removal(LabPaths paths) {
    this.paths = paths;
  }

  /**
   * Kills all processes of this lab and removes its namespaces, whatever state it is in. Returns
   * whether there was anything to remove.
   */
  public boolean down() throws IOException {
    try (var unused = CommandLock.onNamespaces()) {
      return downLocked();
    }
  }

  /** As {@link #down}, for a caller that holds {@link CommandLock#onNamespaces}. */
  boolean downLocked() throws IOException {
    SupervisorClient supervisor = new SupervisorClient(paths);
    boolean found = supervisor.running();
    if (found) {
      try {
        supervisor.stop();
      } catch (LabFailure hung) {
        ProcessId.read(paths.supervisorPid()).ifPresent(ProcessId::kill);
      }
    }
    for (LabNode node : ALL_NODES) {
      found |= PowerCut.apply(paths, node); // if the supervisor has died or hangs
    }
    found |= killAll();
    awaitExitOfNodes();
    removeCgroups();
    if (Requirements.otherLab(paths)
        .isEmpty()) { // otherwise the namespaces belong to the other lab
      found |= !Namespaces.existing().isEmpty();
      new Switch().delete();
      removeNamespaceDirectory();
    }
    for (Path file : List.of(paths.supervisorPid(), paths.supervisorSocket(), paths.cutsFile())) {
      Files.deleteIfExists(file);
    }
    return found;
  }

  /** Nodes that run containers list their cgroups in a file. */
  private void removeCgroups() throws IOException {
    for (LabNode node : ALL_NODES) {
      Path list = paths.cgroups(node);
      if (Files.exists(list)) {
        for (String group : Files.readAllLines(list)) {
          var unused = Command.of("find", group, "-depth", "-type", "d", "-delete").run();
        }
        Files.delete(list);
      }
    }
  }

  private boolean killAll() {
    List<ProcessId> mine = mine();
    mine.forEach(ProcessId::kill);
    new Waiting("the lab's processes to exit", "ps -ef", END_LIMIT)
        .until(() -> {
          List<ProcessId> left = mine();
          left.forEach(ProcessId::kill);
          return left.isEmpty();
        });
    return !mine.isEmpty();
  }

  /** A node's first process has lost its environment, and so its marker, long before it exits. */
  private void awaitExitOfNodes() {
    try {
      new Waiting("the lab's nodes to exit", "ps -ef", END_LIMIT)
          .until(() ->
              ALL_NODES.stream()
                  .flatMap(node -> ProcessId.read(paths.pid1(node)).stream())
                  .noneMatch(ProcessId::alive));
    } catch (LabFailure stillUnmounting) {
      // It runs no program any more, and must not keep the namespaces from being removed.
    }
  }

  private List<ProcessId> mine() {
    return Processes.of(paths.state());
  }

  /** {@code ip netns} makes its directory a mount, which is removed with the lab that caused it. */
  private void removeNamespaceDirectory() throws IOException {
    if (!Files.exists(paths.madeNamespaceDirectory())) {
      return;
    }
    try (var entries = Files.newDirectoryStream(Namespaces.DIRECTORY)) {
      if (entries.iterator().hasNext()) {
        return; // someone else uses it by now
      }
    } catch (java.nio.file.NoSuchFileException gone) {
      Files.delete(paths.madeNamespaceDirectory());
      return;
    }
    var unmounted = Command.of("umount", Namespaces.DIRECTORY.toString()).run();
    Files.deleteIfExists(Namespaces.DIRECTORY);
    Files.delete(paths.madeNamespaceDirectory());
  }

  /** Deletes the nodes, their disks and the shared storage; cached downloads are kept. */
  public void wipe() throws IOException {
    for (Path path :
        List.of(
            paths.nodes(),
            paths.shared(),
            paths.shared(Site.SECOND),
            paths.planFile(),
            paths.secondPlanFile(),
            paths.passwordFile(),
            paths.bmcPasswordFile())) {
      deleteTree(path);
    }
  }

  private static void deleteTree(Path tree) throws IOException {
    if (!Files.exists(tree)) {
      return;
    }
    var unused =
        Files.walkFileTree(
            tree,
            new SimpleFileVisitor<Path>() {
              @Override
              public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
                  throws IOException {
                Files.delete(file);
                return FileVisitResult.CONTINUE;
              }

              @Override
              public FileVisitResult postVisitDirectory(
                  Path directory, @Nullable IOException failure) throws IOException {
                if (failure != null) {
                  throw failure;
                }
                Files.delete(directory);
                return FileVisitResult.CONTINUE;
              }
            });
  }

  /** Refuses a size other than the one for which the existing disks were created. */
  static void checkSize(LabPlan existing, LabPlan wanted) {
    if (existing.size() != wanted.size()) {
      throw new LabFailure(
          "This lab has %d nodes, not %d: add --fresh to create a new one."
              .formatted(existing.size(), wanted.size()));
    }
  }
}
