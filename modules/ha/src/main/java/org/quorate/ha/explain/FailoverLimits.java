package org.quorate.ha.explain;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.quorate.ha.situation.Situation;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/** Finds guests that no other node could take over, whichever nodes are up. */
public final class FailoverLimits {
  private FailoverLimits() {}

  /** Why the service cannot fail over as it is configured; empty when it can, or is unknown. */
  public static Optional<Message> reason(Situation situation, ServiceId sid) {
    Situation.Guest guest = situation.guests().get(sid);
    if (guest == null || !situation.services().containsKey(sid)) {
      return Optional.empty();
    }
    if (guest.template()) {
      return Optional.of(
          Message.of("placement.template", "it is a template, which cannot be started"));
    }
    Optional<Message> pin = situation.placement().starts().pin(sid);
    if (pin.isPresent()) {
      return Optional.of(
          Message.of(
              "placement.tied",
              "{reason}; use shared storage, replication ('pvesr') or a resource mapping that other nodes have",
              pin.get()));
    }
    List<Message> refusals = new ArrayList<>();
    for (NodeName node : situation.members().keySet()) {
      if (!node.equals(guest.home())) {
        Optional<Message> refusal = refusal(situation, sid, guest, node);
        if (refusal.isEmpty()) {
          return Optional.empty();
        }
        refusals.add(refusal.get());
      }
    }
    return Optional.of(
        refusals.isEmpty()
            ? Message.of("placement.no-other-node", "there is no other node")
            : Message.joined("; ", refusals));
  }

  /** The text of {@link #reason}. */
  public static Optional<String> of(Situation situation, ServiceId sid) {
    return reason(situation, sid).map(Message::text);
  }

  private static Optional<Message> refusal(
      Situation situation, ServiceId sid, Situation.Guest guest, NodeName node) {
    if (!situation.rules().compiled().allows(sid, node)) {
      return Optional.of(
          Message.of("placement.strictly-excluded", "a strict rule excludes {node}", node));
    }
    ServiceRecord lost = ServiceRecord.of(ServiceState.RECOVERY, guest.home(), "");
    return Optional.ofNullable(situation.placement().starts().ties().get(sid))
        .flatMap(ties -> ties.barrier(node))
        .or(() ->
            situation
                .placement()
                .replicas()
                .refusal(sid, lost, node)
                .map(why -> NodeText.about(node, why)));
  }
}
