package org.quorate.bench;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.quorate.bench.storage.StorageBench;
import org.quorate.bench.storage.VmaBench;
import org.quorate.lab.report.LabFailure;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "storage",
    description =
        "Measure allocation, clone, snapshot and online move of a 256 MiB guest disk,"
            + " compared with plain qemu-img and QEMU monitor commands, and the restore of VMA archives, compared with"
            + " decompressing them. Needs 4 GiB of free space; takes about five minutes.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  ./bench storage",
      "  ./bench storage --only vma",
      "  ./bench storage --rounds 11 --directory /srv"
    })
final class StorageCommand extends BenchCommand {
  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "5",
      description = "Number of measurements of each operation (default: ${DEFAULT-VALUE}).")
  int rounds;

  @Option(
      names = "--directory",
      paramLabel = "DIR",
      defaultValue = "/var/tmp",
      description = "A directory on the file system to measure (default: ${DEFAULT-VALUE}).")
  Path directory = Path.of("/var/tmp");

  enum Part {
    disks,
    vma
  }

  @Option(
      names = "--only",
      paramLabel = "PART",
      split = ",",
      defaultValue = "disks,vma",
      description = "Measure only these parts: ${COMPLETION-CANDIDATES}.")
  List<Part> parts = List.of();

  @Override
  public Integer call() throws Exception {
    if (!Files.isDirectory(directory)) {
      throw new LabFailure("%s is not a directory.".formatted(directory));
    }
    boolean reached = true;
    for (Part part : parts) {
      reached &= measure(part);
      out.println();
    }
    return reached ? 0 : 1;
  }

  private boolean measure(Part part) throws Exception {
    Path own = Files.createTempDirectory(directory, "quorate-bench-");
    try {
      return switch (part) {
        case disks -> new StorageBench(out, own, Math.max(1, rounds)).run();
        case vma -> new VmaBench(out, own, Math.max(1, rounds)).run();
      };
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
