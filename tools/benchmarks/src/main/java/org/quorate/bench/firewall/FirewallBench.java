package org.quorate.bench.firewall;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.quorate.firewall.kernel.KernelRuleset;
import org.quorate.firewall.nft.Ruleset;
import org.quorate.firewall.rules.NodeRules;
import org.quorate.lab.report.LabFailure;

/** Measures the firewall, in a JVM with network and mount namespaces of its own. */
public final class FirewallBench {
  private static final int GUESTS = 1000;
  private static final int LOAD_TARGET_MS = 2000;
  private static final int CHANGE_TARGET_MS = 1000;

  /** The packet rate with all guests, as a share of that with one; the rest is noise. */
  private static final double RATE_TARGET = 0.9;

  @SuppressWarnings("SystemOut") // the report
  private final PrintStream out = System.out;

  private final KernelRuleset kernel = new KernelRuleset(Path.of("/run/load.nft"));
  private final List<String> files = GuestFiles.texts(GUESTS);
  private final int runs;

  private FirewallBench(int runs) {
    this.runs = runs;
  }

  /** Returns the exit code. */
  public static int runIsolated(int runs) throws IOException, InterruptedException {
    return new ProcessBuilder(
            "unshare",
            "--net",
            "--mount-proc",
            "--pid",
            "--kill-child",
            System.getProperty("java.home") + "/bin/java",
            "-XX:+UseSerialGC",
            "-Xmx512m",
            "--enable-native-access=ALL-UNNAMED",
            "-cp",
            System.getProperty("java.class.path"),
            FirewallBench.class.getName(),
            Integer.toString(runs))
        .inheritIO()
        .start()
        .waitFor();
  }

  public static void main(String[] arguments) throws IOException, InterruptedException {
    if (!BridgeTraffic.shell("ip -o link show up").isEmpty()) {
      throw new LabFailure("this network namespace is in use: run './bench firewall'");
    }
    BridgeTraffic.shell("mount -t tmpfs run /run");
    BridgeTraffic.createBridge();
    FirewallBench bench = new FirewallBench(Integer.parseInt(arguments[0]));
    bench.loading();
    bench.changing();
    bench.traffic();
  }

  private void loading() throws IOException, InterruptedException {
    out.printf(
        "%d guests with %d different rules each; medians of %d runs; bridge tracking: %s; load"
            + " average: %s%n%n",
        GUESTS,
        GuestFiles.RULES,
        runs,
        kernel.tracking(),
        Files.readString(Path.of("/proc/loadavg")).split(" ", 2)[0]);
    double[] parse = new double[runs];
    double[] compile = new double[runs];
    double[] all = new double[runs];
    double[] reload = new double[runs];
    double[] bare = new double[runs];
    for (int run = 0; run < runs; run++) {
      long began = System.nanoTime();
      NodeRules rules = GuestFiles.parse(files);
      parse[run] = msSince(began);
      Ruleset ruleset = kernel.compile(rules);
      compile[run] = msSince(began) - parse[run];
      kernel.load(ruleset);
      all[run] = msSince(began);
      kernel.close();
      began = System.nanoTime();
      kernel.load(ruleset);
      reload[run] = msSince(began);
      kernel.remove();
      Files.writeString(Path.of("/run/bare.nft"), ruleset.script());
      began = System.nanoTime();
      BridgeTraffic.shell("nft -f /run/bare.nft");
      bare[run] = msSince(began);
      kernel.remove();
    }
    row("parse, compile and load", median(all), target(all, LOAD_TARGET_MS));
    row("  parse", median(parse), "");
    row("  compile", median(compile), "");
    row("  the first run, in a cold JVM", all[0], "");
    row("nft alone", median(bare), "ratio %.2f".formatted(median(all) / median(bare)));
    row("load over existing rules", median(reload), "");
  }

  private void changing() throws IOException, InterruptedException {
    double[] change = new double[runs];
    try (RunningNode node = new RunningNode(files)) {
      for (int run = 0; run < runs; run++) {
        Thread.sleep(Duration.ofSeconds(2)); // separate changes, not a burst
        long began = System.nanoTime();
        node.open(40_000 + run);
        change[run] = msSince(began);
      }
    }
    row("one guest's file to the kernel", median(change), target(change, CHANGE_TARGET_MS));
  }

  private void traffic() throws IOException, InterruptedException {
    BridgeTraffic.disableBridgeNetfilter();
    int[] guests = {0, 1, GUESTS};
    double[][] bits = new double[guests.length][runs];
    double[][] packets = new double[guests.length][runs];
    for (int run = 0; run < runs; run++) {
      for (int i = 0; i < guests.length; i++) {
        kernel.load(kernel.compile(GuestFiles.parse(files.subList(0, guests[i]))));
        bits[i][run] = BridgeTraffic.gigabitsPerSecond();
        packets[i][run] = BridgeTraffic.kilopacketsPerSecond();
      }
    }
    out.printf("%nfiltered guests   TCP Gbit/s   ratio   UDP kpackets/s   ratio%n");
    for (int i = 0; i < guests.length; i++) {
      out.printf(
          "%15d %12.1f %7.2f %16.0f %7.2f%n",
          guests[i],
          median(bits[i]),
          median(bits[i]) / median(bits[0]),
          median(packets[i]),
          median(packets[i]) / median(packets[0]));
    }
    double share = median(packets[2]) / median(packets[1]);
    out.printf(
        "%npacket rate with %d guests against one: %.2f   target %.2f: %s%n",
        GUESTS, share, RATE_TARGET, share >= RATE_TARGET ? "met" : "missed");
  }

  private void row(String what, double ms, String remark) {
    out.println("%-32s %6.0f ms   %s".formatted(what, ms, remark).stripTrailing());
  }

  private static String target(double[] times, int mostMs) {
    return "target " + mostMs + " ms: " + (median(times) <= mostMs ? "met" : "missed");
  }

  private static double msSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e6;
  }

  private static double median(double[] values) {
    return Arrays.stream(values).sorted().toArray()[values.length / 2];
  }
}
