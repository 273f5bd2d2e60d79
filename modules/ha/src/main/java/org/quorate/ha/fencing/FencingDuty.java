package org.quorate.ha.fencing;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.quorate.fencing.lease.SelfFencing;
import org.quorate.fencing.ledger.ProofScope;
import org.quorate.ha.LockName;
import org.quorate.ha.NodeReading;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.config.Sites;

/**
 * Decides which node fences a lost node, and whether it must be fenced at all. The fencing ledger
 * decides how to fence it and when it is proven off.
 *
 * <p>The members take turns. The master is on duty immediately. The others follow by ascending node
 * id, each {@link #NEXT_TURN_MS} after the previous one if there is still no proof (its daemon may
 * be dead). Members at the lost node's site come first, because a partition between sites also cuts
 * off their fence devices. Fencing twice is harmless (off stays off), whereas not fencing forfeits
 * fast recovery.
 *
 * <p>A node that was itself without quorum first waits for the others to rejoin ({@link Outage}).
 *
 * <p>A node that answers on another network is not powered off while its lease runs out.
 *
 * <p>A lost node must be proven off only while it holds an HA lock: a node that released its locks
 * cleanly runs no service. A node that released them because HA was disarmed may still run
 * services, and must be proven off once HA is re-armed.
 *
 * <p>A node is powered off only for guests that must fail over because of it: those recorded on it
 * or, if it was the master, those of any lost node, which wait for a new master. Otherwise its
 * lease or lock expires, and its other workloads keep running. A node whose tree may be outdated
 * powers nobody off: it could recover nothing, and the lost node may be the only one that can.
 *
 * <p>A guest that no lease covers ({@link ManagerStatus#uncovered}) needs a power-off, also after a
 * narrower proof. That begins after {@link #UNCOVERED_WAIT_MS} without an answer of the node.
 * Otherwise the guest is then likely to run, like the node's other guests.
 *
 * <p>Once any node has proven it off, no node powers it off again for the same loss: a device that
 * later reports "on" indicates a booting node. The proof is stored in the shared ledger with the
 * locks that the node held, which distinguish one loss from the next. For a node without locks, the
 * proof counts only for members that read the ledger earlier in the same absence and found no proof
 * or a different one.
 */
public final class FencingDuty {
  private FencingDuty() {}

  /** Longer than the settle time, a fence agent's usual off and two status reads. */
  public static final long NEXT_TURN_MS = 10_000;

  /**
   * A node that has not yet read the shared ledger for the loss, as after its own start, waits at
   * most this long for it; a hung file system must not prevent fencing.
   */
  static final long LEDGER_MAX_MS = 10_000;

  /**
   * How long a guest waits before a node is powered off for it alone. The node can answer or return
   * meanwhile, and an administrator who has just added the guest can take that back.
   */
  public static final long UNCOVERED_WAIT_MS = 60_000;

