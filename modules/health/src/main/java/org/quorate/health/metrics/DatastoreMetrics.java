package org.quorate.health.metrics;

import org.quorate.health.datastore.DatastoreState;
import org.quorate.health.datastore.DatastoreSurvey;
import org.quorate.health.datastore.JobHistory;
import org.quorate.health.datastore.MaintenanceJob;
import org.quorate.metrics.prometheus.Exposition;
import org.quorate.model.NodeName;

/** The metrics of datastores. What has not been counted has no sample. */
record DatastoreMetrics(Exposition out) {
  void write(DatastoreState state) {
    String storage = state.instance().id().value();
    String node = state.instance().node().map(NodeName::value).orElse("");
    state.record().survey().ifPresent(survey -> content(survey, "storage", storage, "node", node));
    for (MaintenanceJob job : state.jobs()) {
      JobHistory history = state.record().job(job);
      // Prometheus sets the label "job" itself.
      Object[] labels = {"storage", storage, "node", node, "type", job.word()};
      history
          .last()
          .ifPresent(run -> {
            out.gauge(
                "quorate_datastore_job_failed",
                "Whether the job's last run failed.",
                run.error().isPresent() ? 1 : 0,
                labels);
            out.gauge(
                "quorate_datastore_job_success_timestamp_seconds",
                "When the job last completed; 0 if it never has.",
                history.success(),
                labels);
          });
    }
  }

  private void content(DatastoreSurvey survey, Object... labels) {
    out.gauge("quorate_datastore_backups", "The number of backups.", survey.backups(), labels);

    out.gauge(
        "quorate_datastore_damaged_backups",
        "The backups that are known to be damaged.",
        survey.damaged(),
        labels);
    out.gauge(
        "quorate_datastore_unverified_backups",
        "The backups that were never verified.",
        survey.unverified(),
        labels);
    out.gauge(
        "quorate_datastore_failed_boot_tests",
        "The guests whose newest tested backup did not boot.",
        survey.failedBootTests(),
        labels);
    survey
        .usage()
        .ifPresent(usage -> {
          out.gauge(
              "quorate_datastore_logical_bytes",
              "The size of all backups at the last garbage collection.",
              usage.logical(),
              labels);
          out.gauge(
              "quorate_datastore_stored_bytes",
              "The size of their chunk files.",
              usage.stored(),
              labels);
        });
  }
}
