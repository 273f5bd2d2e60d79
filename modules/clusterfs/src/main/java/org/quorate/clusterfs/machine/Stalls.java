package org.quorate.clusterfs.machine;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.quorate.clusterfs.Group;
import org.quorate.clusterfs.Input;
import org.quorate.clusterfs.Member;
import org.quorate.clusterfs.Now;
import org.quorate.clusterfs.Votes;
import org.quorate.clusterfs.epoch.Epochs;
import org.quorate.clusterfs.epoch.Safeguard;
import org.quorate.clusterfs.sync.GroupMachine;
import org.quorate.clusterfs.wire.Heartbeat;

/**
 * Keeps one stalled member from blocking the others: excludes another member that is silent, and
 * withdraws this one if the others depend on its disk (docs/internals/design/0006).
 */
final class Stalls {
  /** A change can wait for two transactions and an epoch for three, within a lease of 19 s. */
  static final long TRANSACTION_MAX_MILLIS = 3_000;

  private final Member self;
  private final Epochs epochs;
  private final GroupMachine dcdb;
  private final GroupMachine kvstore;
  private final Supplier<Optional<Votes>> votes;
  private final StalledMembers stalled;
  private final OwnHeartbeats own;

  private final TransactionTimes disk = new TransactionTimes();
  private final Withdrawal withdrawal = new Withdrawal();
  private final HungDisks hung = new HungDisks();

  Stalls(
      Member self,
      Epochs epochs,
      GroupMachine dcdb,
      GroupMachine kvstore,
      Supplier<Optional<Votes>> votes,
      OwnHeartbeats own) {
    this.self = self;
    this.epochs = epochs;
    this.dcdb = dcdb;
    this.kvstore = kvstore;
    this.votes = votes;
    this.stalled = new StalledMembers(self);
    this.own = own;
  }

  boolean isWithdrawn(Now now) {
    return withdrawal.lasts(now);
  }

  /** To be called before anything else in each step, since the process may have been paused. */
  void stepBegins(Now now) {
    if (epochs.isUnbroken()) {
      withdrawal.tookPart();
    }
    boolean lapsed = own.lapsed(now) && epochs.rules().has(Safeguard.SILENCE_DISCONTINUES);
    if (lapsed) {
      epochs.discontinue();
    }
    // Only a new round lets it continue again. The device may become known after the lapse.
    if ((lapsed || epochs.isDiscontinuedInEpoch())
        && epochs.device().hasDevice()
        && epochs.awaitsAcks()
        && dcdb.size() > 1) {
      dcdb.withdraw("its daemon stalled, and the other nodes may have continued without it");
    }
  }

  void groupChanged(Input.GroupChange change, Now now) {
    stalled.roundBegins(change.members(), change.joined());
    if (change.group() == Group.DCDB && dcdb.size() > 0) {
      epochs.absentees().groupChanged(change.members(), change.departed());
    }
    exclude(now);
  }

  void ackMembers(List<Member> members) {
    stalled.ackMembers(members);
    hung.ackMembers(members);
  }

  Set<Integer> hungDisks() {
    return hung.nodeids();
  }

  void spoke(Member sender) {
    stalled.spoke(sender);
  }

  Heartbeat nextHeartbeat(Now now) {
    return new Heartbeat(disk.recentMillis(now));
  }

  void heartbeat(Member sender, Heartbeat said, Now now) {
    hung.heartbeat(sender, said);
    if (!sender.equals(self)) {
      stalled.heartbeat(sender);
      withdrawIfDiskHangs(said, now); // only now: a member that has just failed cannot take over
    } else if (own.cameBack()) {
      epochs.heartbeatCameBack();
      stalled.heartbeat(sender);
      exclude(now);
    }
  }

  /** Proposes the exclusions that are due. */
  void exclude(Now now) {
    if (!stalled.isAnySilent()) {
      return;
    }
    stalled.lapsed().forEach(epochs.absentees()::cannotContinue);
    Optional<Votes> counted = votes.get();
    if (counted.isEmpty()) {
      return;
    }
    for (GroupMachine group : List.of(dcdb, kvstore)) {
      // pmxcfs is never excluded: it would go on acknowledging changes by itself.
      Predicate<Member> overdue =
          member -> group.awaitsStateOf(member) && epochs.record().lists(member.nodeid());
      stalled
          .among(group.members(), overdue, counted.get())
          .forEach(member -> group.exclude(member, now));
    }
  }

  void storing(Now now) {
    disk.begin(now);
  }

  void stored(Now now) {
    disk.end(now);
    withdrawal.stored();
  }

  /** If the other's disk is about as slow, leaving would gain nothing, and both would leave. */
  private void withdrawIfDiskHangs(Heartbeat other, Now now) {
    long tookMillis = disk.currentMillis(now);
    if (tookMillis >= TRANSACTION_MAX_MILLIS
        && tookMillis / 2 >= other.diskMillis()
        && epochs.othersWaitNeedlessly()) {
      withdrawal.begin(now);
      dcdb.withdraw(
          "its disk has not stored a change within "
              + tookMillis / 1000
              + " s. The other nodes continue without it until the disk responds");
    }
  }
}
