package org.quorate.cluster.clock;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.quorate.model.Message;
import org.quorate.model.NodeName;

/**
 * A clock that is out of sync.
 *
 * @param node the node whose clock is wrong, judged by the others
 */
public record ClockFinding(NodeName node, ClockOffset.Level level, Message problem) {
  private static final String REMEDY = "enable NTP on that node ('timedatectl set-ntp true')";

  /**
   * Evaluates the cluster's clocks from one node's view. If most others have the same offset, this
   * node's own clock is wrong.
   */
  public static List<ClockFinding> of(NodeName self, SortedMap<NodeName, ClockOffset> others) {
    List<Map.Entry<NodeName, ClockOffset>> wrong =
        others.entrySet().stream()
            .filter(other -> other.getValue().level() != ClockOffset.Level.OK)
            .sorted(Comparator.comparingLong(other -> other.getValue().aheadMs()))
            .toList();
    long ahead = wrong.stream().filter(other -> other.getValue().aheadMs() > 0).count();
    long most = Math.max(ahead, wrong.size() - ahead);
    if (others.size() > 1 && most * 2 > others.size()) {
      ClockOffset middle = wrong.get(wrong.size() / 2).getValue();
      ClockOffset own = new ClockOffset(-middle.aheadMs(), middle.errorMs());
      return List.of(
          new ClockFinding(
              self,
              middle.level(),
              Message.of(
                  "finding.clocks.own",
                  "the clock of {node} is {offset} the other nodes'",
                  self,
                  offset(own))));
    }
    List<ClockFinding> findings = new ArrayList<>();
    wrong.forEach(other ->
        findings.add(
            new ClockFinding(
                other.getKey(),
                other.getValue().level(),
                Message.of(
                    "finding.clocks.other",
                    "the clock of {node} is {offset} {other}'s",
                    other.getKey(),
                    offset(other.getValue()),
                    self))));
    return findings;
  }

  /** The problem and its remedy, for the log. */
  public String sentence() {
    return problem + ": " + REMEDY;
  }

  /** For example {@code 12.3 s ahead of}. */
  public static Message offset(ClockOffset offset) {
    Message seconds = Message.decimal(Math.abs(offset.aheadMs()) / 1000.0, 1);
    return offset.aheadMs() < 0
        ? Message.of("health.clocks.behind", "{seconds} s behind", seconds)
        : Message.of("health.clocks.ahead", "{seconds} s ahead of", seconds);
  }
}
