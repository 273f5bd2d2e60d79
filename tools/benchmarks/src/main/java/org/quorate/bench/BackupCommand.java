package org.quorate.bench;

import java.nio.file.Path;
import org.quorate.bench.backup.BackupBench;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.report.LabFailure;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "backup",
    description =
        "Measure a running VM's backups into a datastore, compared with restic and borg; the start of a live restore;"
            + " and the memory for listing and collecting many chunks. Needs four times the disk's size in /var/tmp.",
    footerHeading = "%nExamples:%n",
    footer = {"  ./bench backup", "  ./bench backup --size 512 --chunks 20000"})
final class BackupCommand extends BenchCommand {
  /** One percent of it is a run of 1 MiB. */
  private static final int MIN_MIB = 100;

  @Option(
      names = "--size",
      paramLabel = "MIB",
      defaultValue = "4096",
      description = "Disk size in MiB; the targets apply to the default, ${DEFAULT-VALUE}.")
  int mebibytes;

  @Option(
      names = "--chunks",
      paramLabel = "N",
      defaultValue = "1000000",
      description = "Number of chunks to list and collect (default: ${DEFAULT-VALUE}).")
  int chunks;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "3",
      description = "Number of incremental backups (default: ${DEFAULT-VALUE}).")
  int rounds;

  @Override
  public Integer call() throws Exception {
    if (mebibytes < MIN_MIB || chunks < 1 || rounds < 1) {
      throw new LabFailure(
          "--size takes at least " + MIN_MIB + ", --chunks and --rounds at least 1.");
    }
    Path product = LabPaths.fromProperties().home().resolve("dist/target/quorate");
    return new BackupBench(out, product, mebibytes, rounds).run(chunks) ? 0 : 1;
  }
}
