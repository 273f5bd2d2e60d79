package org.quorate.clusterfs.sync;

import java.util.List;
import org.quorate.clusterfs.Member;
import org.quorate.clusterfs.Now;

/** This process's membership in one group; receives the group's CPG events. */
public interface Participant {
  /** A membership change. */
  void change(List<Member> members, List<Member> joined, Now now);

  /** An ordered message. */
  void deliver(Member sender, byte[] message, Now now);

  /** The connection to the group is gone. */
  void lost();

  /** A message was definitely not sent. */
  void multicastFailed(byte[] message);

  /** A timer tick; joins or rejoins the group. */
  void tick(Now now);

  /** This process's state in the group. */
  Mode mode();
}
