package org.quorate.ha.explain;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.stream.Collectors;
import org.quorate.ha.order.OrderRule;
import org.quorate.ha.situation.Situation;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.model.ServiceId;

/** Describes the start order as text. */
final class OrderText {
  private OrderText() {}

  /** What each rule means for the service. */
  static List<String> of(List<OrderRule> order, ServiceId sid) {
    List<String> sentences = new ArrayList<>();
    for (OrderRule rule : order) {
      if (rule.resources().contains(sid)) {
        sentences.add(about(rule) + "starts when " + names(rule.after()) + " is ready" + how(rule));
      }
      if (rule.after().contains(sid)) {
        sentences.add(
            about(rule) + names(rule.resources()) + " starts when it is ready" + how(rule));
      }
    }
    return sentences;
  }

  /** The progress of a service that this one waits for. */
  static String progress(Situation situation, ServiceId other) {
    ServiceRecord record = situation.status().services().get(other);
    if (record == null) {
      return other + " is not managed by the HA manager yet";
    }
    Situation.Guest guest = situation.guests().get(other);
    boolean runs = guest != null && guest.running() && guest.home().equals(record.node());
    return "%s is in state %s on %s and %s ('ha-manager why %s')"
        .formatted(
            other,
            record.state().text(),
            record.node(),
            runs ? "is running, but not ready" : "is not running",
            other);
  }

  private static String about(OrderRule rule) {
    return "start order '" + rule.id() + "': ";
  }

  private static String how(OrderRule rule) {
    String most = rule.timeoutSeconds() == 0 ? "" : ", timeout " + rule.timeoutSeconds() + " s";
    return " (" + rule.ready().shown() + most + ")";
  }

  private static String names(SortedSet<ServiceId> services) {
    return services.stream().map(ServiceId::toString).collect(Collectors.joining(", "));
  }
}
