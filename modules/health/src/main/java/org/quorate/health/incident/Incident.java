package org.quorate.health.incident;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.quorate.model.GuestType;

/**
 * The unplanned loss of one or more nodes, of quorum or of an HA lease, and what became of the
 * guests. Times are milliseconds since 1970, or 0 for what has not happened.
 *
 * @param number counts from 1; 0 while it may still be a short restart of Corosync
 * @param detectionMs how long Corosync's timeouts take to detect a failure, plus the wait for a
 *     QDevice's vote
 * @param notified whether its message was sent
 * @param closed whether nothing more is recorded
 * @param quorumLoss empty if the cluster kept its quorum
 * @param holds those that have ended; release 0.3.0 ignores them
 * @param displaced the expendable guests that its failovers had no memory for
 */
public record Incident(
    int number,
    long detectionMs,
    List<LostNode> nodes,
    List<AffectedGuest> guests,
    boolean notified,
    boolean closed,
    Optional<QuorumLoss> quorumLoss,
    List<Hold> holds,
    List<DisplacedGuest> displaced) {
  /**
   * @param what a phrase whose subject is the guest
   */
  public record DisplacedGuest(String sid, int vmid, String what) {}

  /**
   * The time for which a node held a guest.
   *
   * @param reason why the guest was stopped; empty text if it resumed
   */
  public record Hold(
      GuestType type, int vmid, String node, long sinceMs, long durationMs, String reason) {
    long endMs() {
      return sinceMs + durationMs;
    }

    boolean resumed() {
      return reason.isEmpty();
    }
  }

  /**
   * @param witness the node that saw it
   */
  public record QuorumLoss(String witness, long lostMs, long regainedMs) {}

  /** An entry of the node's fencing ledger. */
  public record LedgerEntry(long timeMs, String kind, String by, String detail) {}

  /**
   * @param lostMs when it left the membership
   * @param proof how it was proven off; empty text if it was not
   */
  public record LostNode(
      String name,
      long lostMs,
      List<LedgerEntry> evidence,
      String proof,
      long provenMs,
      long returnedMs) {
    public LostNode {
      evidence = List.copyOf(evidence);
    }

    /** The same loss, which began at that time at the latest. */
    LostNode lostBy(long timeMs) {
      return new LostNode(name, Math.min(lostMs, timeMs), evidence, proof, provenMs, returnedMs);
    }
  }

  /** What is known about a guest that ran on a lost node. */
  public enum Fate {
    /** It has not been seen running since. */
    DOWN,
    /** HA could not start it. */
    ERROR,
    RESTARTED,
    /** Its node was only cut off, or it had just been migrated. */
    KEPT_RUNNING,
    REMOVED
  }

  /**
   * @param managed whether HA was to restart it
   * @param to the node that runs it again; empty text if none does. With {@link Fate#DOWN}, the
   *     node that has it and does not report its state: release 0.3.0 could not read another fate
   * @param placedMs when HA chose its new node
   * @param dataLoss what it lost by starting from a replica; empty text if it did not
   */
  public record AffectedGuest(
      GuestType type,
      int vmid,
      String name,
      String from,
      boolean managed,
      Fate fate,
      String to,
      long placedMs,
      long runningMs,
      String dataLoss) {
    /** Records of development builds before 0.3.0 have no type. */
    public AffectedGuest {
      type = Objects.requireNonNullElse(type, GuestType.VM);
    }

    public static AffectedGuest down(
        GuestType type, int vmid, String name, String from, boolean managed) {
      return new AffectedGuest(type, vmid, name, from, managed, Fate.DOWN, "", 0, 0, "");
    }

    AffectedGuest keptRunning() {
      return new AffectedGuest(
          type, vmid, name, from, managed, Fate.KEPT_RUNNING, from, placedMs, runningMs, dataLoss);
    }

    AffectedGuest downAgain() {
      return new AffectedGuest(
          type, vmid, name, from, managed, Fate.DOWN, "", placedMs, 0, dataLoss);
    }

    /** Whether it has not been seen running since; it is down, or that is unknown. */
    boolean isAwaited() {
      return fate == Fate.DOWN || fate == Fate.ERROR;
    }

    boolean isUnknown() {
      return fate == Fate.DOWN && !to.isEmpty();
    }

    public boolean isDown() {
      return isAwaited() && !isUnknown();
    }
  }

  public Incident {
    nodes = List.copyOf(nodes);
    guests = List.copyOf(guests);
    // Records of development builds before 0.3.0 lack it.
    quorumLoss = Objects.requireNonNullElse(quorumLoss, Optional.empty());
    holds = List.copyOf(Objects.requireNonNullElse(holds, List.of()));
    displaced = List.copyOf(Objects.requireNonNullElse(displaced, List.of()));
  }

  static Incident suspected(long detectionMs) {
    return new Incident(
        0, detectionMs, List.of(), List.of(), false, false, Optional.empty(), List.of(), List.of());
  }

  Incident with(Hold hold) {
    List<Hold> all = Stream.concat(holds.stream(), Stream.of(hold)).toList();
    return new Incident(
        number, detectionMs, nodes, guests, notified, closed, quorumLoss, all, displaced);
  }

  /** Whether a hold of that guest ended with its resume, later than that time. */
  boolean hasResumed(AffectedGuest guest, long afterMs) {
    return holds.stream()
        .anyMatch(hold -> hold.vmid() == guest.vmid() && hold.resumed() && hold.endMs() > afterMs);
  }

  /** Whether all nodes are back, and their guests show that they have kept their memory. */
  public boolean harmless() {
    return (!holds.isEmpty() || guests.stream().anyMatch(guest -> guest.to().equals(guest.from())))
        && holds.stream().allMatch(Hold::resumed)
        && nodes.stream()
            .allMatch(node -> node.returnedMs() != 0 && (node.provenMs() == 0 || survived(node)))
        && guests.stream().allMatch(guest -> guest.fate() == Fate.KEPT_RUNNING);
  }

  /** A node forgets its holds when it is reset or powered off. */
  boolean survived(LostNode node) {
    return holds.stream()
        .anyMatch(hold -> hold.node().equals(node.name()) && hold.endMs() > node.provenMs());
  }

  /** When the cluster regained quorum; 0 if it never lost it. */
  public long regainedMs() {
    return quorumLoss.map(QuorumLoss::regainedMs).orElse(0L);
  }

  /** When its first node left the membership, or quorum was lost; else when a hold began. */
  public long lostMs() {
    return LongStream.concat(
            nodes.stream().mapToLong(LostNode::lostMs),
            quorumLoss.stream().mapToLong(QuorumLoss::lostMs))
        .min()
        .orElseGet(() -> holds.stream().mapToLong(Hold::sinceMs).min().orElse(0));
  }

  /** When its last node was proven off; 0 if none was, or one is still offline without proof. */
  public long provenMs() {
    return nodes.stream().anyMatch(node -> node.provenMs() == 0 && node.returnedMs() == 0)
        ? 0
        : nodes.stream().mapToLong(LostNode::provenMs).max().orElse(0);
  }

  /** From the failure until it ran again; empty unless it was restarted. */
  public OptionalLong downtimeMs(AffectedGuest guest) {
    long lostMs =
        nodes.stream()
            .filter(node -> node.name().equals(guest.from()))
            .mapToLong(LostNode::lostMs)
            .findFirst()
            .orElse(quorumLoss.map(QuorumLoss::lostMs).orElse(lostMs()));
    return guest.fate() == Fate.RESTARTED
        ? OptionalLong.of(detectionMs + Math.max(0, guest.runningMs() - lostMs))
        : OptionalLong.empty();
  }

  /** The longest downtime of a guest that HA restarted; empty if it restarted none. */
  public OptionalLong failoverMs() {
    return guests.stream()
        .filter(AffectedGuest::managed)
        .flatMapToLong(guest -> downtimeMs(guest).stream())
        .max();
  }
}
