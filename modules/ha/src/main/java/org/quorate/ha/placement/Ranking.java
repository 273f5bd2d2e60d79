package org.quorate.ha.placement;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.rules.CompiledRules;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * Explains a service's actual or hypothetical placement. {@link NodeSelection} makes the choice;
 * this record holds its evaluation of every node.
 *
 * @param chosen the result of {@link NodeSelection#choose}; empty if no node is eligible
 * @param decidedBy the deciding criterion
 * @param verdicts one for each node, ordered by name
 */
public record Ranking(Optional<NodeName> chosen, Deciding decidedBy, List<Verdict> verdicts) {
  /** The criterion that selected the node. */
  public enum Deciding {
    /** No node is eligible. */
    NOTHING,
    /** Failback is off, and the service is allowed on its current node. */
    NO_FAILBACK,
    /** The service returns to its node after that node's maintenance. */
    MAINTENANCE,
    /** The service is already on an eligible node. */
    STAYS,
    /** Rules leave this node only. */
    RULES,
    /** The best score of several. */
    SCORE
  }

  /** The finding for one node. */
  public enum Finding {
    OFFLINE,
    /** A strict rule does not name it. */
    FORBIDDEN,
    /** It is stalled or impaired, and another node will do. */
    AVOIDED,
    /** A node that is online has a higher priority in its rule. */
    LOWER_PRIORITY,
    /** Starting failed there. */
    FAILED,
    /** A negative affinity partner is on the node or migrating to it. */
    APART,
    /** The positive affinity partners are on another node. */
    TOGETHER_ELSEWHERE,
    /** It has a replica, but not enough memory, and another node has both. */
    NO_MEMORY,
    /** Another node has a newer replica, or the guest's own disks. */
    OLDER_REPLICA,
    /** Another eligible node suits the non-strict rules better. */
    LESS_PREFERRED,
    /** Another eligible node is at the service's own site, and this one is not. */
    OTHER_SITE,
    ELIGIBLE
  }

  /**
   * The verdict on one node.
   *
   * @param partners negative affinity partners on this node, or positive ones elsewhere
   * @param score with the service started there, lower is better; null = unknown or not computed
   */
  public record Verdict(
      NodeName node, Finding finding, List<ServiceId> partners, @Nullable Double score) {
    public Verdict {
      partners = List.copyOf(partners);
    }
  }

  public Ranking {
    verdicts = List.copyOf(verdicts);
  }

  /**
   * Chooses a node and explains the choice.
   *
   * @param nodes all nodes to explain
   */
  public static Ranking of(
      NodeSelection selection,
      ServiceId sid,
      ServiceRecord service,
      boolean failback,
      Preference preference,
      Set<NodeName> nodes) {
    NodeSelection narrowed =
        selection.avoidingImpaired(sid, service, failback, preference).orElse(selection);
    Optional<NodeName> chosen = narrowed.best(sid, service, failback, preference).node();
    Looking looking = new Looking(narrowed, selection.rules(), sid, service, preference);
    List<Verdict> verdicts = new TreeSet<>(nodes).stream().map(looking::verdict).toList();
    return new Ranking(chosen, looking.deciding(chosen.orElse(null), failback), verdicts);
  }

  /** The intermediate result of every selection step. */
  private static final class Looking {
    private final NodeSelection selection;

    /** Before avoided nodes were excluded. */
    private final CompiledRules rules;

    private final ServiceId sid;
    private final ServiceRecord service;
    private final Preference preference;
    private final SortedSet<NodeName> online;
    private final SortedSet<NodeName> preferred;
    private final SortedSet<NodeName> permitted;
    private final SortedSet<NodeName> fitting;
    private final SortedSet<NodeName> eligible;
    private final SortedSet<NodeName> leastViolating;
    private final boolean ownDisks;
    private final AffinityNodes neighbours;
    private final Map<NodeName, Double> scores;

    Looking(
        NodeSelection selection,
        CompiledRules rules,
        ServiceId sid,
        ServiceRecord service,
        Preference preference) {
      this.rules = rules;
      this.selection = selection;
      this.sid = sid;
      this.service = service;
      this.preference = preference;
      this.online = selection.usage().nodes();
      this.preferred = selection.rules().preferred(sid, online);
      this.neighbours = AffinityNodes.of(sid, selection.rules(), online, selection.services());
      this.permitted = new TreeSet<>(preferred);
      if (preference == Preference.TRY_NEXT) {
        service.failedNodes().forEach(permitted::remove);
      }
      permitted.removeAll(neighbours.apart());
      gather(permitted, neighbours.together());
      ReplicaPlacement replicas = selection.replicas();
      boolean recovers = replicas.isInRecovery(sid, service);
      this.ownDisks = selection.resumesOnOwnDisks(sid, service, neighbours);
      this.fitting = recovers ? replicas.fitting(sid, permitted, selection.services()) : permitted;
      this.eligible = recovers ? replicas.newest(sid, fitting) : permitted;
      this.leastViolating = selection.leastViolating(sid, eligible);
      Optional<? extends Map<NodeName, Double>> known = selection.usage().scoresToStart(sid);
      this.scores = known.isPresent() ? known.get() : Map.of();
    }

    private static void gather(
        SortedSet<NodeName> eligible, SortedMap<NodeName, Integer> together) {
      together.entrySet().stream()
          .filter(entry -> eligible.contains(entry.getKey()))
          .reduce((one, next) -> next.getValue() > one.getValue() ? next : one)
          .ifPresent(most -> eligible.retainAll(List.of(most.getKey())));
    }

    Verdict verdict(NodeName node) {
      Finding finding = finding(node);
      List<ServiceId> partners =
          switch (finding) {
            case APART -> on(node, selection.rules().negative(sid));
            case TOGETHER_ELSEWHERE -> List.copyOf(selection.rules().positive(sid));
            case OFFLINE,
                FORBIDDEN,
                AVOIDED,
                LOWER_PRIORITY,
                FAILED,
                NO_MEMORY,
                OLDER_REPLICA,
                LESS_PREFERRED,
                OTHER_SITE,
                ELIGIBLE ->
                List.of();
          };
      return new Verdict(node, finding, partners, scores.get(node));
    }

    private Finding finding(NodeName node) {
      if (!online.contains(node)) {
        return Finding.OFFLINE;
      }
      if (!selection.rules().allows(sid, node)) {
        return rules.allows(sid, node) ? Finding.AVOIDED : Finding.FORBIDDEN;
      }
      if (ownDisks) {
        return node.equals(service.node()) ? Finding.ELIGIBLE : Finding.OLDER_REPLICA;
      }
      if (!preferred.contains(node)) {
        return Finding.LOWER_PRIORITY;
      }
      if (preference == Preference.TRY_NEXT && service.failedNodes().contains(node)) {
        return Finding.FAILED;
      }
      if (neighbours.apart().contains(node)) {
        return Finding.APART;
      }
      if (!permitted.contains(node)) {
        return Finding.TOGETHER_ELSEWHERE;
      }
      if (!eligible.contains(node)) {
        return fitting.contains(node) ? Finding.OLDER_REPLICA : Finding.NO_MEMORY;
      }
      if (!leastViolating.contains(node)) {
        return Finding.LESS_PREFERRED;
      }
      return isNear(node) || leastViolating.stream().noneMatch(this::isNear)
          ? Finding.ELIGIBLE
          : Finding.OTHER_SITE;
    }

    private boolean isNear(NodeName node) {
      return selection.sites().together(service.node(), node);
    }

    private List<ServiceId> on(NodeName node, SortedSet<ServiceId> partners) {
      List<ServiceId> there = new ArrayList<>();
      for (ServiceId partner : partners) {
        ServiceRecord record = selection.services().get(partner);
        if (record != null && (record.node().equals(node) || node.equals(record.target()))) {
          there.add(partner);
        }
      }
      return there;
    }

    Deciding deciding(@Nullable NodeName chosen, boolean failback) {
      if (chosen == null) {
        return Deciding.NOTHING;
      }
      boolean free = preference == Preference.NONE;
      if (free && !failback && chosen.equals(service.node())) {
        return Deciding.NO_FAILBACK;
      }
      if (chosen.equals(service.maintenanceNode())) {
        return Deciding.MAINTENANCE;
      }
      if (eligible.size() == 1
          && online.stream().noneMatch(node -> finding(node) == Finding.AVOIDED)) {
        return Deciding.RULES;
      }
      return free && chosen.equals(service.node()) ? Deciding.STAYS : Deciding.SCORE;
    }
  }
}
