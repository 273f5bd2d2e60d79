package org.quorate.health.datastore;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.quorate.cluster.status.ReportedStorage;
import org.quorate.model.CalendarEvent;
import org.quorate.model.NodeName;

/**
 * The answer about a datastore. What has not been counted yet is absent.
 *
 * @param total the bytes of its file system
 * @param unverified the backups that no verification has read
 */
public record DatastoreStatus(
    String storage,
    Optional<Long> total,
    Optional<Long> used,
    @JsonProperty("read-only") boolean readOnly,
    Optional<Integer> backups,
    Optional<Integer> damaged,
    Optional<Integer> unverified,
    Optional<DatastoreUsage> usage,
    Optional<Double> deduplication,
    @JsonProperty("sync-to") Optional<String> syncTo,
    List<MaintenanceStatus> jobs) {
  /**
   * @param nextRun in the past if the job is due
   * @param node where it would run now
   * @param running the task's ID
   */
  public record MaintenanceStatus(
      MaintenanceJob job,
      Optional<String> schedule,
      @JsonProperty("next-run") Optional<Long> nextRun,
      Optional<NodeName> node,
      Optional<String> running,
      Optional<MaintenanceRun> last) {}

  static DatastoreStatus of(DatastoreState state) {
    DatastoreRecord record = state.record();
    Optional<DatastoreSurvey> examined = record.survey();
    Optional<DatastoreUsage> usage = examined.flatMap(DatastoreSurvey::usage);
    return new DatastoreStatus(
        state.instance().id().value(),
        state.space().map(ReportedStorage::totalBytes),
        state.space().map(ReportedStorage::usedBytes),
        state.readOnly(),
        record.survey().map(DatastoreSurvey::backups),
        examined.map(DatastoreSurvey::damaged),
        examined.map(DatastoreSurvey::unverified),
        usage,
        usage.flatMap(DatastoreUsage::deduplication),
        state.instance().syncTarget(),
        state.jobs().stream()
            .map(job ->
                new MaintenanceStatus(
                    job,
                    job.schedule(state.instance().storage()).map(CalendarEvent::toString),
                    state.next(job).map(Instant::getEpochSecond),
                    state.runner(job),
                    state.running(job).map(JobHistory.Begun::upid),
                    record.job(job).last()))
            .toList());
  }
}
