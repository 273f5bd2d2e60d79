package org.quorate.lab.demo;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.quorate.lab.cluster.Formation;
import org.quorate.lab.cluster.NodeShell;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.plan.LabPlan;
import org.quorate.lab.process.Waiting;
import org.quorate.lab.report.LabFailure;
import org.quorate.lab.report.Progress;
import org.quorate.lab.supervisor.Request.Operation;
import org.quorate.lab.supervisor.SupervisorClient;

/** Fails the node that runs the heartbeat guest, and observes the failover. */
public final class Failover {
  /** Proxmox VE without fence devices needs 140 s; nothing here may take longer. */
  private static final Duration RECOVERY_LIMIT = Duration.ofSeconds(180);

  private static final Duration BOOT_LIMIT = Duration.ofSeconds(120);

  private final LabPlan plan;
  private final LabPaths paths;
  private final Progress progress;
  private final SupervisorClient supervisor;

  /** Failovers in the lab of {@code plan}, which is up. */
  public Failover(LabPlan plan, LabPaths paths, Progress progress) {
    this.plan = plan;
    this.paths = paths;
    this.progress = progress;
    this.supervisor = new SupervisorClient(paths);
  }

  /**
   * Injects the fault and returns when the guest writes to its disk from another node.
   *
   * @param boot the boot id of the instance that dies
   */
  public Recovery of(HostFault fault, LabNode victim, HeartbeatGuest guest, String boot)
      throws IOException {
    List<LabNode> survivors = plan.nodes().stream().filter(node -> !node.equals(victim)).toList();
    long cutMs = inject(fault, victim);
    return new Watch(paths, victim, survivors, HeartbeatGuest.VMID, guest.disk(), cutMs, boot)
        .untilAlive(RECOVERY_LIMIT);
  }

  /** Injects the fault and returns its time, in milliseconds since 1970. */
  public long inject(HostFault fault, LabNode victim) {
    return supervisor.power(fault.operation, victim).atMs();
  }

  /** When a node that has not rejoined yet was proven off, according to a survivor. */
  public long provenMs(LabNode victim, LabNode survivor, long faultMs) {
    String ledger = "/etc/pve/ha/ledger/" + victim.name() + ".json";
    return LedgerText.proof(new NodeShell(paths).command(survivor, "cat", ledger).check(), faultMs)
        .orElseThrow(() -> new LabFailure(ledger + " has no proof."))
        .atMs();
  }

  /** Restores the node's power and waits until all nodes see it and its daemons respond. */
  public void rejoin(LabNode node) {
    var unused = supervisor.power(Operation.ON, node);
    Formation cluster = new Formation(plan, paths, progress);
    for (LabNode each : plan.nodes()) {
      new Waiting(
              each.name() + " to report that " + node.name() + " has rejoined",
              "'./lab logs " + node.name() + "'",
              BOOT_LIMIT)
          .until(() -> cluster.members(each).online().size() == plan.size());
    }
    cluster.waitForDaemons();
  }
}
