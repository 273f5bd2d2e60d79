package org.quorate.lab.nemesis;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import org.quorate.lab.bare.BareCluster;
import org.quorate.lab.bare.BareNode;
import org.quorate.lab.bare.BarePlan;
import org.quorate.lab.history.Check;
import org.quorate.lab.history.Checker;
import org.quorate.lab.history.Verdict;
import org.quorate.lab.report.LabFailure;

/**
 * Sends SIGKILL to a daemon at random times under load. After each kill the daemon must start,
 * which shows that its database opens, and the node must hold all acknowledged changes.
 */
public final class KillRun {
  private static final int CLIENTS_EACH = 4;

  /** The longest delay from the daemon being ready to the kill, which lands among its writes. */
  private static final int LIFE_MILLIS_MAX = 700;

  private static final int TELL_EVERY = 10;

  private final Path product;
  private final Consumer<String> progress;

  /**
   * @param product the installation whose daemons are killed
   * @param progress receives progress messages
   */
  public KillRun(Path product, Consumer<String> progress) {
    this.product = product;
    this.progress = progress;
  }

  /**
   * Kills {@code times} times, and stops early at a violation.
   *
   * @param size 1 or more nodes; one of them is killed each time
   * @param file where the history is written
   */
  public Outcome run(int size, int times, long seed, Path file)
      throws IOException, InterruptedException {
    BarePlan plan = new BarePlan(BareCluster.newDirectory(), product, size, BarePlan.Disk.REAL);
    Pace pace = new Pace(0);
    return new Trial(plan, file, pace, CLIENTS_EACH, seed)
        .run((nodes, recorder, workload) ->
            kills(nodes, recorder, workload, pace, times, new Random(seed)));
  }

  private Trial.Judged kills(
      BareCluster nodes, Recorder recorder, Workload workload, Pace pace, int times, Random random)
      throws InterruptedException {
    Verdict verdict = new Verdict(List.of(), Map.of(Check.SAME_TREES, 0L));
    int kills = 0;
    while (kills < times && verdict.kept()) {
      kill(nodes, pace, random);
      kills++;
      verdict = Checker.check(workload.history(nodes.nodes()));
      if (kills % TELL_EVERY == 0 || !verdict.kept()) {
        progress.accept("%d kills: %s".formatted(kills, recorder.counts()));
      }
      pace.goOn();
    }
    return new Trial.Judged(verdict, kills);
  }

  /** Returns when the killed daemon works again and all clients are paused. */
  private static void kill(BareCluster nodes, Pace pace, Random random)
      throws InterruptedException {
    List<BareNode> all = new ArrayList<>(nodes.nodes());
    BareNode victim = all.get(random.nextInt(all.size()));
    Thread.sleep(random.nextInt(LIFE_MILLIS_MAX));
    if (!victim.daemonAlive()) {
      throw new LabFailure(
          "The daemon of %s exited before it was killed; see its log.".formatted(victim.name()));
    }
    victim.killDaemon();
    victim.startDaemon();
    pace.rest();
    nodes.awaitHealthy();
  }
}
