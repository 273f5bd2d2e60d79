package org.quorate.ha.manage.enrolment;

import java.util.Locale;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * Where a guest stands with HA by default.
 *
 * @param reason why it is not under HA; empty if it is
 */
public record Standing(ServiceId sid, NodeName node, State state, Message reason) {
  /** The API shows these in lower case. */
  public enum State {
    /** Under HA, automatically. */
    ENROLLED,
    /** An administrator has added its resource. */
    MANUAL,
    /** Opted out. */
    EXCLUDED,
    /** It will be enrolled without anybody's action. */
    WAITING,
    /** It cannot be enrolled as things are. */
    BLOCKED;

    public String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }
}
