package org.quorate.api.tasks;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** A node's unfinished operations and scheduled jobs. */
public record NodeOperations(List<UnfinishedOperation> operations, List<ScheduledJobRow> jobs) {
  /**
   * @param error why the last attempt to recover it failed
   */
  public record UnfinishedOperation(
      String kind,
      String subject,
      String phase,
      String state,
      boolean persistent,
      List<String> allocated,
      Optional<String> upid,
      Optional<String> error) {
    public UnfinishedOperation {
      allocated = Objects.requireNonNullElse(allocated, List.of());
    }
  }

  /** Times are seconds since 1970. */
  public record ScheduledJobRow(
      String name,
      @JsonProperty("interval_ms") long intervalMs,
      @JsonProperty("running_since") Optional<Long> runningSince,
      @JsonProperty("last_run") Optional<Long> lastRun,
      Optional<String> error) {}
}
