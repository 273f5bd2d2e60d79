package org.quorate.ha.probe;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.quorate.model.ServiceId;

/**
 * The input of one step.
 *
 * @param checks the configured checks, including those for guests of other nodes
 * @param steady services that are started and running here with no job, command, maintenance,
 *     disarming or shutdown in progress, while this node's LRM is active
 * @param answers probe results since the last step
 * @param taken remedies that the LRM has consumed since the last step
 * @param elsewhere the other nodes' actions
 */
public record HealthReading(
    Map<ServiceId, HealthCheck> checks,
    Map<ServiceId, Limits> steady,
    Map<ServiceId, Answer> answers,
    Set<ServiceId> taken,
    List<HealthAction> elsewhere) {

  /** The result of a probe. */
  public enum Answer {
    ANSWERED,
    SILENT,
    /** The probe could not run, which is inconclusive. */
    UNKNOWN
  }

  /** The resource's own settings. */
  public record Limits(int maxRestart, int maxRelocate) {}

  public HealthReading {
    checks = Map.copyOf(checks);
    steady = Map.copyOf(steady);
    answers = Map.copyOf(answers);
    taken = Set.copyOf(taken);
    elsewhere = List.copyOf(elsewhere);
  }
}
