package org.quorate.remote.plan.run;

import java.io.IOException;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.quorate.model.UserId;
import org.quorate.operations.tasks.Tasks;
import org.quorate.remote.plan.PlanContext;
import org.quorate.remote.plan.PlanStatuses;
import org.quorate.remote.plan.StoredPlan;
import org.quorate.tree.JsonFile;
import org.quorate.tree.remote.GuestIdentity;

/** Starts the scheduled tests, one at a time, in the cluster that has the replicas. */
public record TestSchedule(PlanContext context, PlanRuns runs, Tasks tasks) {
  private static final String FILE = "schedule.json";

  /**
   * @param attempts epoch seconds of each plan's last scheduled test
   */
  record Stored(Map<String, Long> attempts) {
    Stored {
      attempts = Map.copyOf(attempts);
    }
  }

  /** The attempt is recorded first, so that no other node repeats it. */
  public void startDue() throws IOException {
    Instant now = context.clock().instant();
    List<StoredPlan> plans = context.plans().all();
    if (plans.isEmpty() || !context.running().active().isEmpty()) {
      return;
    }
    Map<String, Long> seen = file().read().attempts();
    for (StoredPlan plan :
        plans.stream()
            .sorted(Comparator.comparing(one -> seen.getOrDefault(one.name().value(), 0L)))
            .toList()) {
      String name = plan.name().value();
      boolean due =
          PlanStatuses.nextTest(
                  plan, context.results().of(plan.name()), seen.getOrDefault(name, 0L), now)
              .filter(time -> !time.isAfter(now))
              .isPresent();
      if (due && hasPoints(plan) && !runs.isKept(plan.name())) {
        file()
            .edit(
                context.files().lock(),
                before -> {
                  if (!before.attempts().equals(seen)) {
                    throw Run.displaced();
                  }
                  Map<String, Long> after = new HashMap<>(seen);
                  after.keySet().retainAll(plans.stream().map(one -> one.name().value()).toList());
                  after.put(name, now.getEpochSecond());
                  return new Stored(after);
                });
        var unused =
            runs.test(
                plan.name(), PointChoice.NEWEST, 0, new PlanRuns.Requester(tasks, UserId.ROOT));
        return;
      }
    }
  }

  /** A cluster that has just lost its guests has none until the first sync. */
  private boolean hasPoints(StoredPlan plan) throws IOException {
    Set<GuestIdentity> replicas = context.replicasFrom(plan.remote()).keySet();
    return context.guestsOf(plan).stream()
        .anyMatch(member -> !member.isHere() && replicas.contains(member.identity()));
  }

  private JsonFile<Stored> file() {
    return context.files().file(FILE, Stored.class, new Stored(Map.of()));
  }
}
