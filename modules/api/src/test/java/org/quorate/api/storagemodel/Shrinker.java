package org.quorate.api.storagemodel;

import java.util.ArrayList;
import java.util.List;

/** Reduces a failing sequence to a short one that breaks the same invariant (delta debugging). */
final class Shrinker {
  /** Runs commands on a fresh cluster. */
  interface Runner {
    Sequence.Result run(List<Command> commands) throws Exception;
  }

  private final Runner runner;
  private Sequence.Result shortest;
  private int runsLeft;

  private Shrinker(Sequence.Result failed, int runs, Runner runner) {
    this.runner = runner;
    shortest = failed;
    runsLeft = runs;
  }

  static Sequence.Result shrink(Sequence.Result failed, int runs, Runner runner) throws Exception {
    Shrinker shrinker = new Shrinker(failed, runs, runner);
    shrinker.shrink();
    return shrinker.shortest;
  }

  private void shrink() throws Exception {
    // Most commands have nothing to do with a failure: try whole guests and all faults first.
    int vmid = shortest.commands().getLast().vmid();
    attempt(
        shortest.commands().stream()
            .filter(one -> one.vmid() == vmid || one.operation() == Operation.POWER_ON)
            .toList());
    attempt(shortest.commands().stream().map(Command::withoutFault).toList());
    for (int chunk = Math.max(1, shortest.commands().size() / 4); chunk > 0; chunk /= 2) {
      for (int end = shortest.commands().size() - 1; end > 0; end -= chunk) {
        List<Command> fewer = new ArrayList<>(shortest.commands());
        end = Math.min(end, fewer.size() - 1);
        fewer.subList(Math.max(0, end - chunk), end).clear();
        attempt(fewer);
      }
    }
    for (int i = 0; i < shortest.commands().size(); i++) {
      List<Command> calmer = new ArrayList<>(shortest.commands());
      calmer.set(i, calmer.get(i).withoutFault());
      attempt(calmer);
    }
  }

  private void attempt(List<Command> commands) throws Exception {
    if (commands.equals(shortest.commands()) || runsLeft-- <= 0) {
      return;
    }
    Sequence.Result result = runner.run(commands);
    Invariant broken = shortest.violation().orElseThrow().invariant;
    if (result.violation().filter(violation -> violation.invariant == broken).isPresent()) {
      shortest = result;
    }
  }
}
