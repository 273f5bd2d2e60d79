package org.quorate.remote.plan;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.tree.JsonFile;
import org.quorate.tree.remote.GuestIdentity;

/** The runs in progress in this cluster. A guest is in one of them at a time. */
public final class RunningPlans {
  private static final String FILE = "runs.json";

  private final RecoveryFiles files;
  private final Supplier<Set<NodeName>> members;

  /** Whether a guest is to run at the end of a run, and to be an HA resource. */
  public record Goal(boolean start, boolean managed) {}

  /**
   * @param takesOver whether this cluster receives the guests
   * @param goals what another node needs to complete it; stored before the guests are changed
   * @param node whose journal has its record
   * @param points the recovery points of this cluster that it uses
   */
  public record Running(
      String id,
      PlanName plan,
      RunKind kind,
      boolean takesOver,
      NodeName node,
      List<GuestIdentity> guests,
      List<String> points,
      Map<GuestIdentity, Goal> goals) {
    public Running {
      goals = Map.copyOf(goals);
    }

    Running with(Map<GuestIdentity, Goal> changed) {
      return new Running(id, plan, kind, takesOver, node, guests, points, changed);
    }

    /** The run that completes this one on another node. */
    public RunKind completedBy() {
      return takesOver ? RunKind.FAILOVER : kind;
    }
  }

  record Stored(List<Running> runs) {
    Stored {
      runs = List.copyOf(runs);
    }
  }

  /**
   * @param members the working nodes; empty without quorum
   */
  public RunningPlans(RecoveryFiles files, Supplier<Set<NodeName>> members) {
    this.files = files;
    this.members = members;
  }

  /** Also those of failed nodes, which continue when the node returns. */
  public List<Running> all() throws IOException {
    return file().read().runs();
  }

  /** The recovery points of all runs. Fails if they are unknown. */
  List<String> points() throws IOException {
    return file().readIntact().runs().stream().flatMap(run -> run.points().stream()).toList();
  }

  /** Those of working nodes. */
  public List<Running> active() throws IOException {
    Set<NodeName> working = members.get();
    return all().stream().filter(run -> working.contains(run.node())).toList();
  }

  /** Those of failed nodes; none without quorum, when that is unknown. */
  List<Running> ofFailedNodes() throws IOException {
    Set<NodeName> working = members.get();
    return all().stream()
        .filter(run -> !working.isEmpty() && !working.contains(run.node()))
        .toList();
  }

  public boolean contains(String id) throws IOException {
    return all().stream().anyMatch(run -> run.id().equals(id));
  }

  /**
   * Reserves the plan and its guests. It displaces the run of a failed node. One that takes guests
   * over also displaces a test, which may have begun after the other cluster has shut them down.
   */
  public void add(Running run) throws IOException {
    file()
        .edit(
            files.lock(),
            before -> {
              List<Running> runs = new ArrayList<>(before.runs());
              runs.removeAll(displaced(runs, run));
              runs.add(run);
              return new Stored(runs);
            });
  }

  /** The runs that {@link #add} would displace; refuses if that would. */
  public List<Running> displacedBy(Running run) throws IOException {
    return displaced(all(), run);
  }

  /** Does nothing if the run was displaced. */
  public void setGoals(String id, Map<GuestIdentity, Goal> goals) throws IOException {
    file()
        .edit(
            files.lock(),
            before ->
                new Stored(
                    before.runs().stream()
                        .map(run -> run.id().equals(id) ? run.with(goals) : run)
                        .toList()));
  }

  private List<Running> displaced(List<Running> runs, Running next) {
    List<Running> conflicts =
        runs.stream()
            .filter(run ->
                run.plan().equals(next.plan())
                    || !Collections.disjoint(run.guests(), next.guests()))
            .toList();
    for (Running run : conflicts) {
      if (members.get().contains(run.node()) && (run.kind() != RunKind.TEST || !next.takesOver())) {
        throw busy(run);
      }
    }
    return conflicts;
  }

  public void requireIdle(PlanName plan) throws IOException {
    for (Running run : active()) {
      if (run.plan().equals(plan)) {
        throw busy(run);
      }
    }
  }

  private static Refused busy(Running run) {
    return new Refused(
        Message.of(
            "recovery.busy",
            "a {kind} of recovery plan '{plan}' is running on node '{node}': wait until it has ended",
            run.kind(),
            run.plan(),
            run.node()));
  }

  public void remove(String id) throws IOException {
    file()
        .edit(
            files.lock(),
            before ->
                new Stored(before.runs().stream().filter(run -> !run.id().equals(id)).toList()));
  }

  private JsonFile<Stored> file() {
    return files.file(FILE, Stored.class, new Stored(List.of()));
  }
}
