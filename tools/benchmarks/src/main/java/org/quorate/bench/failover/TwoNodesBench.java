package org.quorate.bench.failover;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.quorate.bench.clusterfs.Machine;
import org.quorate.fencing.lease.Lease;
import org.quorate.lab.cluster.FenceDevices;
import org.quorate.lab.cluster.NodeShell;
import org.quorate.lab.cluster.Witness;
import org.quorate.lab.demo.Failover;
import org.quorate.lab.demo.HeartbeatGuest;
import org.quorate.lab.demo.HostFault;
import org.quorate.lab.demo.Recovery;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.plan.LabPlan;
import org.quorate.lab.plan.Network;
import org.quorate.lab.process.Waiting;
import org.quorate.lab.report.Progress;
import org.quorate.lab.setup.BringUp;
import org.quorate.lab.setup.Removal;
import tools.jackson.databind.json.JsonMapper;

/**
 * Repeatedly cuts the power of the guest's node in a cluster of two nodes and a QDevice. The nodes'
 * BMCs lose power with them, so the lease has to expire.
 */
public final class TwoNodesBench {
  private static final double TARGET_SECONDS = 40;

  /** The time for a returned node to finish its startup work. */
  private static final Duration CALM = Duration.ofSeconds(5);

  /**
   * One failover.
   *
   * @param limitMs what no restart can beat: Corosync's detection, and the wait for the lease
   */
  private record Run(long restartMs, long limitMs) {}

  private final LabPlan plan = new LabPlan(2);
  private final LabPaths paths;
  private final PrintStream out;

  /**
   * @param home the repository's root
   */
  public TwoNodesBench(Path home, PrintStream out) {
    this.paths = new LabPaths(home, home.resolve("tools/benchmarks/target/two-nodes"));
    this.out = out;
  }

  /** Measures and reports. */
  public void run(int runs, boolean timelines) throws IOException {
    out.println(Machine.here().before(Machine.currentLoad()));
    List<Run> all = new ArrayList<>();
    try {
      LabPlan three = new BringUp(paths, new Progress(out)).up(Optional.of(3), true);
      new FenceDevices(plan, paths).removePdus();
      Witness witness = new Witness(paths, three.nodes().getFirst(), three.nodes().getLast());
      witness.make("");
      witness.setUp(Network.STORAGE);
      measure(witness, runs, timelines, all);
    } finally {
      var unused = new Removal(paths).down();
      if (!all.isEmpty()) {
        report(all);
      }
    }
    out.println(Machine.after(Machine.load()));
  }

  private void measure(Witness witness, int runs, boolean timelines, List<Run> all)
      throws IOException {
    HeartbeatGuest guest = new HeartbeatGuest(plan, paths);
    Failover failover = new Failover(plan, paths, new Progress(out));
    LabNode host = plan.nodes().getFirst();
    guest.create(host);
    guest.makeHighlyAvailable(host);
    for (int run = 1; run <= runs; run++) {
      String boot = guest.firstBeat(host);
      plan.nodes().forEach(witness::awaitVote);
      Waiting.pause(CALM);
      long waitMs = leaseWaitMs(host);
      Recovery recovery = failover.of(HostFault.POWER_CUT, host, guest, boot);
      all.add(new Run(recovery.startedMs(), recovery.lostMs() + waitMs));
      out.printf(
          Locale.ROOT,
          "%3d  detected after %.2f s, proven off after %.2f s, QEMU started after %.2f s%n",
          run,
          recovery.lostMs() / 1e3,
          recovery.provenMs() / 1e3,
          recovery.startedMs() / 1e3);
      if (timelines) {
        recovery.timeline().forEach(out::println);
      }
      failover.rejoin(host);
      host = recovery.host();
    }
  }

  /** How long the other node has to wait, according to this node's published promise. */
  private long leaseWaitMs(LabNode node) {
    String status =
        new NodeShell(paths)
            .command(node, "cat", "/etc/pve/nodes/" + node.name() + "/lrm_status")
            .check();
    long promiseMs = new JsonMapper().readTree(status).path("lease_ms").asLong(0);
    return promiseMs == 0 ? Lease.LOCK_LIFETIME_MS : Lease.deadlineMs(promiseMs);
  }

  private void report(List<Run> all) {
    double[] took = all.stream().mapToDouble(run -> run.restartMs() / 1e3).sorted().toArray();
    double[] limit = all.stream().mapToDouble(run -> run.limitMs() / 1e3).sorted().toArray();
    int middle = all.size() / 2;
    double slowest = took[took.length - 1];
    out.printf(
        Locale.ROOT,
        "%npower cut to restart, %d failovers: median %.1f s (%.1f to %.1f); target %.0f s: %s%n"
            + "limit (Corosync's detection and the lease): %.1f s; ratio %.2f%n",
        all.size(),
        took[middle],
        took[0],
        slowest,
        TARGET_SECONDS,
        slowest <= TARGET_SECONDS ? "reached" : "missed",
        limit[middle],
        took[middle] / limit[middle]);
  }
}
