package org.quorate.lab.cluster;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPaths;

/** The logs on the disks of a lab's nodes. */
public record NodeLogs(LabPaths paths) {
  /** One node's log files, by name. */
  public List<Path> of(LabNode node) throws IOException {
    Path directory = paths.logs(node);
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(file -> file.toString().endsWith(".log")).sorted().toList();
    }
  }

  /** Copies them and the supervisor's log, because a fresh cluster replaces the nodes' disks. */
  public void copyTo(Path directory, List<LabNode> nodes) throws IOException {
    Files.createDirectories(directory);
    for (LabNode node : nodes) {
      for (Path log : of(node)) {
        Files.copy(log, directory.resolve(node.name() + "-" + log.getFileName()), REPLACE_EXISTING);
      }
    }
    if (Files.exists(paths.supervisorLog())) {
      Files.copy(paths.supervisorLog(), directory.resolve("supervisor.log"), REPLACE_EXISTING);
    }
  }
}
