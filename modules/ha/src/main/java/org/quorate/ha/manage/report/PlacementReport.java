package org.quorate.ha.manage.report;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.explain.DecisionText;
import org.quorate.ha.explain.Explanation;
import org.quorate.ha.explain.NodeText;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * The answer of {@code ha-manager why}; {@link Explanation} describes its parts.
 *
 * @param noFailover why the guest cannot fail over as it is configured
 */
public record PlacementReport(
    ServiceId sid,
    @Nullable NodeName node,
    String state,
    List<Message> because,
    List<Message> rules,
    List<PlacementCandidate> nodes,
    List<Message> probe,
    List<Message> waitsFor,
    List<Message> next,
    List<PlacementEvent> past,
    @Nullable Message noFailover) {
  /** A {@link NodeText.Line}. */
  public record PlacementCandidate(
      NodeName node, boolean current, Message text, @Nullable Double score) {}

  /** A past decision; the time is in seconds since 1970. */
  public record PlacementEvent(long time, Message text) {}

  static PlacementReport of(Explanation why, Optional<Message> noFailover) {
    return new PlacementReport(
        why.sid(),
        why.node(),
        why.state(),
        why.because(),
        why.rules(),
        why.nodes().stream()
            .map(line ->
                new PlacementCandidate(line.node(), line.current(), line.sentence(), line.score()))
            .toList(),
        why.probe(),
        why.waitsFor(),
        why.next(),
        why.past().stream()
            .map(past -> new PlacementEvent(past.wallSeconds(), DecisionText.message(past)))
            .toList(),
        noFailover.orElse(null));
  }

  public PlacementReport withReason(Message reason) {
    return with(reason, next);
  }

  PlacementReport ofAnotherCluster() {
    return with(
        Message.of("why.other-cluster", "another cluster owns it"),
        List.of(
            Message.of(
                "why.until-failback",
                "it cannot start here before a failback or failover of its recovery plan")));
  }

  private PlacementReport with(Message reason, List<Message> steps) {
    return new PlacementReport(
        sid,
        node,
        state,
        Stream.concat(because.stream(), Stream.of(reason)).toList(),
        rules,
        nodes,
        probe,
        waitsFor,
        steps,
        past,
        noFailover);
  }
}
