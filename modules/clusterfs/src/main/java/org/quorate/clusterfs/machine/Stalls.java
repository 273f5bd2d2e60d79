package org.quorate.clusterfs.machine;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.quorate.clusterfs.Command;
import org.quorate.clusterfs.Command.Level;
import org.quorate.clusterfs.Durability;
import org.quorate.clusterfs.Group;
import org.quorate.clusterfs.Input;
import org.quorate.clusterfs.Member;
import org.quorate.clusterfs.Now;
import org.quorate.clusterfs.Votes;
import org.quorate.clusterfs.epoch.Epochs;
import org.quorate.clusterfs.epoch.Safeguard;
import org.quorate.clusterfs.sync.GroupMachine;
import org.quorate.clusterfs.sync.Mode;
import org.quorate.clusterfs.wire.Heartbeat;

/**
 * Keeps one stalled member from blocking the others: excludes another member that is silent, and
 * withdraws this one if the others depend on its disk, or if it keeps stalling
 * (docs/internals/design/0006).
 */
final class Stalls {
  /** A change can wait for two transactions and an epoch for three, within a lease of 19 s. */
  static final long TRANSACTION_MAX_MILLIS = 3_000;

  /** The shortest time between two steps for which the others may exclude this process. */
  private static final long STALL_MILLIS = 3_000;

  /** After a stall of this length, the others have continued with the quorum device's vote. */
  private static final long EXCLUDED_MILLIS = 11_000;

  /**
   * After a shorter one they are still waiting. They get until the next tick to open an epoch and
   * renew their leases, since a second stall may follow the join.
   */
  private static final long HEAD_START_MILLIS = 500;

  private final Member self;
  private final Epochs epochs;
  private final GroupMachine dcdb;
  private final GroupMachine kvstore;
  private final Supplier<Optional<Votes>> votes;
  private final StalledMembers stalled;
  private final OwnHeartbeats own;
  private final Consumer<Command> out;

  private final TransactionTimes disk = new TransactionTimes();
  private final Withdrawal withdrawal = new Withdrawal();
  private final HungDisks hung = new HungDisks();
  private final WorkingMembers others = new WorkingMembers();
  private final OwnPauses pauses = new OwnPauses();

  /** The last votes that were known; unlike {@link #votes}, they outlast a change of the ring. */
  private Optional<Votes> lastVotes = Optional.empty();

  /** {@link GroupMachine#timesExcluded} after the last step. */
  private int timesExcluded;

  Stalls(
      Member self,
      Epochs epochs,
      GroupMachine dcdb,
      GroupMachine kvstore,
      Supplier<Optional<Votes>> votes,
      OwnHeartbeats own,
      Consumer<Command> out) {
    this.self = self;
    this.epochs = epochs;
    this.dcdb = dcdb;
    this.kvstore = kvstore;
    this.votes = votes;
    this.stalled = new StalledMembers(self);
    this.own = own;
    this.out = out;
  }

  /** Whether this node must not join the group now. A slow disk holds up no status value. */
  boolean staysOutOf(Group group, Now now) {
    return group == Group.DCDB ? withdrawal.lasts(now) : backsOff(now);
  }

  private boolean backsOff(Now now) {
    return withdrawal.isForStalls(now) && withdrawal.stalls() > 1;
  }

  /** Why this node stays out; empty if it does not, or only for a moment. */
  Optional<Durability> absence(Now now) {
    if (withdrawal.isForDisk(now)) {
      return Optional.of(Durability.DISK_HANGS);
    }
    return backsOff(now) ? Optional.of(Durability.KEEPS_STALLING) : Optional.empty();
  }

  /** To be called before anything else in each step, since the process may have been paused. */
  void stepBegins(Now now) {
    if (epochs.isUnbroken()) {
      withdrawal.tookPart();
    }
    if (epochs.open()) {
      others.inEpoch();
    }
    pauses.stepBegins(now);
    boolean starved = pauses.isStarved() && epochs.awaitsAcks();
    if (starved) {
      withdrawal.stalledBefore(now);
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
      backOff(now, pauses.gapMillis() < EXCLUDED_MILLIS ? HEAD_START_MILLIS : 0);
    } else if (!lapsed && !starved && pauses.gapMillis() < STALL_MILLIS) {
      withdrawal.ran(now, epochs.open());
    } else if (withdrawal.stalls() > 0) {
      backOff(now, 0);
    }
  }

  /** To be called after the input of each step was handled. */
  void stepEnds(Now now) {
    if (votes.get().isPresent()) {
      lastVotes = votes.get();
    }
    if (dcdb.timesExcluded() != timesExcluded) {
      timesExcluded = dcdb.timesExcluded();
      backOff(now, 0);
    }
    if (withdrawal.isVoluntary(now) && epochs.rules().backsOff() && isNeeded()) {
      withdrawal.cutShort();
      if (dcdb.mode() == Mode.LEAVE) {
        log(Level.INFO, "rejoining at once: the other nodes may need this node for quorum");
      }
      dcdb.rejoin(now);
      kvstore.rejoin(now);
    }
  }

  private void backOff(Now now, long leastMillis) {
    if (epochs.rules().backsOff()
        && withdrawal.stalled(now, leastMillis)
        && backsOff(now)
        && !isNeeded()) {
      log(
          Level.WARN,
          "quorate-clusterfs has stalled "
              + withdrawal.stalls()
              + " times in a row. This node rejoins after "
              + withdrawal.backOffMillis() / 1000
              + " s without a stall, or as soon as the other nodes need it. Check its CPU load,"
              + " memory and disk");
      List.of(dcdb, kvstore).forEach(group -> group.withdraw("its daemon stalls repeatedly"));
    }
  }

  private boolean isNeeded() {
    return lastVotes.filter(known -> others.suffice(known, stalled::isSilent)).isEmpty();
  }

  private void log(Level level, String text) {
    out.accept(new Command.LogLine(level, text));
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
    others.ackMembers(members);
  }

  Set<Integer> hungDisks() {
    return hung.nodeids();
  }

  void spoke(Member sender) {
    stalled.spoke(sender);
  }

  Heartbeat nextHeartbeat(Now now) {
    boolean working =
        dcdb.canSend()
            && !dcdb.closed()
            && epochs.isQuorate()
            && disk.currentMillis(now) < TRANSACTION_MAX_MILLIS;
    return new Heartbeat(
        disk.recentMillis(now), Optional.of(working).filter(_ -> epochs.rules().backsOff()));
  }

  void heartbeat(Member sender, Heartbeat said, Now now) {
    hung.heartbeat(sender, said);
    if (!sender.equals(self)) {
      stalled.heartbeat(sender);
      others.heartbeat(sender, said);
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
      withdrawal.diskHangs(now);
      dcdb.withdraw(
          "its disk has not stored a change within "
              + tookMillis / 1000
              + " s. The other nodes continue without it until the disk responds");
    }
  }
}