  /**
   * The known state of the cluster.
   *
   * @param nowMs monotonic clock of this node
   * @param mayBeOutdated it has a QDevice and no open epoch, so its quorum does not show that its
   *     tree is current
   * @param status {@code manager_status}
   * @param unwanted services that are not requested to run
   * @param losses of the missing nodes
   * @param leasesCount every lock refresh is acknowledged by a majority of the nodes, so a node
   *     that is missing from a quorate membership cannot have refreshed a lock since
   * @param sites of the nodes
   * @param answers what nodes have just answered on another network
   */
  public record Situation(
      long nowMs,
      NodeName self,
      boolean quorate,
      boolean mayBeOutdated,
      List<NodeReading> nodes,
      ManagerStatus status,
      Set<ServiceId> unwanted,
      Map<NodeName, Loss> losses,
      boolean leasesCount,
      Sites sites,
      Map<NodeName, SelfFencing> answers) {
    public Situation {
      nodes = List.copyOf(nodes);
      unwanted = Set.copyOf(unwanted);
      losses = Map.copyOf(losses);
      answers = Map.copyOf(answers);
    }

    /** For a single-site cluster without a QDevice. */
    public Situation(
        long nowMs,
        NodeName self,
        boolean quorate,
        List<NodeReading> nodes,
        ManagerStatus status,
        Set<ServiceId> unwanted,
        Map<NodeName, Loss> losses,
        boolean leasesCount) {
      this(
          nowMs,
          self,
          quorate,
          false,
          nodes,
          status,
          unwanted,
          losses,
          leasesCount,
          Sites.NONE,
          Map.of());
    }

    Loss loss(NodeName lost) {
      return losses.getOrDefault(lost, Loss.UNKNOWN);
    }

    private boolean isNeeded(NodeName lost) {
      return !loss(lost).locks().isEmpty()
          || loss(lost).unguarded() && status.disarm() == null && status.active(lost) > 0;
    }

    /** Whether guests must fail over that can be recovered only once this node is proven off. */
    private boolean isUrgent(NodeName lost) {
      return hasGuests(lost)
          || loss(lost).locks().containsKey(LockName.MANAGER) && aManagerIsMissed();
    }

    private boolean aManagerIsMissed() {
      return nodes.stream().anyMatch(node -> !node.member() && hasGuests(node.name()))
          || wanted().anyMatch(service -> service.state() == ServiceState.RECOVERY);
    }

    private boolean hasGuests(NodeName lost) {
      return wanted()
          .filter(service -> service.node().equals(lost) || lost.equals(service.target()))
          .anyMatch(service -> waitsForProof(service.state()));
    }

    private boolean hasUncoveredGuests(NodeName lost) {
      return status.uncovered().stream()
          .anyMatch(sid ->
              !unwanted.contains(sid)
                  && status.services().get(sid) instanceof ServiceRecord service
                  && service.node().equals(lost)
                  && waitsForProof(service.state()));
    }

    private Stream<ServiceRecord> wanted() {
      return status.services().entrySet().stream()
          .filter(entry -> !unwanted.contains(entry.getKey()))
          .map(Map.Entry::getValue);
    }

    /**
     * A frozen service waits for its node to return; while HA is disarmed, only operations in
     * progress continue.
     */
    private boolean waitsForProof(ServiceState state) {
      return switch (state) {
        case FENCE, MIGRATE, RELOCATE -> true;
        case STARTED, STOPPED, REQUEST_START, REQUEST_START_BALANCE, REQUEST_STOP ->
            status.disarm() == null;
        case RECOVERY, FREEZE, ERROR -> false;
      };
    }
  }

  /**
   * The state kept between decisions.
   *
   * @param lostSinceMs when each absent node was first seen missing
   * @param leased nodes that were last seen while leases could be trusted
   * @param outage the last loss of quorum
   * @param proven this node's proofs, until their nodes rejoin
   * @param firstProofs the {@link Loss#proof} of each absent node when its ledger was first read
   * @param uncoveredSinceMs since when guests wait for the power-off of each absent node, or when
   *     it last answered
   */
  public record Memory(
      Map<NodeName, Long> lostSinceMs,
      Set<NodeName> leased,
      Outage outage,
      Map<NodeName, Loss.PastProof> proven,
      Map<NodeName, OptionalLong> firstProofs,
      Map<NodeName, Long> uncoveredSinceMs) {
    public Memory {
      lostSinceMs = Map.copyOf(lostSinceMs);
      leased = Set.copyOf(leased);
      proven = Map.copyOf(proven);
      firstProofs = Map.copyOf(firstProofs);
      uncoveredSinceMs = Map.copyOf(uncoveredSinceMs);
    }

    public static Memory initial() {
      return new Memory(Map.of(), Set.of(), Outage.NONE, Map.of(), Map.of(), Map.of());
    }

    /** For a node without locks, no digest distinguishes one loss from the next. */
    private boolean sawTheProofCome(NodeName lost, Loss loss) {
      return loss.locks().isEmpty()
          && loss.proof().isPresent()
          && !loss.proof().equals(firstProofs.getOrDefault(lost, loss.proof()));
    }
  }

