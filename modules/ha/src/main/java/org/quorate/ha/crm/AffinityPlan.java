package org.quorate.ha.crm;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.impairment.ImpairmentKind;
import org.quorate.ha.placement.Bundles;
import org.quorate.ha.placement.Preference;
import org.quorate.ha.placement.Violations;
import org.quorate.ha.rules.CompiledRules;
import org.quorate.ha.scheduling.Usage;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.NodeState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * Decides which running guest moves next for the sake of non-strict rules, for the master and for
 * explanations.
 *
 * <p>Guests cannot move in circles: one moves at a time, each move reduces the {@link Violations},
 * and it leads to a node that nothing of higher rank would make the guest leave.
 */
public final class AffinityPlan {
  /** What happens to a guest that violates a rule. */
  public sealed interface Verdict {}

  /**
   * @param bundle the guest and its strict partners
   * @param gain how many violations the move removes
   * @param rules the names of those that gain
   */
  public record Move(List<ServiceId> bundle, NodeName target, int gain, List<String> rules)
      implements Verdict {
    boolean isLive() {
      return bundle.stream().allMatch(GuestType.VM::matches);
    }
  }

  /**
   * @param reason a clause about the guest
   */
  public record Stay(Message reason) implements Verdict {}

  private final PlacementReading placement;
  private final CompiledRules rules;
  private final ManagerStatus status;
  private final Map<ServiceId, ServiceConfig> configs;
  private final BiPredicate<ServiceId, NodeName> unavailable;
  private final long nowSeconds;
  private final Usage usage;
  private final Violations violations;
  private final AffinityAttempts attempts;

  /**
   * @param rules the strict ones, as configured
   * @param unavailable the nodes that only the master knows to be unable to take part in a
   *     migration now
   */
  public AffinityPlan(
      PlacementReading placement,
      CompiledRules rules,
      ManagerStatus status,
      Map<ServiceId, ServiceConfig> configs,
      BiPredicate<ServiceId, NodeName> unavailable,
      long nowSeconds) {
    this.placement = placement;
    this.rules = rules;
    this.status = status;
    this.configs = configs;
    this.unavailable = unavailable;
    this.nowSeconds = nowSeconds;
    SortedSet<NodeName> online = new TreeSet<>(status.nodes().keySet());
    online.removeIf(node -> status.node(node) != NodeState.ONLINE);
    this.usage = ClusterLoad.of(placement, online, status.services());
    this.violations = new Violations(placement.rules().nonStrict(), status.services(), online);
    this.attempts =
        AffinityAttempts.of(status, placement.rules().nonStrict().services(), nowSeconds);
  }

  AffinityAttempts attempts() {
    return attempts;
  }

  /** The best move: a live migration before the restart of a container, then the greatest gain. */
  public Optional<Move> next() {
    if (status.disarm() != null
        || status.services().entrySet().stream()
            .anyMatch(one -> isUnderWay(one.getKey(), one.getValue()))) {
      return Optional.empty();
    }
    Move best = null;
    for (ServiceId sid : new TreeSet<>(placement.rules().nonStrict().services())) {
      if (!violatedBy(sid).isEmpty()
          && couldBeat(sid, best)
          && verdict(sid) instanceof Move move
          && beats(move, best)) {
        best = move;
      }
    }
    return Optional.ofNullable(best);
  }

  /** Counting is cheap, while checking a target reads all records. */
  private boolean couldBeat(ServiceId sid, @Nullable Move best) {
    List<ServiceId> bundle = Bundles.following(sid, rules, status.services());
    return usage.nodes().stream()
        .anyMatch(node -> beats(new Move(bundle, node, gain(bundle, node), List.of()), best));
  }

  private static boolean beats(Move move, @Nullable Move best) {
    return move.gain() > 0
        && (best == null
            || (move.isLive() == best.isLive() ? move.gain() > best.gain() : move.isLive()));
  }

  private int gain(List<ServiceId> bundle, NodeName target) {
    return violations.on(record(bundle.getFirst()).node(), bundle) - violations.on(target, bundle);
  }

