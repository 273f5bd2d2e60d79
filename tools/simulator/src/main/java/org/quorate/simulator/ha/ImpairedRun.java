package org.quorate.simulator.ha;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import org.quorate.simulator.ha.invariant.AvoidsImpairedNodes;
import org.quorate.simulator.ha.invariant.EvacuationLimitHolds;
import org.quorate.simulator.ha.invariant.Invariant;
import org.quorate.simulator.ha.invariant.MovesWhenItHelps;
import org.quorate.simulator.ha.invariant.NeverMovesInCircles;
import org.quorate.simulator.ha.invariant.NoNeedlessMove;
import org.quorate.simulator.ha.invariant.QuarantineEnds;
import org.quorate.simulator.ha.world.BrokenRules;

/**
 * A seed's run with impairments. They come from a random stream of their own, so the seed keeps its
 * cluster and rules.
 */
public final class ImpairedRun {
  private ImpairedRun() {}

  /** The default options, with the invariants about impairments. */
  public static Run.Terms terms() {
    List<Invariant> all = new ArrayList<>(Run.Terms.usual().invariants());
    all.addAll(
        List.of(
            new MovesWhenItHelps(),
            new NeverMovesInCircles(),
            new NoNeedlessMove(),
            new EvacuationLimitHolds(),
            new AvoidsImpairedNodes(),
            new QuarantineEnds()));
    return new Run.Terms(BrokenRules.NONE, all, null, null);
  }

  /** Runs a seed on that many nodes; without a number, the seed draws one. */
  public static Run.Report of(long seed, OptionalInt nodes, Run.Terms terms) {
    Plan plan = plan(seed, nodes);
    return Run.of(seed, plan, plan.lies() ? terms.withALyingDevice() : terms);
  }

  static Plan plan(long seed, OptionalInt nodes) {
    return new DrawnImpairments(new SplittableRandom(seed).split(), Plan.of(seed, nodes)).plan();
  }

  /** See {@link Run#story(long)}. */
  public static List<String> story(long seed, OptionalInt nodes) {
    return Run.story(plan(seed, nodes), line -> of(seed, nodes, terms().told(line)));
  }

  /** The command that repeats a run. */
  public static String replay(Run.Report report) {
    return report.replay() + " --impairments";
  }
}
