package org.quorate.ha.fencing;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.quorate.ha.LockName;
import org.quorate.ha.NodeReading;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.config.Sites;

/**
 * Decides whose duty it is to fence a lost node, and whether it must be fenced at all; how it is
 * done and when it is proven is the fencing ledger's.
 *
 * <p>The members take turns: the master is on duty at once, the others, by ascending node id, each
 * {@link #NEXT_TURN_MS} after the one before if there is still no proof (its daemon may be dead).
 * Those at the lost node's own site come before the others: what cuts the sites off from each other
 * cuts off their fence devices, too. Fencing twice is harmless (off stays off), not fencing at all
 * costs the fast recovery.
 *
 * <p>A node that was without quorum itself gives the others as much time to come back as it needed,
 * up to {@link #GATHERING_MAX_MS}: when a network returns, it does not return everywhere at once,
 * and who is a moment late must not be shot.
 *
 * <p>A lost node must be proven off only while it holds a lock of the HA manager: one that gave its
 * locks back orderly runs no service. One that let go because the cluster was disarmed may run
 * services on; it must be proven off once the cluster is armed again.
 *
 * <p>Its power is cut only for guests that have to run elsewhere because of it: those that are
 * recorded there, or, where it was the master, those of any lost node, which wait for a new one.
 * Otherwise its lease or its lock runs out, and whatever else runs there lives on.
 *
 * <p>Once a node is proven off, nobody cuts its power again for the same loss, whoever proved it: a
 * device that says "on" later tells of a node that boots. The proof is in the ledger that all nodes
 * share, with the locks the node held; they tell one loss from the next. Of a node without locks it
 * counts for those who read the ledger before, in the same absence, and found no proof or another
 * one there.
 */
public final class FencingDuty {
  private FencingDuty() {}

  /** Longer than the settle time, a fence agent's usual off and two status reads. */
  public static final long NEXT_TURN_MS = 10_000;

  /**
   * Who has not read yet what others know of the loss, as after its own start, waits so long for
   * it; a file system that stands still must not keep it from fencing.
   */
  static final long LEDGER_MAX_MS = 10_000;

  /** Corosync merges partitions within a few seconds, also on busy hosts. */
  public static final long GATHERING_MAX_MS = 10_000;

