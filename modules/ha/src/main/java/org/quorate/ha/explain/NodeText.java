package org.quorate.ha.explain;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.crm.AffinityPlan;
import org.quorate.ha.crm.ClusterLoad;
import org.quorate.ha.crm.NodeReasons;
import org.quorate.ha.placement.Preference;
import org.quorate.ha.placement.Ranking;
import org.quorate.ha.rules.Finding;
import org.quorate.ha.rules.NodeAffinityRule;
import org.quorate.ha.rules.ResourceAffinityRule;
import org.quorate.ha.rules.Rule;
import org.quorate.ha.scheduling.Usage;
import org.quorate.ha.situation.Situation;
import org.quorate.ha.status.NodeState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/** Describes the HA manager's evaluation of every node for one service. */
public final class NodeText {
  private NodeText() {}

  /**
   * The evaluation of one node.
   *
   * @param current the service is on this node
   * @param sentence the arguments for or against it
   * @param score with the service started there, lower is better; null = not computed
   */
  public record Line(NodeName node, boolean current, String sentence, @Nullable Double score) {}

  /** A line for every node of the cluster. */
  public static List<Line> of(Situation situation, ServiceId sid) {
    ServiceRecord record = situation.status().services().get(sid);
    return record == null ? List.of() : of(situation, sid, record, ranking(situation, sid, record));
  }

  /** Whether the rules allow a running service on any node other than its current one. */
  public static boolean mayMove(Situation situation, ServiceId sid) {
    ServiceRecord record = situation.status().services().get(sid);
    return record == null
        || ranking(situation, sid, record)
            .chosen()
            .filter(chosen -> !chosen.equals(record.node()))
            .isPresent();
  }

  /** The ineligible nodes and their reasons, as one sentence. */
  public static String joined(List<Line> lines) {
    return lines.stream()
        .map(line -> line.node() + " " + line.sentence())
        .collect(Collectors.joining("; "));
  }

  static Ranking ranking(Situation situation, ServiceId sid, ServiceRecord record) {
    return ranking(situation, sid, record, situation.online());
  }

  /**
   * @param record replaces the service's own record
   * @param there the nodes that count as up
   */
  static Ranking ranking(
      Situation situation, ServiceId sid, ServiceRecord record, Set<NodeName> there) {
    SortedSet<NodeName> online = new TreeSet<>();
    situation
        .status()
        .nodes()
        .forEach(
            (node, state) -> {
              if (state == NodeState.ONLINE && there.contains(node)) {
                online.add(node);
              }
            });
    Usage usage = ClusterLoad.of(situation.placement(), online, situation.status().services());
    ServiceConfig config = situation.services().get(sid);
    boolean searching = record.state() == ServiceState.RECOVERY;
    return Ranking.of(
        situation
            .placement()
            .selection(
                situation
                    .placement()
                    .places(situation.services(), situation.status().nodes(), Map.of(sid, record)),
                usage,
                situation.status().services()),
        sid,
        record,
        config == null || config.failback(),
        searching ? Preference.BEST_SCORE : Preference.NONE,
        situation.members().keySet());
  }

  static List<Line> of(Situation situation, ServiceId sid, ServiceRecord record, Ranking ranking) {
    NodeReasons reasons =
        new NodeReasons(
            situation.rules(),
            situation.placement(),
            situation.status().nodes(),
            situation.status().services(),
            situation::presence);
    List<Line> lines = new ArrayList<>();
    for (Ranking.Verdict verdict : ranking.verdicts()) {
      lines.add(
          new Line(
              verdict.node(),
              verdict.node().equals(record.node()),
              reasons.of(sid, record, verdict),
              verdict.score()));
    }
    return lines;
  }

  /** Every rule about the service, as a sentence. */
  static List<String> rules(Situation situation, ServiceId sid) {
    List<String> sentences = new ArrayList<>();
    for (Rule rule : situation.rules().rules()) {
      if (!rule.disabled() && rule.resources().contains(sid)) {
        sentences.add("rule '" + rule.id() + "': " + about(rule, sid));
      }
    }
    for (Rule rule : situation.placement().rules().nonStrict().about(sid)) {
      sentences.add("rule '" + rule.id() + "': preferably " + about(rule, sid));
    }
    for (Finding finding : situation.rules().dropped()) {
      boolean about =
          situation
              .placement()
              .rules()
              .rule(finding.rule())
              .filter(rule -> rule.resources().contains(sid))
              .isPresent();
      if (about) {
        sentences.add(finding.sentence());
      }
    }
    return sentences;
  }

  /**
   * What HA does about the non-strict rules that a started service violates; empty if it violates
   * none.
   */
  static Optional<String> violation(Situation situation, ServiceId sid, long nowSeconds) {
    if (situation.placement().rules().nonStrict().about(sid).isEmpty()) {
      return Optional.empty();
    }
    AffinityPlan plan =
        new AffinityPlan(
            situation.placement(),
            situation.rules().compiled(),
            situation.status(),
            situation.services(),
            (_, node) -> !situation.online().contains(node),
            nowSeconds);
    List<String> violated = plan.violatedBy(sid);
    if (violated.isEmpty()) {
      return Optional.empty();
    }
    String outcome =
        switch (plan.verdict(sid)) {
          case AffinityPlan.Stay stay -> stay.reason();
          case AffinityPlan.Move move ->
              plan.next().filter(next -> next.bundle().contains(sid)).isPresent()
                  ? "it is moved to " + move.target()
                  : "other guests start or move first";
        };
    return Optional.of(
        "it violates non-strict rule " + NodeReasons.quoted(violated) + ": " + outcome);
  }

  private static String about(Rule rule, ServiceId sid) {
    return switch (rule) {
      case NodeAffinityRule nodes ->
          (nodes.strict() ? "only on " : "preferably on ") + priorities(nodes);
      case ResourceAffinityRule partners -> {
        List<ServiceId> others =
            partners.resources().stream().filter(other -> !other.equals(sid)).toList();
        yield switch (partners.affinity()) {
          case POSITIVE -> "together with " + NodeReasons.names(others);
          case NEGATIVE -> "separate from " + NodeReasons.names(others);
        };
      }
    };
  }

  private static String priorities(NodeAffinityRule rule) {
    List<String> parts = new ArrayList<>();
    for (Map.Entry<NodeName, Integer> entry : rule.nodes().entrySet()) {
      int priority = entry.getValue();
      parts.add(priority == 0 ? entry.getKey().value() : entry.getKey() + ":" + priority);
    }
    return String.join(",", parts);
  }
}
