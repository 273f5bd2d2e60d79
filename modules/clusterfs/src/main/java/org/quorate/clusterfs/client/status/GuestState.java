package org.quorate.clusterfs.client.status;

import java.util.Map;
import java.util.Optional;
import org.quorate.model.Message;
import org.quorate.model.json.CodedText;

/**
 * Whether a guest of any node executes, as its node has published it.
 *
 * @param status {@code running} if it has a process, else {@code stopped}
 * @param qmpStatus {@code running}, {@code stopped}, {@code paused}, {@code io-error}, …; a node of
 *     0.2.0 tells only the first two
 * @param reason why it does not execute, where that is known
 * @param lockTask the type of the running task that has locked it; a node of 0.3.0 tells none
 */
public record GuestState(
    String status, String qmpStatus, Optional<Message> reason, Optional<String> lockTask) {
  /** The key of {@link #qmpStatus} in rows and published states. */
  public static final String QMP_STATUS = "qmpstatus";

  /** The key of {@link #reason}. */
  public static final String REASON = "status-reason";

  /** The key of the seconds for which HA has held the guest; absent unless it does. */
  public static final String HELD = "held";

  /** The key of {@link #lockTask}. */
  public static final String LOCK_TASK = "lock-task";

  static GuestState of(Map<String, Object> published) {
    Object status = published.getOrDefault("status", "stopped");
    return new GuestState(
        status.toString(),
        published.getOrDefault(QMP_STATUS, status).toString(),
        Optional.ofNullable(published.get(REASON))
            .map(text ->
                CodedText.message(text.toString(), published.get(REASON + CodedText.SUFFIX))),
        Optional.ofNullable(published.get(LOCK_TASK)).map(Object::toString));
  }

  /** Whether its vCPUs are running. */
  public boolean executes() {
    return qmpStatus.equals("running");
  }
}
