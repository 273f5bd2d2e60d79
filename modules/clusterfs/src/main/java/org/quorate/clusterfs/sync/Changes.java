package org.quorate.clusterfs.sync;

import java.util.Optional;
import org.quorate.clusterfs.Command.Level;
import org.quorate.clusterfs.Member;
import org.quorate.clusterfs.Now;
import org.quorate.clusterfs.sync.Backlog.LeaderDecision;
import org.quorate.clusterfs.sync.MessageQueue.Queued;
import org.quorate.clusterfs.wire.Message;
import org.quorate.model.InvalidInput;

/**
 * The changes of a round, from their delivery to their application: at once, or when the leader has
 * opened the gate and told their order (docs/internals/design/0006).
 */
final class Changes {
  /** A membership change follows what a node misses, sooner than this. */
  static final long STRAYED_MILLIS = 10_000;

  /** The machine they belong to. */
  interface Machine {
    /** Whether this node has what the cluster has, so that changes can be applied. */
    boolean isSynced();

    boolean isLeader();

    int memberCount();

    void tellOrder(ChangePosition upTo, Now now);

    void sendAgain(SentRequest sent, Now now);

    void leave(String reason);

    void log(Level level, String text);
  }

  private final Member self;
  private final Application application;
  private final Requests requests;
  private final DelayedAppends delayed;
  private final Machine machine;

  /** The round's changes that are not applied; emptied when the round ends. */
  private final Backlog backlog = new Backlog();

  /** What this node said as the leader; begins anew with each round. */
  private final Ordering ordering = new Ordering();

  /** What the leader lets through: its last word. FREE between rounds, and without epochs. */
  private Gate gate = Gate.FREE;

  /**
   * Since when this node knows that it was delivered something else than its leader; empty in a new
   * round.
   */
  private Optional<Long> strayedMillis = Optional.empty();

  Changes(
      Member self,
      Application application,
      Requests requests,
      DelayedAppends delayed,
      Machine machine) {
    this.self = self;
    this.application = application;
    this.requests = requests;
    this.delayed = delayed;
    this.machine = machine;
  }

  /** The members' states are here. */
  void begin(boolean gated) {
    gate = gated ? Gate.UNDECIDED : Gate.FREE;
  }

  /** The round is over: what was not applied here may have been where the membership is another. */
  void end() {
    for (Queued change : backlog.forget()) {
      long count = change.message().count();
      if (change.sender().equals(self) && gate == Gate.FREE) {
        requests.unknown(count);
      } else if (change.sender().equals(self)) {
        requests.unordered(count);
      }
    }
    reset();
  }

  /** This node left the group; nobody is told anything of what was not applied. */
  void forget() {
    backlog.forget();
    reset();
  }

  private void reset() {
    ordering.forget();
    gate = Gate.FREE;
    strayedMillis = Optional.empty();
  }

  boolean areFree() {
    return gate == Gate.FREE;
  }

  /** Whether the leader has opened this round, or the group has no epochs. */
  boolean areAccepted() {
    return gate == Gate.OPEN || gate == Gate.FREE;
  }

  boolean areRefused() {
    return gate == Gate.CLOSED;
  }

  /** Whether everything is applied whose order is known. */
  boolean areApplied() {
    return !backlog.hasOrdered();
  }

  int waiting() {
    return backlog.size();
  }

  /** How many changes were delivered in this round. */
  long delivered() {
    return backlog.last().position();
  }

  /** How many of them are applied. */
  long applied() {
    return backlog.taken();
  }

  /** Whether this node has been delivered something else than its leader for too long. */
  boolean haveStrayed(Now now) {
    return strayedMillis.filter(at -> now.monotonicMillis() - at > STRAYED_MILLIS).isPresent();
  }

  void add(Queued change) {
    backlog.add(change);
  }

  /** The leader's decision; in a group without epochs there is none. */
  void hear(LeaderDecision decision, Now now) {
    if (gate != Gate.FREE) {
      backlog.add(decision);
      apply(now);
    }
  }

  /** This node's own word about the order came back. */
  void heardOwnOrder() {
    ordering.heard();
  }

  /** Applies what may be applied, in order. */
  void apply(Now now) {
    while (machine.isSynced()
        && (gate == Gate.FREE ? !application.awaitsQuorum() : application.mayApply())) {
      Optional<Queued> change = next();
      if (change.isPresent()) {
        apply(change.get(), now);
        continue;
      }
      Optional<LeaderDecision> decision = backlog.nextDecision();
      if (decision.isEmpty()) {
        break;
      }
      switch (decision.get()) {
        case LeaderDecision.Pass pass -> pass(pass, now);
        case LeaderDecision.Order(ChangePosition upTo) -> order(upTo, now);
      }
    }
    if (machine.isSynced() && gate == Gate.OPEN && machine.isLeader()) {
      ordering.due(backlog.last()).ifPresent(upTo -> machine.tellOrder(upTo, now));
    }
  }

  private Optional<Queued> next() {
    return switch (gate) {
      case FREE -> backlog.next();
      case OPEN -> application.awaitsOrder() ? backlog.nextOrdered() : backlog.next();
      case UNDECIDED, CLOSED -> Optional.empty();
    };
  }

  private void apply(Queued queued, Now now) {
    Application.Delivery delivery;
    try {
      Message.Normal message =
          delayed.includes(queued, machine.memberCount())
              ? application.atCurrentEnd(queued.message())
              : queued.message();
      delivery = application.deliver(queued.sender(), message, now);
    } catch (InvalidInput refused) { // also of a queued message, whose round just ended
      machine.leave(refused.getMessage() + ", from node " + queued.sender().nodeid());
      return;
    }
    if (queued.sender().equals(self)) {
      delayed.applied(queued.message().count());
      requests.delivered(queued.message().count(), delivery.outcome());
    }
    delivery.leave().ifPresent(machine::leave);
  }

  private void pass(LeaderDecision.Pass pass, Now now) {
    gate = pass.gate();
    if (gate == Gate.OPEN) {
      machine.log(Level.INFO, "changes are accepted");
      application.opened(pass.payload()).forEach(again -> machine.sendAgain(again, now));
    } else {
      machine.log(Level.INFO, "changes are not accepted");
      application.closed();
      requests.abandon();
    }
  }

  private void order(ChangePosition upTo, Now now) {
    if (application.awaitsOrder() && !backlog.order(upTo) && strayedMillis.isEmpty()) {
      machine.log(
          Level.WARN,
          "a message from a departed member is missing on this node: later messages are not applied");
      strayedMillis = Optional.of(now.monotonicMillis());
    }
  }
}
