package org.quorate.ha.explain;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * An order to leave an impaired node, as {@link DecisionText} has put it into a guest's history.
 * That outlasts a brief fault.
 *
 * @param fault see {@link Impairment#fault}
 * @param live the guest is to keep running
 */
public record EvacuationOrder(ServiceId sid, String node, String fault, boolean live, long timeMs) {
  private static final Pattern OF_MASTER =
      Pattern.compile(
          "requested to (migrate|relocate) to \\S+, because (\\S+) ((?:has no uplink|has failing hardware) .*)");
  private static final Pattern OF_OWN_NODE =
      Pattern.compile("requested to relocate: its node (cannot reach storage '[^']*').*");

  /**
   * Empty for other decisions.
   *
   * @param author the node that has published it
   */
  public static Optional<EvacuationOrder> of(PastDecision past, NodeName author) {
    long timeMs = past.wallSeconds() * 1000;
    Matcher master = OF_MASTER.matcher(past.sentence());
    if (master.matches()) {
      return Optional.of(
          new EvacuationOrder(
              past.service(),
              master.group(2),
              master.group(3),
              master.group(1).equals("migrate"),
              timeMs));
    }
    Matcher own = OF_OWN_NODE.matcher(past.sentence());
    return own.matches()
        ? Optional.of(
            new EvacuationOrder(past.service(), author.value(), own.group(1), false, timeMs))
        : Optional.empty();
  }
}
