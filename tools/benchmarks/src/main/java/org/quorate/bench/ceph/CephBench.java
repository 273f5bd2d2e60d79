package org.quorate.bench.ceph;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.quorate.bench.clusterfs.Machine;
import org.quorate.lab.ceph.LabCeph;
import org.quorate.lab.demo.HostFault;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.plan.LabPlan;
import org.quorate.lab.report.Progress;
import org.quorate.lab.setup.BringUp;
import org.quorate.lab.setup.Removal;

/**
 * Repeatedly fails the node that runs a guest on Ceph, a monitor and an OSD, in a dedicated lab.
 */
public final class CephBench {
  private static final int NODES = 3;

  /**
   * What is measured.
   *
   * @param runs the number of failovers
   * @param files whether the guest's disk is a file on CephFS, and not an RBD image
   * @param otherNode whether each node without HA guests fails too
   * @param peer whether the fault is repeated without quorate-ha
   * @param reuse whether the nodes' disks of the last run are used, with their Ceph cluster
   */
  public record Setting(
      HostFault fault, int runs, boolean files, boolean otherNode, boolean peer, boolean reuse) {}

  private final LabPaths paths;
  private final Setting setting;
  private final PrintStream out;

  /**
   * @param home the repository's root
   */
  public CephBench(Path home, Setting setting, PrintStream out) {
    this.paths = new LabPaths(home, home.resolve("tools/benchmarks/target/ceph"));
    this.setting = setting;
    this.out = out;
  }

  /** Measures and reports. */
  public void run() throws IOException {
    out.println(Machine.here().before(Machine.currentLoad()));
    try {
      Progress progress = new Progress(out);
      LabPlan plan = new BringUp(paths, progress).up(Optional.of(NODES), !setting.reuse());
      LabCeph ceph = new LabCeph(plan, paths, progress);
      ceph.create();
      if (setting.files()) {
        ceph.createFileSystem();
      }
      progress.step("a healthy Ceph cluster", ceph::awaitHealthy);
      measure(new CephRuns(plan, paths, ceph, progress));
    } finally {
      var unused = new Removal(paths).down();
    }
    out.println(Machine.after(Machine.load()));
  }

  private void measure(CephRuns lab) throws IOException {
    long bootMs = lab.startGuest(setting.files() ? LabCeph.FILE_STORAGE : LabCeph.RBD_STORAGE);
    out.printf("The guest boots in %s s on a healthy cluster.%n%n", Report.seconds(bootMs));
    out.println(Report.header());
    List<Outage> runs = new ArrayList<>();
    for (int run = 0; run < setting.runs(); run++) {
      runs.add(lab.failover(setting.fault()));
      out.println(Report.row(runs.getLast()));
    }
    List<Outage> stalls = new ArrayList<>();
    for (int run = 0; setting.otherNode() && run < NODES - 1; run++) {
      stalls.add(lab.otherNode(setting.fault(), run));
      out.println(Report.row(stalls.getLast()));
    }
    List<Outage> peers = new ArrayList<>();
    if (setting.peer()) {
      peers.add(lab.cephAlone(setting.fault()));
      out.println(Report.row(peers.getLast()));
    }
    out.printf("%n%s%n", Report.summary(runs, peers));
    if (!stalls.isEmpty()) {
      out.println(Report.stall(stalls, peers));
    }
  }
}
