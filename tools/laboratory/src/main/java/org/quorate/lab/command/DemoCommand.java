package org.quorate.lab.command;

import java.util.Optional;
import org.quorate.lab.demo.Demo;
import org.quorate.lab.demo.HostFault;
import org.quorate.lab.plan.LabPlan;
import org.quorate.lab.report.LabFailure;
import org.quorate.lab.setup.BringUp;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "demo",
    description =
        "Cut the power of a node that runs a guest, and measure the failover. The node's BMC"
            + " loses power too, so the PDUs fence the node. Starts the lab if necessary.",
    footerHeading = "%nExamples:%n",
    footer = {"  ./lab demo", "  ./lab demo --crash", "  ./lab demo --switch"})
final class DemoCommand extends LabCommand {
  @Option(
      names = "--crash",
      description = "Crash the node instead; it is then fenced through its BMC.")
  boolean crash;

  @Option(
      names = "--switch",
      description = "Restart the switch instead; the guest pauses and keeps its memory.")
  boolean restartSwitch;

  @Override
  public Integer call() throws Exception {
    if (crash && restartSwitch) {
      throw new LabFailure("Use either --crash or --switch.");
    }
    LabPlan plan = new BringUp(paths, progress()).up(Optional.empty(), false);
    Demo demo = new Demo(plan, paths, progress());
    if (restartSwitch) {
      demo.restartSwitch();
    } else {
      demo.run(crash ? HostFault.CRASH : HostFault.POWER_CUT);
    }
    progress().say("The lab keeps running until './lab down'. Its web consoles:");
    UpCommand.showConsoles(plan, paths, progress());
    return 0;
  }
}
