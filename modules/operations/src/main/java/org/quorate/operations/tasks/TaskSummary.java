package org.quorate.operations.tasks;

import java.util.Optional;
import org.quorate.model.Message;
import org.quorate.model.Upid;
import org.quorate.model.json.JsonData;
import tools.jackson.core.JacksonException;

/**
 * A task as nodes list and publish it. Times are seconds since 1970.
 *
 * @param status its result; while it runs, absent or {@code RUNNING}
 */
public record TaskSummary(
    String upid,
    String node,
    long pid,
    long pstart,
    long starttime,
    String type,
    String id,
    String user,
    Optional<Long> endtime,
    Optional<Message> status) {

  public static TaskSummary of(Upid upid, Optional<Long> endtime, Optional<Message> status) {
    return new TaskSummary(
        upid.toString(),
        upid.node().value(),
        upid.pid(),
        upid.pstart(),
        upid.startTime(),
        upid.type(),
        upid.id(),
        upid.user(),
        endtime,
        status);
  }

  /** Reads a published row; empty if it is damaged. */
  public static Optional<TaskSummary> read(Object published) {
    try {
      return Optional.of(JsonData.read(published, TaskSummary.class));
    } catch (JacksonException | IllegalArgumentException damaged) {
      return Optional.empty();
    }
  }
}
