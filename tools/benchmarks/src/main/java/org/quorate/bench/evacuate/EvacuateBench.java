package org.quorate.bench.evacuate;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.quorate.bench.clusterfs.Machine;
import org.quorate.lab.cluster.FenceDevices;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.plan.LabPlan;
import org.quorate.lab.process.Waiting;
import org.quorate.lab.report.Progress;
import org.quorate.lab.setup.BringUp;
import org.quorate.lab.setup.Removal;

/**
 * Empties one of three nodes through HA's maintenance mode, lets the guests return, and then
 * migrates the same guests with bare QEMUs. The daemons have never migrated a guest before.
 */
public final class EvacuateBench {
  private static final double RATIO_MAX = 1.3;
  private static final int NODES = 3;

  /** For the work that follows the last start or migration. */
  private static final Duration CALM = Duration.ofSeconds(3);

  private final LabPaths paths;
  private final PrintStream out;

  private interface Moves {
    void run() throws IOException, InterruptedException;
  }

  /**
   * @param home the repository's root
   */
  public EvacuateBench(Path home, PrintStream out) {
    this.paths = new LabPaths(home, home.resolve("tools/benchmarks/target/evacuate"));
    this.out = out;
  }

  /**
   * Measures and reports.
   *
   * @param usedMebibytes the memory that each guest fills
   * @param parallel the numbers of simultaneous bare migrations, of which the fastest counts
   */
  public void run(int count, int usedMebibytes, List<Integer> parallel)
      throws IOException, InterruptedException {
    say("%s", Machine.here().before(Machine.currentLoad()));
    try {
      Progress progress = new Progress(out);
      LabPlan plan = new BringUp(paths, progress).up(Optional.of(NODES), true);
      ManagedGuests guests = new ManagedGuests(paths, plan.nodes(), count);
      progress.step("booting " + count + " guests", () -> guests.boot(usedMebibytes));
      new FenceDevices(plan, paths).awaitVerified();
      say("%n%d guests that have filled %d MiB each", count, usedMebibytes);
      compare(guests, new BareMigrations(paths, plan.nodes()), parallel);
    } finally {
      var unused = new Removal(paths).down();
    }
    say("%n%s", Machine.after(Machine.load()));
  }

  private void compare(ManagedGuests guests, BareMigrations bare, List<Integer> parallel)
      throws IOException, InterruptedException {
    double emptied = seconds("maintenance mode", guests, guests::evacuate);
    double returned = seconds("return from maintenance", guests, guests::bringBack);
    guests.release();
    bare.takeOver(guests.ids());
    double best = Double.MAX_VALUE;
    for (int atOnce : parallel) {
      String name = "bare QMP, TLS, " + atOnce + " at a time";
      best = Math.min(best, seconds(name, guests, () -> bare.moveAll(atOnce)));
    }
    say("ratio of the return to the best bare run    %.2f", returned / best);
    say(
        "ratio of emptying to the best bare run      %.2f     target %.1f: %s",
        emptied / best, RATIO_MAX, emptied / best <= RATIO_MAX ? "PASS" : "MISS");
  }

  private double seconds(String name, ManagedGuests guests, Moves moves)
      throws IOException, InterruptedException {
    Waiting.pause(CALM);
    long began = System.nanoTime();
    moves.run();
    double seconds = (System.nanoTime() - began) / 1e9;
    say("  %-30s %6.1f s", name, seconds);
    guests.awaitWrites();
    return seconds;
  }

  private void say(String format, Object... values) {
    out.printf(Locale.ROOT, format + "%n", values);
  }
}
