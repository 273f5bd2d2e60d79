package org.quorate.health.datastore;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.quorate.cluster.status.ReportedStorage;
import org.quorate.model.NodeName;

/**
 * A datastore as every node sees it, without any access to its directory.
 *
 * @param nodes those that can work on it now, by name
 * @param syncNodes those of them that also reach its sync target
 * @param space what one of these reports
 */
public record DatastoreState(
    DatastoreInstance instance,
    DatastoreRecord record,
    List<NodeName> nodes,
    List<NodeName> syncNodes,
    Optional<ReportedStorage> space,
    Instant now) {
  /** If no node reaches the target, the sync is still tried, so that its error says why. */
  Optional<NodeName> runner(MaintenanceJob job) {
    return (job == MaintenanceJob.SYNC && !syncNodes.isEmpty() ? syncNodes : nodes)
        .stream().findFirst();
  }

  /** A run on a node that has failed or lost the datastore does not count. */
  public Optional<JobHistory.Begun> running(MaintenanceJob job) {
    return record
        .job(job)
        .begun()
        .filter(
            run ->
                !run.interrupted()
                    && nodes.stream().anyMatch(node -> node.value().equals(run.node())));
  }

  /** In the past if the job is due. */
  public Optional<Instant> next(MaintenanceJob job) {
    return record.next(instance, job, now);
  }

  boolean isDueOn(NodeName node, MaintenanceJob job) {
    return runner(job).equals(Optional.of(node))
        && running(job).isEmpty()
        && record.isDue(instance, job, now);
  }

  /** Those that apply to it, scheduled or not. */
  public List<MaintenanceJob> jobs() {
    return Stream.of(MaintenanceJob.values())
        .filter(
            job ->
                !record.readOnly()
                    && (job != MaintenanceJob.SYNC || instance.syncTarget().isPresent()))
        .toList();
  }

  /** Whether it is read-only, although a scheduled job has run before or a sync is set up. */
  public boolean hasSuspendedJobs() {
    return record.readOnly()
        && Stream.of(MaintenanceJob.values())
            .anyMatch(
                job ->
                    job.schedule(instance.storage()).isPresent()
                        && (job == MaintenanceJob.SYNC || record.job(job).last().isPresent()));
  }
}
