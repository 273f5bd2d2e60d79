package org.quorate.api.tasks;

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.model.Message;
import org.quorate.model.Upid;

/**
 * Whether a task runs, and how it has ended.
 *
 * @param user without the token, which is {@code tokenid}
 */
public record TaskState(
    String upid,
    String node,
    long pid,
    long pstart,
    long starttime,
    String type,
    String id,
    String user,
    @Nullable String tokenid,
    Status status,
    Optional<Message> exitstatus) {
  public enum Status {
    RUNNING,
    STOPPED
  }

  static TaskState of(Upid upid, Optional<Message> exit) {
    String user = upid.user();
    int token = user.indexOf('!', user.lastIndexOf('@'));
    return new TaskState(
        upid.toString(),
        upid.node().value(),
        upid.pid(),
        upid.pstart(),
        upid.startTime(),
        upid.type(),
        upid.id(),
        token > 0 ? user.substring(0, token) : user,
        token > 0 ? user.substring(token + 1) : null,
        exit.isEmpty() ? Status.RUNNING : Status.STOPPED,
        exit);
  }
}