  /**
   * The decision.
   *
   * @param onDuty lost nodes for which this node is responsible
   * @param toSwitchOff those of them that it must power off
   * @param needed lost nodes that must be proven off before their services can be recovered quickly
   * @param wholeHost those of {@code toSwitchOff} for which only a power-off is enough
   * @param byLease lost nodes that may be proven off by the expiry of their published lease
   * @param provenBefore lost nodes that any node has proven off and that have been inactive since,
   *     each with the scope of that proof
   * @param askAgainAtMs when this node's turn comes; empty = nothing to wait for
   */
  public record Decision(
      Memory memory,
      Set<NodeName> onDuty,
      Set<NodeName> toSwitchOff,
      Set<NodeName> needed,
      Set<NodeName> wholeHost,
      Set<NodeName> byLease,
      Map<NodeName, ProofScope> provenBefore,
      OptionalLong askAgainAtMs) {

    /** The value before the first decision. */
    public static Decision initial() {
      return new Decision(
          Memory.initial(),
          Set.of(),
          Set.of(),
          Set.of(),
          Set.of(),
          Set.of(),
          Map.of(),
          OptionalLong.empty());
    }

    /** Whether the node may have to be fenced, so that its answers matter. */
    public boolean needsProof(NodeName node) {
      return needed.contains(node)
          || memory.outage().awaited().contains(node)
          || memory.uncoveredSinceMs().containsKey(node);
    }
  }

  /**
   * Re-evaluates the decision; call on every change of membership or locks, and at {@code
   * askAgainAtMs}.
   */
  public static Decision decide(Memory memory, Situation now) {
    Map<NodeName, Long> lostSince = new HashMap<>();
    for (NodeReading node : now.nodes()) {
      if (!node.member()) {
        lostSince.put(node.name(), memory.lostSinceMs().getOrDefault(node.name(), now.nowMs()));
      }
    }
    Map<NodeName, Loss.PastProof> proven = proven(memory, now);
    Map<NodeName, ProofScope> provenBefore = new TreeMap<>();
    Map<NodeName, Long> uncoveredSince = new TreeMap<>();
    for (NodeName lost : lostSince.keySet()) {
      scope(memory, lost, now.loss(lost)).ifPresent(scope -> provenBefore.put(lost, scope));
      if (now.quorate()
          && now.hasUncoveredGuests(lost)
          && !ProofScope.HOST.equals(provenBefore.get(lost))) {
        long sinceMs = memory.uncoveredSinceMs().getOrDefault(lost, now.nowMs());
        uncoveredSince.put(lost, now.answers().containsKey(lost) ? now.nowMs() : sinceMs);
      }
    }
    Set<NodeName> needed = new TreeSet<>(lostSince.keySet());
    needed.removeIf(lost -> !now.isNeeded(lost) || provenBefore.containsKey(lost));

    Set<NodeName> onDuty = new TreeSet<>();
    Set<NodeName> toSwitchOff = new TreeSet<>();
    Set<NodeName> leased = leased(memory, now);
    Set<NodeName> byLease = new TreeSet<>(lostSince.keySet());
    byLease.retainAll(leased);
    Outage outage = memory.outage().after(now.quorate(), lostSince.keySet(), now.nowMs());
    needed.removeAll(outage.awaited());
    OptionalLong again =
        outage.awaited().isEmpty() ? OptionalLong.empty() : OptionalLong.of(outage.untilMs());
    if (now.quorate()) {
      for (Map.Entry<NodeName, Long> lost : lostSince.entrySet()) {
        int turn = turns(now, lost.getKey()).indexOf(now.self());
        if (turn < 0) {
          continue; // it is not a member according to its last view
        }
        long dueAt = Math.max(lost.getValue(), outage.gatheringUntilMs()) + turn * NEXT_TURN_MS;
        if (dueAt <= now.nowMs()) {
          onDuty.add(lost.getKey());
        }
        long switchAt =
            now.loss(lost.getKey()).ledgerRead()
                ? dueAt
                : Math.max(dueAt, lost.getValue() + LEDGER_MAX_MS);
        if (switchAt <= now.nowMs()) {
          toSwitchOff.add(lost.getKey());
        } else if (again.isEmpty() || switchAt < again.getAsLong()) {
          again = OptionalLong.of(switchAt);
        }
      }
    }
    toSwitchOff.removeIf(
        lost -> now.mayBeOutdated() || !needed.contains(lost) || !now.isUrgent(lost));
    Set<NodeName> wholeHost = new TreeSet<>();
    for (Map.Entry<NodeName, Long> waiting : uncoveredSince.entrySet()) {
      NodeName lost = waiting.getKey();
      int turn = turns(now, lost).indexOf(now.self());
      long dueAt = waiting.getValue() + UNCOVERED_WAIT_MS + turn * NEXT_TURN_MS;
      if (dueAt > now.nowMs()) {
        again = OptionalLong.of(Math.min(dueAt, again.orElse(dueAt)));
      } else if (turn >= 0 && !now.mayBeOutdated() && !outage.awaited().contains(lost)) {
        wholeHost.add(lost);
      }
    }
    toSwitchOff.addAll(wholeHost);
    // The groups can report a node's return before quorum does, and it may run guests by then.
    now.nodes().stream()
        .filter(NodeReading::online)
        .map(NodeReading::name)
        .forEach(toSwitchOff::remove);
    if (now.leasesCount()) { // otherwise it may have quorum too, and its lease would never end
      toSwitchOff.removeIf(
          lost -> now.answers().getOrDefault(lost, SelfFencing.NONE) != SelfFencing.NONE);
    }
    wholeHost.retainAll(toSwitchOff);
    return new Decision(
        new Memory(
            lostSince,
            leased,
            outage,
            proven,
            now.quorate() ? firstProofs(memory, now, lostSince.keySet()) : Map.of(),
            uncoveredSince),
        onDuty,
        toSwitchOff,
        needed,
        wholeHost,
        byLease,
        provenBefore,
        again);
  }

