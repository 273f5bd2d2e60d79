package org.quorate.clusterfs.machine;

import java.util.List;
import java.util.function.Consumer;
import org.quorate.clusterfs.Command;
import org.quorate.clusterfs.Group;
import org.quorate.clusterfs.Member;
import org.quorate.clusterfs.Now;
import org.quorate.clusterfs.epoch.Epochs;
import org.quorate.clusterfs.sync.Mode;
import org.quorate.clusterfs.sync.Participant;
import org.quorate.clusterfs.wire.Heartbeat;

/**
 * This process's membership in the acknowledgement group, which has no rounds: it joins, rejoins,
 * and sends a heartbeat every second.
 */
final class AckGroup implements Participant {
  private static final long REJOIN_MILLIS = 1_000;

  private final Member self;
  private final Epochs epochs;
  private final Stalls stalls;
  private final OwnHeartbeats own;
  private final Consumer<Command> out;

  /** This process has joined, or is joining; a lost connection clears it. */
  private boolean attached;

  /** False after an acknowledgement could not be sent, until {@link #tick} resends the last one. */
  private boolean toldAll = true;

  /** When this process last joined, on the monotonic clock; never reset. */
  private long lastAttemptMillis = Long.MIN_VALUE;

  /** Whether CPG has reported this process as a member. */
  private boolean member;

  AckGroup(Member self, Epochs epochs, Stalls stalls, OwnHeartbeats own, Consumer<Command> out) {
    this.self = self;
    this.stalls = stalls;
    this.own = own;
    this.epochs = epochs;
    this.out = out;
  }

  /** A member that joined may have missed this node's acknowledgement. */
  @Override
  public void change(List<Member> members, List<Member> joined, Now now) {
    member = members.contains(self);
    stalls.ackMembers(members);
    epochs.sayAgain();
    if (joined.contains(self)) {
      beat(now);
    }
  }

  @Override
  public Mode mode() {
    return attached ? Mode.SYNCED : Mode.START;
  }

  @Override
  public void deliver(Member sender, byte[] message, Now now) {
    Heartbeat.parse(message)
        .ifPresentOrElse(
            said -> stalls.heartbeat(sender, said, now),
            () -> epochs.acknowledged(sender, message, now));
  }

  @Override
  public void lost() {
    attached = false;
    member = false;
    own.connectionLost();
    stalls.ackMembers(List.of());
  }

  @Override
  public void multicastFailed(byte[] message) {
    if (Heartbeat.matches(message)) {
      own.ended();
    } else {
      toldAll = false;
    }
  }

  @Override
  public void tick(Now now) {
    boolean patient =
        lastAttemptMillis != Long.MIN_VALUE
            && now.monotonicMillis() - lastAttemptMillis < REJOIN_MILLIS;
    if (!patient) {
      attach(now);
    }
    if (!toldAll) {
      toldAll = true;
      epochs.sayAgain();
    }
    beat(now);
  }

  /** Joins at once, unless this process has joined or is joining. */
  void attach(Now now) {
    if (!attached) {
      attached = true;
      lastAttemptMillis = now.monotonicMillis();
      out.accept(new Command.Join(Group.ACK));
    }
  }

  private void beat(Now now) {
    if (member && epochs.rules().speaks() && own.send(now)) {
      out.accept(new Command.Multicast(Group.ACK, stalls.nextHeartbeat(now).encode()));
    }
  }
}