  /**
   * Failovers and other moves go first, and so do the starts of the rules' guests unless they are
   * blocked.
   */
  private boolean isUnderWay(ServiceId sid, ServiceRecord record) {
    return switch (record.state()) {
      case MIGRATE, RELOCATE, REQUEST_START, REQUEST_START_BALANCE, FENCE -> true;
      case STARTED ->
          !record.command().isEmpty()
              || !status.node(record.node()).isOperational()
              || (!record.running()
                  && placement.rules().nonStrict().services().contains(sid)
                  && placement.starts().awaited(sid, record.node()).isEmpty());
      case REQUEST_STOP, STOPPED, RECOVERY, FREEZE, ERROR -> false;
    };
  }

  /** The names of the rules that a started guest violates where it is. */
  public List<String> violatedBy(ServiceId sid) {
    ServiceRecord record = status.services().get(sid);
    return record != null
            && record.state() == ServiceState.STARTED
            && usage.nodes().contains(record.node())
        ? violations.rulesOn(record.node(), List.of(sid))
        : List.of();
  }

  /** For a guest that violates a rule, regardless of whose turn it is. */
  public Verdict verdict(ServiceId sid) {
    NodeName node = record(sid).node();
    List<ServiceId> bundle = Bundles.following(sid, rules, status.services());
    Set<NodeName> targets = new HashSet<>(usage.nodes());
    targets.removeIf(target -> gain(bundle, target) <= 0);
    if (targets.isEmpty()) {
      return new Stay(
          Message.of("affinity.no-better-node", "no other node would reduce the violations"));
    }
    for (ServiceId member : bundle) {
      ServiceConfig config = configs.get(member);
      if (config == null || !canLeave(member, node)) {
        return new Stay(Message.of("affinity.busy", "{sid} cannot be migrated now", member));
      }
      if (!config.failback()) {
        return new Stay(
            Message.of("affinity.no-failback", "failback is disabled for {sid}", member));
      }
    }
    targets.removeIf(
        target -> !bundle.stream().allMatch(member -> attempts.allows(member, target, nowSeconds)));
    if (targets.isEmpty()) {
      return new Stay(
          Message.of(
              "affinity.tried-before",
              "an earlier move to a more suitable node failed or did not last"));
    }
    targets.removeIf(target ->
        !bundle.stream().allMatch(member -> accepts(target, member))
            || !Bundles.fits(bundle, target, placement.replicas().memory(), status.services())
            || !wouldStay(bundle, target));
    return placement
        .selection(rules.about(sid).within(Map.of(sid, targets)), usage, status.services())
        .choose(sid, record(sid), true, Preference.BEST_SCORE)
        .node()
        .<Verdict>map(target ->
            new Move(
                bundle, target, gain(bundle, target), violations.improvedBy(bundle, node, target)))
        .orElseGet(() ->
            new Stay(
                Message.of(
                    "affinity.no-target",
                    "the more suitable nodes lack memory, are impaired or are excluded by other rules")));
  }

  private boolean canLeave(ServiceId sid, NodeName node) {
    ServiceRecord record = record(sid);
    return status.disarm() == null
        && record.state() == ServiceState.STARTED
        && record.running()
        && record.node().equals(node)
        && !unavailable.test(sid, node)
        && !placement.starts().stalled().contains(node)
        && placement.impairments().fault(sid, node, ImpairmentKind.STORAGE).isEmpty();
  }

  /** An impairment excludes the target even if HA only reports it. */
  private boolean accepts(NodeName target, ServiceId sid) {
    return !unavailable.test(sid, target)
        && !placement.starts().report(target).withoutLock()
        && !placement.impairments().isReloading(target)
        && !placement.impairments().mayReset(target)
        && placement.impairments().of(sid, target).findAny().isEmpty()
        && !placement.eligibility().isUnfitForNow(sid, target, rules)
        && allowed(sid).preferred(sid, Set.of(record(sid).node(), target)).contains(target);
  }

  private boolean wouldStay(List<ServiceId> bundle, NodeName target) {
    Map<ServiceId, ServiceRecord> after = Bundles.movedTo(target, bundle, status.services());
    return bundle.stream()
        .allMatch(sid ->
            placement
                .selection(allowed(sid), usage, after)
                .choose(sid, record(sid).withNode(target), true, Preference.NONE)
                .node()
                .equals(Optional.of(target)));
  }

  private CompiledRules allowed(ServiceId sid) {
    return placement.within(rules.about(sid), status.nodes(), Map.of(sid, record(sid)));
  }

  private ServiceRecord record(ServiceId sid) {
    return Objects.requireNonNull(status.services().get(sid));
  }
}
