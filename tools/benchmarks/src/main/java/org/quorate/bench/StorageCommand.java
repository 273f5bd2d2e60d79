package org.quorate.bench;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.quorate.bench.storage.StorageBench;
import org.quorate.lab.report.LabFailure;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "storage",
    description =
        "Allocation, clone, snapshot and running move of a guest's disk of 256 MiB, beside the same"
            + " by qemu-img and QEMU's monitor alone. Needs 2 GiB of room; about a minute.",
    footerHeading = "%nExamples:%n",
    footer = {"  ./bench storage", "  ./bench storage --rounds 11 --directory /srv"})
final class StorageCommand extends BenchCommand {
  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "5",
      description = "How often each work is timed (default: ${DEFAULT-VALUE}).")
  int rounds;

  @Option(
      names = "--directory",
      paramLabel = "DIR",
      defaultValue = "/var/tmp",
      description = "On the file system to measure (default: ${DEFAULT-VALUE}).")
  Path directory = Path.of("/var/tmp");

  @Override
  public Integer call() throws Exception {
    if (!Files.isDirectory(directory)) {
      throw new LabFailure("%s is no directory.".formatted(directory));
    }
    Path own = Files.createTempDirectory(directory, "quorate-bench-");
    try {
      return new StorageBench(out, own, Math.max(1, rounds)).run() ? 0 : 1;
    } finally {
      remove(own);
    }
  }

  private static void remove(Path own) throws Exception {
    List<Path> all;
    try (Stream<Path> files = Files.walk(own)) {
      all = files.sorted(Comparator.reverseOrder()).toList();
    }
    for (Path file : all) {
      Files.deleteIfExists(file);
    }
  }
}
