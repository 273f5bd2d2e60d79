package org.quorate.bench.size;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Set;
import org.quorate.bench.clusterfs.Machine;
import org.quorate.lab.bare.BareCluster;
import org.quorate.lab.bare.BarePlan;

/** {@code ./bench size}. All parts run on one cluster of bare nodes. */
public final class SizeBench {
  static final int NODES = 16;
  static final int GUESTS = 5_000;

  /** The parts that can be measured separately. */
  public enum Part {
    writes,
    nodes,
    requests,
    memory
  }

  private final Path product;
  private final PrintStream out;

  /**
   * @param product the installation whose daemons are measured
   */
  public SizeBench(Path product, PrintStream out) {
    this.product = product;
    this.out = out;
  }

  /** Measures and prints. */
  public void run(Set<Part> parts) throws IOException, InterruptedException {
    out.println(Machine.here().before(Machine.currentLoad()));
    Inventory inventory = new Inventory(NODES, GUESTS);
    BarePlan plan =
        new BarePlan(
            BareCluster.newDirectory(), product, NODES, BarePlan.Disk.REAL, BarePlan.Token.DEFAULT);
    try (BareCluster cluster = BareCluster.make(plan)) {
      Runtime.getRuntime().addShutdownHook(new Thread(cluster::close));
      out.printf(Locale.ROOT, "%n%d nodes with the configurations of %,d guests%n", NODES, GUESTS);
      ManyNodes nodes = new ManyNodes(cluster, out);
      nodes.start(inventory);
      if (parts.contains(Part.writes)) {
        new WriteRates(cluster, out).measure();
      }
      if (parts.contains(Part.nodes)) {
        nodes.measure();
      }
      if (parts.contains(Part.requests) || parts.contains(Part.memory)) {
        new ManyGuests(cluster, inventory, product, out).measure(parts);
      }
    }
    out.println(Machine.after(Machine.load()));
  }
}
