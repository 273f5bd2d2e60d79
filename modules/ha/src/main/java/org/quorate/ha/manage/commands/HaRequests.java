package org.quorate.ha.manage.commands;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.quorate.ha.status.RequestedState;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.ServiceId;

/** What the guests' methods need of the HA manager: who steers a guest is asked to do it. */
public interface HaRequests {
  /** Whether the guest is under HA management (configured, and not {@code ignored}). */
  boolean managed(ServiceId sid);

  /**
   * Puts a guest under HA management.
   *
   * @param started whether it shall run
   * @throws Refused when it is under management, or cannot be
   */
  default void manage(ServiceId sid, boolean started) {
    throw new UnsupportedOperationException(sid + " cannot be managed");
  }

  /**
   * Takes a guest that is about to be destroyed out of HA's resources, rules, start order and
   * probes; one that stands nowhere there is fine.
   *
   * @return what it was taken out of, in words
   * @throws Refused when HA's files cannot be changed now
   */
  List<String> forget(ServiceId sid) throws IOException;

  /**
   * Whether the HA manager steers the guest now: it is managed, and HA is not disarmed in mode
   * {@code ignore}, which leaves managed guests to their administrator.
   */
  boolean steered(ServiceId sid) throws IOException;

  /**
   * Why a managed guest that is not steered must not come up on this node; empty = it may. Nobody
   * resets the node if it is lost, so the others must know that guests may run here.
   */
  Optional<String> obstacle(ServiceId sid) throws IOException;

  /**
   * Sets the requested state of a managed guest; the HA manager carries it out.
   *
   * @throws Refused when it is not managed, or in error and not to be disabled
   */
  void request(ServiceId sid, RequestedState state);

  /**
   * Orders the stop of a managed guest.
   *
   * @param timeoutSeconds it may take to shut down before it is ended by force; 0 = at once
   * @throws Refused as {@link #request}
   */
  void stop(ServiceId sid, int timeoutSeconds) throws IOException;

  /** Why a request is not carried out at once, in words; empty = it is. */
  Optional<String> delay() throws IOException;

  /** What to consider before a guest that HA does not steer is moved there; empty = nothing. */
  default Optional<String> warning(NodeName target) throws IOException {
    return Optional.empty();
  }

  /**
   * Orders the move of a managed guest, while it runs if it runs; the HA manager carries it out.
   *
   * @return guests that will move with it
   * @throws Refused when it is not steered, in error, the node is not online, or a guest on the
   *     node must not meet it
   */
  List<ServiceId> move(ServiceId sid, NodeName target) throws IOException;
}
