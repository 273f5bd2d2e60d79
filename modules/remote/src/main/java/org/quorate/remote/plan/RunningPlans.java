package org.quorate.remote.plan;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.remote.GuestIdentity;
import org.quorate.model.tree.JsonFile;

/** The runs in progress in this cluster. A guest is in one of them at a time. */
public final class RunningPlans {
  private static final String FILE = "runs.json";

  private final RecoveryFiles files;
  private final Supplier<Set<NodeName>> members;

  /**
   * @param node whose journal has its record
   * @param points the recovery points of this cluster that it uses
   */
  public record Running(
      String id,
      PlanName plan,
      RunKind kind,
      NodeName node,
      List<GuestIdentity> guests,
      List<String> points) {}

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

  /** Those of working nodes. */
  public List<Running> active() throws IOException {
    Set<NodeName> working = members.get();
    return all().stream().filter(run -> working.contains(run.node())).toList();
  }

  public boolean contains(String id) throws IOException {
    return all().stream().anyMatch(run -> run.id().equals(id));
  }

  /**
   * Reserves the plan and its guests. It displaces the run of a failed node, and a failover
   * displaces a test.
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

  /** Refuses if {@link #add} would. */
  public void requireFree(Running run) throws IOException {
    var unused = displaced(all(), run);
  }

  private List<Running> displaced(List<Running> runs, Running next) {
    List<Running> conflicts =
        runs.stream()
            .filter(
                run ->
                    run.plan().equals(next.plan())
                        || !Collections.disjoint(run.guests(), next.guests()))
            .toList();
    for (Running run : conflicts) {
      if (members.get().contains(run.node())
          && (run.kind() != RunKind.TEST || next.kind() != RunKind.FAILOVER)) {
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
