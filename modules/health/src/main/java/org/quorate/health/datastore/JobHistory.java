package org.quorate.health.datastore;

import java.util.Optional;
import org.quorate.model.NodeName;

/**
 * The runs of one job on one datastore.
 *
 * @param begun the run whose end is not recorded: it is in progress, or its daemon has died
 * @param success when the last complete run ended, in seconds since 1970; 0 if none has
 */
public record JobHistory(Optional<Begun> begun, Optional<MaintenanceRun> last, long success) {
  static final JobHistory NONE = new JobHistory(Optional.empty(), Optional.empty(), 0);

  /**
   * @param interrupted set by the node's next daemon
   */
  public record Begun(String node, String upid, long starttime, boolean interrupted) {}

  JobHistory with(Begun run) {
    return new JobHistory(Optional.of(run), last, success);
  }

  JobHistory afterRestartOf(NodeName node) {
    return begun
        .filter(run -> run.node().equals(node.value()))
        .map(run -> with(new Begun(run.node(), run.upid(), run.starttime(), true)))
        .orElse(this);
  }

  /** Another node may have taken over meanwhile, and its run goes on. */
  JobHistory after(MaintenanceRun run) {
    return new JobHistory(
        begun.filter(other -> !other.upid().equals(run.upid()) && !other.interrupted()),
        Optional.of(run),
        run.error().isEmpty() ? run.endtime() : success);
  }
}
