package org.quorate.lab.command;

import java.util.List;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPlan;
import org.quorate.lab.supervisor.Reply;
import org.quorate.lab.supervisor.Request.Operation;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "power",
    description = {
      "Switch a node's power or simulate a failure. The node stops immediately, without a shutdown.",
      "  off     the host is switched off; its BMC keeps running and reports 'off'",
      "  crash   the host hangs; its BMC keeps running and reports 'on'",
      "  unplug  the host and its BMC lose power; its PDU outlets stay on",
      "  on      plugs the node in, switches its outlets on, and boots it",
      "  cycle   off, then on"
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  ./lab power node1 off",
      "  ./lab power node1 unplug",
      "  ./lab power node1 on",
      "  ./lab power demo unplug"
    })
final class PowerCommand extends LabCommand {
  /** The power actions for a node. */
  enum Action {
    on(Operation.ON),
    off(Operation.OFF),
    crash(Operation.CRASH),
    unplug(Operation.UNPLUG),
    cycle(Operation.CYCLE);

    private final Operation operation;

    Action(Operation operation) {
      this.operation = operation;
    }
  }

  @Parameters(
      index = "0",
      paramLabel = "NODE",
      description = "For example node1; or a cluster, demo or far, for all its nodes.")
  String node = "";

  @Parameters(
      index = "1",
      paramLabel = "off|crash|unplug|on|cycle",
      description = "The power action.")
  Action action = Action.on;

  @Override
  public Integer call() {
    List<LabNode> targets = cluster(node).map(LabPlan::nodes).orElseGet(() -> List.of(node(node)));
    Reply reply = supervisor().power(action.operation, targets).getFirst();
    out.printf("%s: power %s at %tT.%<tL%n", node, action, reply.atMs());
    return 0;
  }
}