  /**
   * What is known of the cluster.
   *
   * @param nowMs monotonic clock of this node
   * @param status {@code manager_status}
   * @param unwanted services that are not to run
   * @param losses of the nodes that are missing
   * @param leasesCount every refresh of a lock here is acknowledged by a majority of the nodes, so
   *     that a node that is missing from a quorate membership cannot have refreshed one since
   * @param sites of the nodes
   */
  public record Situation(
      long nowMs,
      NodeName self,
      boolean quorate,
      List<NodeReading> nodes,
      ManagerStatus status,
      Set<ServiceId> unwanted,
      Map<NodeName, Loss> losses,
      boolean leasesCount,
      Sites sites) {
    public Situation {
      nodes = List.copyOf(nodes);
      unwanted = Set.copyOf(unwanted);
      losses = Map.copyOf(losses);
    }

    /** Of nodes that stand together. */
    public Situation(
        long nowMs,
        NodeName self,
        boolean quorate,
        List<NodeReading> nodes,
        ManagerStatus status,
        Set<ServiceId> unwanted,
        Map<NodeName, Loss> losses,
        boolean leasesCount) {
      this(nowMs, self, quorate, nodes, status, unwanted, losses, leasesCount, Sites.NONE);
    }

    Loss loss(NodeName lost) {
      return losses.getOrDefault(lost, Loss.UNKNOWN);
    }

    private boolean isNeeded(NodeName lost) {
      return !loss(lost).locks().isEmpty()
          || loss(lost).unguarded() && status.disarm() == null && status.active(lost) > 0;
    }

    /** Whether guests have to run elsewhere that only a proof about this node sets free. */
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

    private Stream<ServiceRecord> wanted() {
      return status.services().entrySet().stream()
          .filter(entry -> !unwanted.contains(entry.getKey()))
          .map(Map.Entry::getValue);
    }

    /** What is frozen waits for its node to return; disarmed, only what is under way goes on. */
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
   * What it remembers from one decision to the next.
   *
   * @param lostSinceMs when each absent node was first missed
   * @param leased nodes that were last seen where leases count
   * @param aloneSinceMs since when this node has had no quorum; empty while it has
   * @param gatheringUntilMs before this nobody is fenced
   * @param proven digests of the locks of nodes that this node proved off, until they are members
   * @param firstProofs the {@link Loss#proof} of each absent node when its ledger was first read
   */
  public record Memory(
      Map<NodeName, Long> lostSinceMs,
      Set<NodeName> leased,
      OptionalLong aloneSinceMs,
      long gatheringUntilMs,
      Map<NodeName, Set<String>> proven,
      Map<NodeName, OptionalLong> firstProofs) {
    public Memory {
      lostSinceMs = Map.copyOf(lostSinceMs);
      leased = Set.copyOf(leased);
      proven = Map.copyOf(proven);
      firstProofs = Map.copyOf(firstProofs);
    }

    public static Memory initial() {
      return new Memory(
          Map.of(), Set.of(), OptionalLong.empty(), Long.MIN_VALUE, Map.of(), Map.of());
    }

    /** A node without locks leaves nothing by which one loss could be told from the next. */
    private boolean sawTheProofCome(NodeName lost, Loss loss) {
      return loss.locks().isEmpty()
          && loss.proof().isPresent()
          && !loss.proof().equals(firstProofs.getOrDefault(lost, loss.proof()));
    }

    private long gatheringUntilMs(boolean quorate, long nowMs) {
      return quorate && aloneSinceMs.isPresent()
          ? nowMs + Math.min(GATHERING_MAX_MS, nowMs - aloneSinceMs.getAsLong())
          : gatheringUntilMs;
    }
  }

  /**
   * The decision.
   *
   * @param onDuty lost nodes about which this node is the one that acts
   * @param toSwitchOff of these, the ones whose power it has to cut
   * @param needed lost nodes that must be proven off before anything of theirs is recovered fast
   * @param byLease lost nodes whose own promise may prove them off
   * @param provenBefore lost nodes that were proven off, by whomever, and did nothing since
   * @param askAgainAtMs when this node's turn comes; empty = nothing to wait for
   */
  public record Decision(
      Memory memory,
      Set<NodeName> onDuty,
      Set<NodeName> toSwitchOff,
      Set<NodeName> needed,
      Set<NodeName> byLease,
      Set<NodeName> provenBefore,
      OptionalLong askAgainAtMs) {

    /** Before anything was decided. */
    public static Decision initial() {
      return new Decision(
          Memory.initial(), Set.of(), Set.of(), Set.of(), Set.of(), Set.of(), OptionalLong.empty());
    }
  }

  /** Decides anew; call it on every change of membership or locks, and at {@code askAgainAtMs}. */
  public static Decision decide(Memory memory, Situation now) {
    Map<NodeName, Long> lostSince = new HashMap<>();
    for (NodeReading node : now.nodes()) {
      if (!node.member()) {
        lostSince.put(node.name(), memory.lostSinceMs().getOrDefault(node.name(), now.nowMs()));
      }
    }
    Map<NodeName, Set<String>> proven = proven(memory, now);
    Set<NodeName> provenBefore = new TreeSet<>(lostSince.keySet());
    provenBefore.removeIf(
        lost ->
            !now.loss(lost).isProven(proven.get(lost))
                && !memory.sawTheProofCome(lost, now.loss(lost)));
    Set<NodeName> needed = new TreeSet<>(lostSince.keySet());
    needed.removeIf(lost -> !now.isNeeded(lost) || provenBefore.contains(lost));
    long gatheringUntil = memory.gatheringUntilMs(now.quorate(), now.nowMs());
    Set<NodeName> onDuty = new TreeSet<>();
    Set<NodeName> toSwitchOff = new TreeSet<>();
    OptionalLong again = OptionalLong.empty();
    if (now.quorate()) {
      for (Map.Entry<NodeName, Long> lost : lostSince.entrySet()) {
        int turn = turns(now, lost.getKey()).indexOf(now.self());
        if (turn < 0) {
          continue; // it is no member, by what it heard last
        }
        long dueAt = Math.max(lost.getValue(), gatheringUntil) + turn * NEXT_TURN_MS;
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
    toSwitchOff.removeIf(lost -> !needed.contains(lost) || !now.isUrgent(lost));
    Set<NodeName> leased = leased(memory, now);
    Set<NodeName> byLease = new TreeSet<>(lostSince.keySet());
    byLease.retainAll(leased);
    OptionalLong alone =
        now.quorate()
            ? OptionalLong.empty()
            : OptionalLong.of(memory.aloneSinceMs().orElse(now.nowMs()));
    return new Decision(
        new Memory(
            lostSince,
            leased,
            alone,
            gatheringUntil,
            proven,
            now.quorate() ? firstProofs(memory, now, lostSince.keySet()) : Map.of()),
        onDuty,
        toSwitchOff,
        needed,
        byLease,
        provenBefore,
        again);
  }

  /** What this node proved, also when it could not tell the others for want of quorum. */
  private static Map<NodeName, Set<String>> proven(Memory memory, Situation now) {
    Map<NodeName, Set<String>> proven = new HashMap<>(memory.proven());
    for (NodeReading node : now.nodes()) {
      if (node.member()) {
        proven.remove(node.name());
      } else if (now.loss(node.name()).provenHere()) {
        proven.putIfAbsent(node.name(), Set.copyOf(now.loss(node.name()).locks().values()));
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

  /** What a member's loss will mean is decided while it is one. */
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
