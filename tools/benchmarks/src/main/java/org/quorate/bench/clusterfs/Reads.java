package org.quorate.bench.clusterfs;

import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.quorate.bench.node.Measure;
import org.quorate.bench.node.ReadProgram;
import org.quorate.bench.node.ReadProgram.Round;
import org.quorate.lab.bare.BareCluster;
import org.quorate.lab.bare.BareNode;
import org.quorate.lab.bare.BarePlan;
import org.quorate.lab.report.LabFailure;

/**
 * Reads through the mount, in a cluster of one node of this build and one of another. Their short
 * rounds alternate, so that both meet the same load of the machine.
 */
final class Reads {
  private static final int FILES = 5_000;
  private static final int ROUNDS = 5;
  private static final double TARGET = 3;

  /** In rounds; C2 compiles the daemon's code after some 100,000 requests. */
  private static final int WARM_UP = 12;

  private final Report report;
  private final long roundMillis;

  /**
   * @param seconds how long each build is measured for one row
   */
  Reads(Report report, double seconds) {
    this.report = report;
    this.roundMillis = Math.round(seconds * 1000 / ROUNDS);
  }

  void measure(Path product, OtherBuild other) throws IOException {
    report.say("");
    Path directory = BareCluster.newDirectory();
    try (BareCluster nodes =
        BareCluster.make(new BarePlan(directory, product, 2, BarePlan.Disk.REAL))) {
      Runtime.getRuntime().addShutdownHook(new Thread(nodes::close));
      Path otherProduct = other.installation(directory.resolve("other"), report);
      for (BareNode node : nodes.nodes()) {
        FilledDatabase.write(node.databaseDirectory(), FILES, ReadProgram.BYTES);
        node.startCorosync();
      }
      nodes.node(1).startDaemon();
      nodes.node(2).startDaemon(otherProduct);
      nodes.awaitHealthy();
      report.say("open, read and close of 1 kB files, median of %d rounds", ROUNDS);
      report.say("this build on pve1; the other build, %s, on pve2", other.name());
      try (Reader own = new Reader(nodes.node(1));
          Reader others = new Reader(nodes.node(2))) {
        rows(own, others);
      }
    }
  }

  private void rows(Reader own, Reader other) throws IOException {
    for (Reader reader : List.of(own, other)) {
      reader.perSecond(new Round(100, 2, true, WARM_UP * roundMillis));
    }
    row("100 files", new Round(100, 1, false, roundMillis), own, other, TARGET);
    row("one file", new Round(1, 1, false, roundMillis), own, other, TARGET);
    row("100 files, read to the end", new Round(100, 1, true, roundMillis), own, other, null);
    row("100 files, 8 readers", new Round(100, 8, false, roundMillis), own, other, null);
    row("5,000 files", new Round(FILES, 1, false, roundMillis), own, other, null);
  }

  private void row(String what, Round round, Reader own, Reader other, @Nullable Double target)
      throws IOException {
    double[] owns = new double[ROUNDS];
    double[] others = new double[ROUNDS];
    for (int i = 0; i < ROUNDS; i++) {
      owns[i] = own.perSecond(round);
      others[i] = other.perSecond(round);
    }
    double ratio = median(owns) / median(others);
    report.value(what + ": this build", median(owns), "/s", null);
    report.value(what + ": the other build", median(others), "/s", null);
    report.value(
        what + ": ratio",
        ratio,
        "",
        target == null ? null : new Aim("ratio >= " + target, ratio >= target));
  }

  private static double median(double[] values) {
    return Arrays.stream(values).sorted().toArray()[values.length / 2];
  }

  /** The {@link ReadProgram} of one node. */
  private static final class Reader implements AutoCloseable {
    private final String node;
    private final Process process;

    Reader(BareNode node) {
      this.node = node.name();
      String files = ClusterFsBench.MOUNT.resolve("full/file").toString();
      process = Client.start(node, ReadProgram.class, List.of("reads", files), Map.of()).process();
    }

    double perSecond(Round round) throws IOException {
      BufferedWriter orders = process.outputWriter();
      orders.write(round.line() + "\n");
      orders.flush();
      String answer = String.valueOf(process.inputReader().readLine());
      return Measure.parse(answer)
          .filter(measure -> measure.failed() == 0)
          .orElseThrow(() -> new LabFailure("Reading files on " + node + " failed: " + answer))
          .perSecond();
    }

    @Override
    public void close() {
      process.destroy();
    }
  }
}
