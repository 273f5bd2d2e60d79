package org.quorate.remote.plan;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.quorate.tree.JsonFile;
import org.quorate.tree.remote.GuestIdentity;

/** Each plan's last result of each kind, and its last successful test. */
public final class RunResults {
  private static final String SUFFIX = ".results";

  /** Clocks that NTP keeps in step differ by less. */
  private static final Duration CLOCK_SKEW = Duration.ofMinutes(1);

  private final RecoveryFiles files;

  record Stored(List<RunResult> results) {
    Stored {
      results = List.copyOf(results);
    }
  }

  /**
   * A guest's part in a run.
   *
   * @param when the run began
   */
  public record GuestRun(PlanName plan, RunKind kind, Instant when, GuestResult result) {
    /** Whether the run has tried to recover the guest, with a known result. */
    public boolean isEvidence() {
      return switch (result.state()) {
        case READY, STARTED -> true;
        case STOPPED, UNKNOWN -> false;
        case FAILED ->
            kind == RunKind.TEST || kind == RunKind.FAILOVER || result.pointAge().isPresent();
      };
    }
  }

  public RunResults(RecoveryFiles files) {
    this.files = files;
  }

  /** The newest first. */
  public List<RunResult> of(PlanName plan) throws IOException {
    return file(plan).read().results();
  }

  /** The stored runs of all plans for each guest, the newest first. */
  public Map<GuestIdentity, List<GuestRun>> byGuest() throws IOException {
    Map<GuestIdentity, List<GuestRun>> runs = new TreeMap<>();
    for (PlanName plan : files.plans(SUFFIX)) {
      for (RunResult run : of(plan)) {
        for (GuestResult guest : run.guests()) {
          runs.computeIfAbsent(guest.identity(), _ -> new ArrayList<>())
              .add(new GuestRun(plan, run.kind(), Instant.ofEpochSecond(run.started()), guest));
        }
      }
    }
    runs.values().forEach(all -> all.sort(Comparator.comparing(GuestRun::when).reversed()));
    return runs;
  }

  /** Whether a wrong clock has given this time. */
  static boolean isInTheFuture(long seconds, Instant now) {
    return seconds > now.plus(CLOCK_SKEW).getEpochSecond();
  }

  /**
   * Adds a run that has just ended in this cluster, and so is the newest whatever the clock says.
   */
  public void addNewest(PlanName plan, RunResult result) throws IOException {
    file(plan).edit(files.lock(), before -> new Stored(with(before.results(), result, _ -> false)));
  }

  /** Adds a run that the other cluster reports, in the order of their times. */
  public void add(PlanName plan, RunResult result, Instant now) throws IOException {
    Predicate<RunResult> newer =
        other -> other.started() > result.started() && !isInTheFuture(other.started(), now);
    file(plan).edit(files.lock(), before -> new Stored(with(before.results(), result, newer)));
  }

  /** A run that is already stored is replaced only if its outcome was unknown. */
  private static List<RunResult> with(
      List<RunResult> before, RunResult result, Predicate<RunResult> newer) {
    List<RunResult> all = new ArrayList<>(before);
    if (result.outcome() != RunResult.Outcome.UNKNOWN) {
      all.removeIf(
          old -> old.id().equals(result.id()) && old.outcome() == RunResult.Outcome.UNKNOWN);
    }
    if (all.stream().noneMatch(old -> old.id().equals(result.id()))) {
      all.add((int) all.stream().takeWhile(newer).count(), result);
    }

    Set<RunKind> kinds = EnumSet.noneOf(RunKind.class);
    Optional<RunResult> passed =
        all.stream().filter(run -> run.kind() == RunKind.TEST && run.passed()).findFirst();
    List<RunResult> kept = new ArrayList<>();
    for (RunResult run : all) {
      if (kinds.add(run.kind()) || passed.equals(Optional.of(run))) {
        kept.add(run);
      }
    }
    return kept;
  }

  public void remove(PlanName plan) throws IOException {
    file(plan).edit(files.lock(), _ -> new Stored(List.of()));
  }

  private JsonFile<Stored> file(PlanName plan) {
    return files.file(plan + SUFFIX, Stored.class, new Stored(List.of()));
  }
}
