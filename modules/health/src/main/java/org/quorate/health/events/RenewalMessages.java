package org.quorate.health.events;

import org.quorate.cluster.acme.AcmeRenewal;
import org.quorate.model.NodeName;
import org.quorate.notifications.EventType;
import org.quorate.notifications.Notification;
import org.quorate.notifications.Severity;

/** The notification about a node's ACME certificate. */
public final class RenewalMessages {
  private RenewalMessages() {}

  public static Notification failed(NodeName node, AcmeRenewal.Failure failure) {
    return Notification.of(
        "acme/" + node + "/" + failure.time().getEpochSecond(),
        failure.time(),
        Severity.ERROR,
        EventType.CERTIFICATE,
        node,
        "The certificate of node " + node + " could not be renewed",
        """
        Cause: %s
        Valid until: %s
        Next attempt: %s

        Correct the cause, then run 'pvenode acme cert renew' on %s.
        """
            .formatted(failure.cause(), failure.expiry(), failure.nextAttempt(), node));
  }
}
