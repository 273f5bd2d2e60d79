package org.quorate.lab.command;

import org.quorate.lab.setup.Removal;
import org.quorate.lab.setup.Requirements;
import picocli.CommandLine.Command;

@Command(
    name = "down",
    description =
        "Stop the lab and remove its processes, namespaces and mounts. The nodes' disks are"
            + " kept for the next 'up'.",
    footerHeading = "%nExample:%n",
    footer = "  ./lab down")
final class DownCommand extends LabCommand {
  @Override
  public Integer call() throws Exception {
    Requirements.checkRoot();
    boolean found = new Removal(paths).down();
    out.println(found ? "The lab is down." : "The lab was not up.");
    return 0;
  }
}
