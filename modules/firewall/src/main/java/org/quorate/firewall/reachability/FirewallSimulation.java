package org.quorate.firewall.reachability;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.quorate.firewall.rules.Action;
import org.quorate.firewall.rules.Direction;
import org.quorate.firewall.rules.Origin;
import org.quorate.firewall.simulate.Decision;
import org.quorate.model.Message;
import org.quorate.model.NodeName;

/**
 * What happens to the first packet of a connection.
 *
 * @param steps the filters that it meets; the last one decides
 * @param notes the assumptions, and why the kernel may decide otherwise
 */
public record FirewallSimulation(
    Outcome action,
    String source,
    String dest,
    String protocol,
    Optional<Integer> sport,
    Optional<Integer> dport,
    List<FirewallSimulationStep> steps,
    List<Message> notes) {
  /** An action, spelled as in a rule. */
  public enum Outcome {
    @JsonProperty("ACCEPT")
    ACCEPT,
    @JsonProperty("DROP")
    DROP,
    @JsonProperty("REJECT")
    REJECT;

    static Outcome of(Action action) {
      return valueOf(action.name());
    }
  }

  /** The decision of one filter, with its line if the caller may audit that file. */
  public record FirewallSimulationStep(
      String endpoint,
      NodeName node,
      Direction direction,
      Outcome action,
      Message reason,
      Optional<String> file,
      Optional<Integer> line,
      Optional<String> text) {
    static FirewallSimulationStep of(Location at, Decision decision, Predicate<String> mayAudit) {
      Optional<Origin> shown = decision.origin().filter(origin -> mayAudit.test(origin.file()));
      Message reason =
          shown.equals(decision.origin())
              ? decision.reason()
              : Message.of(
                  "firewall.simulate.hidden",
                  "a line of the cluster's firewall, which requires Sys.Audit on / to be shown");
      return new FirewallSimulationStep(
          at.label(),
          at.node().orElseThrow(),
          decision.direction(),
          Outcome.of(decision.action()),
          reason,
          shown.map(Origin::file),
          shown.map(Origin::line),
          shown.map(Origin::text));
    }
  }
}
