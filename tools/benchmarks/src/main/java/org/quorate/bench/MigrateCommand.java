package org.quorate.bench;

import org.quorate.bench.migrate.MigrateBench;
import org.quorate.lab.plan.LabPaths;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "migrate",
    description =
        "Live migration between two nodes: guests of 128 MiB and 1 GiB, idle and writing 50 MB a"
            + " second to their memory. Each figure stands beside that of the same QEMU moved by a"
            + " few QMP commands, and libvirt's.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  ./bench migrate --rounds 10",
      "  ./bench migrate --rounds 1 --guests 1   does it run here?"
    })
final class MigrateCommand extends BenchCommand {
  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "6",
      description = "How often each guest is moved (default: ${DEFAULT-VALUE}).")
  int rounds;

  @Option(
      names = "--guests",
      paramLabel = "N",
      defaultValue = "4",
      description = "Only the first N of the guests: the small idle one comes first.")
  int guests;

  @Override
  public Integer call() throws Exception {
    new MigrateBench(LabPaths.fromProperties().home(), Math.max(1, rounds), guests, out).run();
    return 0;
  }
}
