package org.quorate.bench.api;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.quorate.bench.clusterfs.Client;
import org.quorate.bench.clusterfs.Machine;
import org.quorate.bench.node.ApiProgram;
import org.quorate.bench.node.Measure;
import org.quorate.lab.process.Waiting;

/** Compares API requests with a bare server that only sends the same bytes. */
public final class ApiBench {
  private static final int SMALL = 1_000;
  private static final int LARGE = 10_000;

  /** A read may take this many times as long as on the bare server. */
  private static final double FACTOR = 2;

  /** Requests that are refused at the same time; the server takes 1,000 connections. */
  private static final int REFUSALS = 500;

  private static final int DOCTOR_RUNS = 7;

  private static final String RESOURCES = "/cluster/resources";

  private final Path product;
  private final String seconds;
  private final PrintStream out;

  /**
   * @param product the installation whose daemons are measured
   * @param seconds how long each request is repeated
   */
  public ApiBench(Path product, double seconds, PrintStream out) {
    this.product = product;
    this.seconds = Double.toString(seconds);
    this.out = out;
  }

  /** Measures and prints. */
  public void run() throws IOException {
    say("%s", Machine.here().before(Machine.currentLoad()));
    say("");
    say(
        "%-30s %2s %9s %9s %9s   %9s %9s %9s   %s",
        "",
        "at",
        "/s",
        "p50 us",
        "p99 us",
        "bare /s",
        "p50 us",
        "p99 us",
        "factor (target 2)   CPU us, bare, factor");
    try (ApiNode node = new ApiNode(product, SMALL)) {
      reads(node, SMALL, "/version", RESOURCES);
      changes(node);
      refusals(node);
      doctor(node);
    }
    try (ApiNode node = new ApiNode(product, LARGE)) {
      reads(node, LARGE, RESOURCES);
    }
    say("");
    say("%s", Machine.after(Machine.load()));
  }

  private void reads(ApiNode node, int guests, String... paths) {
    Process bare = node.bareServer();
    try {
      for (String path : paths) {
        List<Measure> measures =
            node.client(
                    "reads",
                    seconds,
                    Integer.toString(ApiNode.PORT),
                    Long.toString(node.pid()),
                    Integer.toString(ApiNode.BARE_PORT),
                    Long.toString(bare.pid()),
                    path)
                .result();
        String name = path.equals(RESOURCES) ? "%s, %,d".formatted(path, guests) : path;
        measures.stream()
            .filter(measure -> measure.what().equals(path))
            .forEach(measure -> compare(name, measure, measures));
      }
    } finally {
      bare.destroy();
    }
  }

  /** On a shared machine, CPU time is more meaningful than wall time. */
  private void compare(String name, Measure real, List<Measure> all) {
    Measure bare = of(ApiProgram.BARE + real.what(), real, all);
    double time = of(ApiProgram.PROCESSOR + real.what(), real, all).p50Nanos() / 1e3;
    double bareTime =
        of(ApiProgram.PROCESSOR + ApiProgram.BARE + real.what(), real, all).p50Nanos() / 1e3;
    double factor = bare.perSecond() / real.perSecond();
    say(
        "%s   %s   %4.1f %s   %6.0f %6.0f %5.1f",
        row(name, real),
        figures(bare),
        factor,
        factor <= FACTOR ? "PASS " : "MISS ",
        time,
        bareTime,
        time / bareTime);
  }

  private static Measure of(String what, Measure like, List<Measure> all) {
    return all.stream()
        .filter(one -> one.what().equals(what) && one.writers() == like.writers())
        .findFirst()
        .orElseThrow();
  }

  private void changes(ApiNode node) {
    node.client("changes", seconds, Integer.toString(ApiNode.PORT))
        .result()
        .forEach(measure ->
            say(
                "%s",
                row(
                    measure.what().equals("replace")
                        ? "a file replaced in /etc/pve"
                        : measure.what(),
                    measure)));
  }

  private void refusals(ApiNode node) throws IOException {
    Client.Running client =
        node.client(
            "refusals", seconds, Integer.toString(ApiNode.PORT), Integer.toString(REFUSALS));
    int before = node.threads();
    client.awaitReady();
    int during = node.threads();
    List<Measure> measures = client.result();
    say("%s", row("/version", measures.getLast()));
    say("%s", row("while %d get a delayed 401".formatted(REFUSALS), measures.getFirst()));
    say("daemon threads: %d before, %d during the test", before, during);
  }

  /** The pause lets the checks' results expire, so that each command runs them again. */
  private void doctor(ApiNode node) {
    List<Duration> times = new ArrayList<>();
    for (int run = 0; run < DOCTOR_RUNS; run++) {
      Waiting.pause(Duration.ofSeconds(3));
      times.add(node.timeOf("quorate", "doctor"));
    }
    times.sort(null);
    say(
        "quorate doctor, %,d guests: median %d ms, slowest %d ms, %.2f of the limit of 1 s",
        SMALL,
        times.get(DOCTOR_RUNS / 2).toMillis(),
        times.getLast().toMillis(),
        times.getLast().toMillis() / 1e3);
  }

  private static String row(String what, Measure m) {
    return String.format(Locale.ROOT, "%-30s %2d %s", what, m.writers(), figures(m))
        + (m.failed() > 0 ? "  (" + m.failed() + " FAILED)" : "");
  }

  private static String figures(Measure m) {
    return String.format(
        Locale.ROOT, "%9.0f %9.0f %9.0f", m.perSecond(), m.p50Nanos() / 1e3, m.p99Nanos() / 1e3);
  }

  private void say(String format, Object... values) {
    out.printf(Locale.ROOT, format + "%n", values);
  }
}