  /** The widest proof that holds for the node's present absence. */
  private static Optional<ProofScope> scope(Memory memory, NodeName lost, Loss loss) {
    return Stream.of(
            loss.provenHere(),
            loss.shared()
                .filter(proof -> loss.isAsItWas(proof) || memory.sawTheProofCome(lost, loss))
                .map(Loss.PastProof::scope),
            Optional.ofNullable(memory.proven().get(lost))
                .filter(loss::isAsItWas)
                .map(Loss.PastProof::scope))
        .flatMap(Optional::stream)
        .reduce(ProofScope::wider);
  }

  /**
   * This node's own proofs, including those that it could not publish for lack of quorum. None is
   * kept for the whole host, which may return unseen and start other guests without a lock.
   */
  private static Map<NodeName, Loss.PastProof> proven(Memory memory, Situation now) {
    Map<NodeName, Loss.PastProof> proven = new HashMap<>(memory.proven());
    for (NodeReading node : now.nodes()) {
      if (node.member()) {
        proven.remove(node.name());
      } else {
        Loss loss = now.loss(node.name());
        loss.provenHere()
            .map(scope -> scope.equals(ProofScope.HOST) ? ProofScope.LEASE : scope)
            .map(scope -> new Loss.PastProof(scope, Set.copyOf(loss.locks().values()), now.nowMs()))
            .ifPresent(proof -> proven.putIfAbsent(node.name(), proof));
      }
    }
    return proven;
  }

  private static Map<NodeName, OptionalLong> firstProofs(
      Memory memory, Situation now, Set<NodeName> lost) {
    Map<NodeName, OptionalLong> first = new HashMap<>(memory.firstProofs());
    first.keySet().retainAll(lost);
    for (NodeName node : lost) {
      Loss loss = now.loss(node);
      if (loss.ledgerRead() && (loss.proof().isEmpty() || !first.containsKey(node))) {
        first.put(node, loss.proof());
      }
    }
    return first;
  }

  /** How a node's loss will be handled is decided while it is still a member. */
  private static Set<NodeName> leased(Memory memory, Situation now) {
    Set<NodeName> leased = new TreeSet<>(memory.leased());
    if (now.quorate()) {
      for (NodeReading node : now.nodes()) {
        if (node.member() && now.leasesCount()) {
          leased.add(node.name());
        } else if (node.member()) {
          leased.remove(node.name());
        }
      }
    }
    return leased;
  }

  /** Members in the order in which they fence this node. */
  static List<NodeName> turns(Situation now, NodeName lost) {
    return now.nodes().stream()
        .filter(NodeReading::member)
        .sorted(
            Comparator.comparing(
                    (NodeReading node) -> !node.name().equals(now.status().masterNode()))
                .thenComparing(node -> !now.sites().together(node.name(), lost))
                .thenComparing(NodeReading::nodeid))
        .map(NodeReading::name)
        .toList();
  }
}
