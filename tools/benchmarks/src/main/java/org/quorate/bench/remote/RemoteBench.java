package org.quorate.bench.remote;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import org.quorate.bench.clusterfs.Machine;
import org.quorate.lab.cluster.NodeShell;
import org.quorate.lab.network.ClusterLink;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.plan.Site;
import org.quorate.lab.process.Command;
import org.quorate.lab.report.LabFailure;
import org.quorate.lab.report.Progress;
import org.quorate.lab.setup.BringUp;
import org.quorate.lab.setup.Removal;

/**
 * Alternates between a bare TLS stream and the first sync of a new running VM, between two clusters
 * of one node. A sync's time is that of the whole command, until the recovery point is durable.
 */
public final class RemoteBench {
  private static final double RATIO_MIN = 0.7;
  private static final Duration LIMIT = Duration.ofMinutes(30);
  private static final LabNode SOURCE = new LabNode(1);
  private static final int FIRST_VMID = 100;

  private final LabPaths paths;
  private final PrintStream out;

  /**
   * @param home the repository's root
   */
  public RemoteBench(Path home, PrintStream out) {
    this.paths = new LabPaths(home, home.resolve("tools/benchmarks/target/remote"));
    this.out = out;
  }

  /**
   * Measures and reports.
   *
   * @param megabits the link's rate limit
   */
  public void run(int mebibytes, int runs, OptionalInt megabits) throws IOException {
    say("%s", Machine.here().before(Machine.currentLoad()));
    try {
      var unused =
          new BringUp(paths, new Progress(out)).withSecondCluster(1).up(Optional.of(1), true);
      pair();
      ClusterLink.limit(megabits);
      say(
          "%n%d MiB of random data; a round trip of %d ms; %s",
          mebibytes,
          ClusterLink.ROUND_TRIP_MS,
          megabits.isEmpty() ? "no rate limit" : megabits.getAsInt() + " Mbit/s");
      compare(mebibytes, runs);
    } finally {
      Removal lab = new Removal(paths);
      var unused = lab.down();
      lab.wipe();
    }
    say("%n%s", Machine.after(Machine.load()));
  }

  private void pair() {
    NodeShell shell = new NodeShell(paths);
    String token =
        shell
            .command(
                new LabNode(1, Site.SECOND),
                "quorate",
                "remote",
                "token",
                "demo",
                "--storage",
                "vault")
            .check();
    var unused =
        shell
            .command(SOURCE, "quorate", "remote", "add", "far", "-", "--storage-map", "vault")
            .reading(token)
            .check();
  }

  private void compare(int mebibytes, int runs) {
    BareStream bare = new BareStream(paths.state(), LIMIT);
    List<Double> ratios = new ArrayList<>();
    for (int vmid = FIRST_VMID; vmid < FIRST_VMID + runs; vmid++) {
      Path disk = startVm(vmid, mebibytes);
      double stream = bare.send(disk, SOURCE);
      double sync = sync(vmid, mebibytes);
      ratios.add(stream / sync);
      say(
          "  bare TLS %6.1f MiB/s     sync %6.1f MiB/s     ratio %.2f",
          mebibytes / stream, mebibytes / sync, stream / sync);
      type("qm stop " + vmid);
    }
    List<Double> sorted = ratios.stream().sorted().toList();
    double median = (sorted.get((runs - 1) / 2) + sorted.get(runs / 2)) / 2;
    say(
        "median ratio of a sync to the bare stream   %.2f     target %.1f: %s",
        median, RATIO_MIN, median >= RATIO_MIN ? "PASS" : "MISS");
  }

  /** The VM has no operating system, so it takes no CPU time from the transfer. */
  private Path startVm(int vmid, int mebibytes) {
    String name = "vm-%d-disk-0.raw".formatted(vmid);
    type("pvesm alloc shared %d %s %dM".formatted(vmid, name, mebibytes));
    Path disk = paths.shared().resolve("images/%d/%s".formatted(vmid, name));
    var unused =
        Command.of(
                "dd",
                "if=/dev/urandom",
                "of=" + disk,
                "bs=1M",
                "count=" + mebibytes,
                "iflag=fullblock",
                "conv=notrunc,fsync")
            .within(LIMIT)
            .check();
    type(
        "qm create %d --memory 64 --vga none --boot order=ide2 --ide2 none,media=cdrom --scsi0 shared:%d/%s"
            .formatted(vmid, vmid, name));
    type("qm start " + vmid);
    return disk;
  }

  private double sync(int vmid, int mebibytes) {
    long before = ClusterLink.sentBy(Site.FIRST);
    long began = System.nanoTime();
    type("quorate remote sync %d far".formatted(vmid));
    double seconds = (System.nanoTime() - began) / 1e9;
    long sent = ClusterLink.sentBy(Site.FIRST) - before;
    if (sent < (long) mebibytes << 20) {
      throw new LabFailure(
          "The sync of VM %d sent only %d bytes of %d MiB.".formatted(vmid, sent, mebibytes));
    }
    return seconds;
  }

  private void type(String line) {
    var unused = new NodeShell(paths).command(SOURCE, line.split(" ", -1)).within(LIMIT).check();
  }

  private void say(String format, Object... values) {
    out.printf(Locale.ROOT, format + "%n", values);
  }
}
