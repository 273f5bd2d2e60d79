package org.quorate.ha.explain;

import java.util.Map;
import java.util.Optional;
import org.quorate.ha.HaEvent;

/** Formats the master's decisions about impaired nodes for the cluster log. */
public final class ImpairmentEvents {
  private ImpairmentEvents() {}

  /** Empty for other events. */
  public static Optional<String> line(HaEvent event) {
    Map<String, Object> f = event.fields();
    return switch (event.event()) {
      case "evacuation" ->
          DecisionText.of(event, 0).map(past -> past.service() + " " + past.sentence());
      case "node_quarantined" ->
          Optional.of(
              "%s is quarantined after %s failures within an hour: see 'ha-manager impairments'"
                  .formatted(f.get("subject"), f.get("failures")));
      case "node_released" ->
          Optional.of(
              f.get("subject")
                  + " is released from quarantine"
                  + ("command".equals(f.get("cause"))
                      ? " by a manual command"
                      : ": it has been stable"));
      default -> Optional.empty();
    };
  }
}
