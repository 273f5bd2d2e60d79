package org.quorate.lab.nemesis.cluster;

import org.quorate.lab.plan.LabPlan;
import org.quorate.lab.report.LabFailure;

/**
 * The cluster under test.
 *
 * @param nodes its members, without the QDevice's host
 */
public record Setup(int nodes, boolean qdevice, boolean fenceDevices) {
  /** Refuses a cluster that cannot tolerate the failure of a node. */
  public Setup {
    if (qdevice ? nodes != 2 : nodes < 3 || nodes > LabPlan.NODES_MAX) {
      throw new LabFailure(
          "The cluster must tolerate a node failure: use --nodes 3 to %d, or --nodes 2 --qdevice."
              .formatted(LabPlan.NODES_MAX));
    }
  }

  /** The members, and then the QDevice's host. */
  LabPlan machines() {
    return new LabPlan(qdevice ? nodes + 1 : nodes);
  }

  /** The command that starts a nemesis on such a cluster. */
  String command() {
    return "./lab nemesis cluster --nodes "
        + nodes
        + (qdevice ? " --qdevice" : "")
        + (fenceDevices ? "" : " --no-fence-devices");
  }
}
