package org.quorate.ha.explain;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.crm.AffinityPlan;
import org.quorate.ha.crm.ClusterLoad;
import org.quorate.ha.crm.NodeReasons;
import org.quorate.ha.placement.Preference;
import org.quorate.ha.placement.Ranking;
import org.quorate.ha.rules.NodeAffinityRule;
import org.quorate.ha.rules.ResourceAffinityRule;
import org.quorate.ha.rules.Rule;
import org.quorate.ha.rules.RuleFinding;
import org.quorate.ha.scheduling.Usage;
import org.quorate.ha.situation.Situation;
import org.quorate.ha.status.NodeState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.Message;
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
  public record Line(NodeName node, boolean current, Message sentence, @Nullable Double score) {}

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
  public static Message joined(List<Line> lines) {
    return Message.joined(
        "; ", lines.stream().map(line -> about(line.node(), line.sentence())).toList());
  }

  /** Gives a phrase its subject. */
  public static Message about(NodeName node, Message phrase) {
    return Message.of("placement.node", "{node} {phrase}", node, phrase);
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
        .forEach((node, state) -> {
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
  static List<Message> rules(Situation situation, ServiceId sid) {
    List<Message> sentences = new ArrayList<>();
    for (Rule rule : situation.rules().rules()) {
      if (!rule.disabled() && rule.resources().contains(sid)) {
        sentences.add(
            Message.of("affinity.rule", "rule '{rule}': {effect}", rule.id(), about(rule, sid)));
      }
    }
    for (Rule rule : situation.placement().rules().nonStrict().about(sid)) {
      sentences.add(
          Message.of(
              "affinity.non-strict-rule",
              "rule '{rule}': preferably {effect}",
              rule.id(),
              about(rule, sid)));
    }
    for (RuleFinding finding : situation.rules().dropped()) {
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
  static Optional<Message> violation(Situation situation, ServiceId sid, long nowSeconds) {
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
    Message outcome =
        switch (plan.verdict(sid)) {
          case AffinityPlan.Stay stay -> stay.reason();
          case AffinityPlan.Move move ->
              plan.next().filter(next -> next.bundle().contains(sid)).isPresent()
                  ? Message.of("affinity.moves", "it is moved to {target}", move.target())
                  : Message.of("affinity.others-first", "other guests start or move first");
        };
    return Optional.of(
        Message.of(
            "affinity.violated",
            "it violates non-strict rule {rules}: {outcome}",
            NodeReasons.quoted(violated),
            outcome));
  }

  private static Message about(Rule rule, ServiceId sid) {
    return switch (rule) {
      case NodeAffinityRule nodes ->
          nodes.strict()
              ? Message.of("affinity.only-on", "only on {nodes}", priorities(nodes))
              : Message.of("affinity.preferably-on", "preferably on {nodes}", priorities(nodes));
      case ResourceAffinityRule partners -> {
        List<ServiceId> others =
            partners.resources().stream().filter(other -> !other.equals(sid)).toList();
        yield switch (partners.affinity()) {
          case POSITIVE -> Message.of("affinity.together", "together with {others}", others);
          case NEGATIVE -> Message.of("affinity.separate", "separate from {others}", others);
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
