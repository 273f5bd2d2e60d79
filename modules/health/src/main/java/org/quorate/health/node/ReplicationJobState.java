package org.quorate.health.node;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Optional;
import org.quorate.model.Message;
import org.quorate.model.json.JsonData;

/** What a node's report needs from a row of {@code /nodes/{node}/replication}. */
public record ReplicationJobState(
    String id,
    String target,
    @JsonProperty("last_sync") long lastSync,
    @JsonProperty("last_try") long lastTry,
    @JsonProperty("next_sync") long nextSync,
    double duration,
    @JsonProperty("fail_count") int failCount,
    Optional<Message> error,
    Optional<Message> warning) {
  private static final int PROBLEM_MAX = 200;

  public static List<NodeReport.ReplicationStatus> summarize(List<?> rows) {
    return JsonData.readList(JsonData.of(rows), ReplicationJobState.class).stream()
        .map(ReplicationJobState::status)
        .toList();
  }

  private NodeReport.ReplicationStatus status() {
    Message problem = error.or(() -> warning).orElse(Message.EMPTY);
    return new NodeReport.ReplicationStatus(
        id,
        target,
        lastSync,
        lastTry,
        nextSync,
        duration,
        failCount,
        problem.shortened(PROBLEM_MAX));
  }
}
