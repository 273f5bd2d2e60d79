package org.quorate.clusterfs.epoch;

import java.util.HashMap;
import java.util.Map;
import org.quorate.clusterfs.Member;

/**
 * Decides whether this node's next transaction may wait: only while it would hold nothing but
 * changes under a {@link Waiver}, and at most until the next tick.
 */
final class Deferral {
  private enum Unstored {
    NOTHING,
    WAIVED,
    URGENT
  }

  private final Member self;

  /** The position up to which each writer does not wait for this node; emptied by a new round. */
  private final Map<Member, Long> waivedUpTo = new HashMap<>();

  /** What has happened since the last transaction began. */
  private Unstored unstored = Unstored.NOTHING;

  Deferral(Member self) {
    this.self = self;
  }

  void roundBegins() {
    waivedUpTo.clear();
  }

  void received(Member writer, Waiver waiver) {
    if (waiver.nodeids().contains(self.nodeid())) {
      waivedUpTo.put(writer, waiver.upTo());
    } else if (waivedUpTo.remove(writer) != null) {
      end();
    }
  }

  void applying(Member writer, long position) {
    boolean waived = position <= waivedUpTo.getOrDefault(writer, 0L);
    unstored = waived && unstored != Unstored.URGENT ? Unstored.WAIVED : Unstored.URGENT;
  }

  /** The next transaction must not wait. */
  void end() {
    unstored = Unstored.URGENT;
  }

  void transactionBegins() {
    unstored = Unstored.NOTHING;
  }

  boolean lasts() {
    return unstored == Unstored.WAIVED;
  }
}
