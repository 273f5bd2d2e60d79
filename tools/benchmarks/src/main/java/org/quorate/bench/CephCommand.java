package org.quorate.bench;

import org.quorate.bench.ceph.CephBench;
import org.quorate.lab.demo.HostFault;
import org.quorate.lab.plan.LabPaths;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "ceph",
    description =
        "Measure the time from a node's power cut to the first write of its guest on Ceph, in a"
            + " three-node lab with a monitor and an OSD on each node. The peer is a bare RBD"
            + " client after the same failure without quorate-ha.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  ./bench ceph",
      "  ./bench ceph --crash --reuse",
      "  ./bench ceph --cephfs --runs 2"
    })
final class CephCommand extends BenchCommand {
  @Option(
      names = "--runs",
      paramLabel = "N",
      defaultValue = "3",
      description = "Number of failovers (default: ${DEFAULT-VALUE}).")
  int runs;

  @Option(
      names = "--crash",
      description = "The host hangs and is fenced through its BMC, instead of through the PDUs.")
  boolean crash;

  @Option(
      names = "--cephfs",
      description = "Put the guest's disk on CephFS, with a metadata server on each node.")
  boolean cephfs;

  @Option(
      names = "--other-node",
      description = "Also fail each node without HA guests, and measure how long writes stall.")
  boolean otherNode;

  @Option(names = "--without-peer", description = "Omit the failure without quorate-ha.")
  boolean withoutPeer;

  @Option(names = "--reuse", description = "Boot the Ceph cluster of the last run again.")
  boolean reuse;

  @Override
  public Integer call() throws Exception {
    HostFault fault = crash ? HostFault.CRASH : HostFault.POWER_CUT;
    CephBench.Setting setting =
        new CephBench.Setting(fault, Math.max(1, runs), cephfs, otherNode, !withoutPeer, reuse);
    new CephBench(LabPaths.fromProperties().home(), setting, out).run();
    return 0;
  }
}
