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

/**
 * This process's membership in the acknowledgement group, which has no rounds: it only joins and
 * rejoins.
 */
final class AckGroup implements Participant {
  private static final long REJOIN_MILLIS = 1_000;

  private final Epochs epochs;
  private final Consumer<Command> out;

  /** This process has joined, or is joining; a lost connection clears it. */
  private boolean attached;

  /** False after an acknowledgement could not be sent, until {@link #tick} resends the last one. */
  private boolean toldAll = true;

  /** When this process last joined, on the monotonic clock; never reset. */
  private long lastAttemptMillis = Long.MIN_VALUE;

  AckGroup(Epochs epochs, Consumer<Command> out) {
    this.epochs = epochs;
    this.out = out;
  }

  /** A member that joined may have missed this node's acknowledgement. */
  @Override
  public void change(List<Member> members, List<Member> joined, Now now) {
    epochs.sayAgain();
  }

  @Override
  public Mode mode() {
    return attached ? Mode.SYNCED : Mode.START;
  }

  @Override
  public void deliver(Member sender, byte[] message, Now now) {
    epochs.acknowledged(sender, message, now);
  }

  @Override
  public void lost() {
    attached = false;
  }

  @Override
  public void multicastFailed(byte[] message) {
    toldAll = false;
  }

  @Override
  public void tick(Now now) {
    boolean patient =
        lastAttemptMillis != Long.MIN_VALUE
            && now.monotonicMillis() - lastAttemptMillis < REJOIN_MILLIS;
    if (!attached && !patient) {
      attached = true;
      lastAttemptMillis = now.monotonicMillis();
      out.accept(new Command.Join(Group.ACK));
    }
    if (!toldAll) {
      toldAll = true;
      epochs.sayAgain();
    }
  }
}
