package org.quorate.update.leader;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.model.Message;

/**
 * The current or last run in the API. Times are seconds since 1970.
 *
 * @param kind {@code update} or {@code reboot}
 * @param state that of the run, or {@code none}, which has no optional field
 */
public record UpdateProgress(
    @Nullable String id,
    @Nullable String kind,
    String state,
    boolean ended,
    @Nullable String leader,
    @Nullable Long start,
    Message summary,
    Optional<List<UpdateProgressNode>> nodes,
    Optional<List<Message>> notes) {
  static final UpdateProgress NONE =
      new UpdateProgress(
          null,
          null,
          "none",
          true,
          null,
          null,
          Message.of("update.none", "no rolling update has been started"),
          Optional.empty(),
          Optional.empty());

  /** One node's part. */
  public record UpdateProgressNode(
      String node, String step, long since, int packages, boolean reboot, Message waitingFor) {}

  UpdateProgress withNotes(List<Message> others) {
    return new UpdateProgress(
        id, kind, state, ended, leader, start, summary, nodes, Optional.of(others));
  }
}
