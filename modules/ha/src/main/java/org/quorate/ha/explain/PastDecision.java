package org.quorate.ha.explain;

import java.util.Optional;
import org.quorate.model.Message;
import org.quorate.model.ServiceId;

/**
 * A past decision or failure of a service.
 *
 * @param wallSeconds since 1970, by the clock of the reporting node
 * @param message without a full stop; see {@link DecisionText#message} for its code
 * @param evacuation empty for other decisions, and for all that Quorate 0.3.0 has published
 */
public record PastDecision(
    long wallSeconds, ServiceId service, Message message, Optional<Evacuation> evacuation) {
  /** The facts of an {@link EvacuationOrder}. */
  public record Evacuation(String from, String fault, boolean live) {}

  public PastDecision(long wallSeconds, ServiceId service, String sentence) {
    this(wallSeconds, service, Message.verbatim(sentence), Optional.empty());
  }

  public String sentence() {
    return message.text();
  }

  /** The same in every release, so that a mixed cluster notifies a decision once. */
  public String notificationKey() {
    return "PastDecision[wallSeconds=%s, service=%s, sentence=%s]"
        .formatted(wallSeconds, service, sentence());
  }
}
