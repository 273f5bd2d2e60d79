package org.quorate.health.datastore;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.quorate.cluster.status.ReportedStorage;
import org.quorate.health.datastore.DatastoreRecord.Access;
import org.quorate.model.NodeName;
import org.quorate.model.Upid;

/**
 * A datastore as every node sees it, without any access to its directory.
 *
 * @param nodes those that can work on it now, by name
 * @param syncNodes those of them that can write to it and to its sync target
 * @param space what one of these reports
 */
public record DatastoreState(
    DatastoreInstance instance,
    DatastoreRecord record,
    List<NodeName> nodes,
    List<NodeName> syncNodes,
    Optional<ReportedStorage> space,
    Instant now) {
  /** If no node is able to, the job is still tried, so that its error says why. */
  Optional<NodeName> runner(MaintenanceJob job) {
    return Stream.of(job == MaintenanceJob.SYNC ? syncNodes : List.<NodeName>of(), writers(), nodes)
        .flatMap(List::stream)
        .findFirst();
  }

  List<NodeName> writers() {
    return nodes.stream().filter(record::isWritableOn).toList();
  }

  /** Whether it is read-only on a node, and writable on none. */
  public boolean readOnly() {
    List<Access> known = nodes.stream().flatMap(node -> record.accessOf(node).stream()).toList();
    return known.isEmpty()
        ? record.survey().filter(DatastoreSurvey::readOnly).isPresent()
        : known.contains(Access.READ_ONLY) && !known.contains(Access.WRITABLE);
  }

  /** A run on a node that has failed or lost the datastore does not count. */
  public Optional<JobHistory.Begun> running(MaintenanceJob job) {
    return record
        .job(job)
        .begun()
        .filter(run ->
            !run.interrupted() && nodes.stream().anyMatch(node -> node.value().equals(run.node())));
  }

  /** In the past if the job is due. */
  public Optional<Instant> next(MaintenanceJob job) {
    return readOnly() ? Optional.empty() : record.next(instance, job, now);
  }

  boolean isDueOn(NodeName node, MaintenanceJob job) {
    return runner(job).equals(Optional.of(node))
        && running(job).isEmpty()
        && next(job).isPresent()
        && (record.isDue(instance, job, now) || failedOnUnableNode(job));
  }

  /** Whether the last run failed on a node that cannot run the job, while another can. */
  private boolean failedOnUnableNode(MaintenanceJob job) {
    List<NodeName> able = job == MaintenanceJob.SYNC ? syncNodes : writers();
    JobHistory history = record.job(job);
    return !able.isEmpty()
        && history.begun().isEmpty()
        && history
            .last()
            .filter(run -> run.error().isPresent() && !run.upid().isEmpty())
            .filter(run ->
                now.getEpochSecond() - run.endtime() >= DatastoreRecord.REPEAT_DELAY.toSeconds())
            .map(run -> Upid.parse(run.upid()).node())
            .filter(node -> nodes.contains(node) && !able.contains(node))
            .isPresent();
  }

  /** Those that apply to it, scheduled or not. */
  public List<MaintenanceJob> jobs() {
    return Stream.of(MaintenanceJob.values())
        .filter(
            job -> !readOnly() && (job != MaintenanceJob.SYNC || instance.syncTarget().isPresent()))
        .toList();
  }

  /** Whether it is read-only, although a scheduled job has run before or a sync is set up. */
  public boolean hasSuspendedJobs() {
    return readOnly()
        && Stream.of(MaintenanceJob.values())
            .anyMatch(job ->
                job.schedule(instance.storage()).isPresent()
                    && (job == MaintenanceJob.SYNC || record.job(job).last().isPresent()));
  }
}
