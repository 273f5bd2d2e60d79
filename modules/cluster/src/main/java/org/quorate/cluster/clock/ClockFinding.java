package org.quorate.cluster.clock;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.quorate.model.NodeName;

/**
 * A clock that is wrong.
 *
 * @param node whose it is, as far as the others tell
 */
public record ClockFinding(NodeName node, ClockOffset.Level level, String sentence) {
  private static final String REMEDY = "set it by NTP there ('timedatectl set-ntp true')";

  /**
   * Judges the clocks of a cluster as one node sees them. Where most others differ in the same way,
   * it is the node's own that is wrong.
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
              "the clock of " + self + " is " + own.than("the other nodes'") + ": " + REMEDY));
    }
    List<ClockFinding> findings = new ArrayList<>();
    wrong.forEach(
        other ->
            findings.add(
                new ClockFinding(
                    other.getKey(),
                    other.getValue().level(),
                    "the clock of "
                        + other.getKey()
                        + " is "
                        + other.getValue().than(self + "'s")
                        + ": "
                        + REMEDY)));
    return findings;
  }
}
