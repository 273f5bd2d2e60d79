package org.quorate.clusterfs.epoch;

import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import org.quorate.clusterfs.wire.WireReader;
import org.quorate.clusterfs.wire.WireWriter;

/**
 * The payload of WAIVER: its sender does not wait for these nodes' disks. It replaces the sender's
 * previous waiver, and ends with the round.
 *
 * @param upTo the last position in the epoch to which it applies
 */
record Waiver(long upTo, Set<Integer> nodeids) {
  static final Waiver NONE = new Waiver(0, Set.of());

  byte[] encode() {
    WireWriter out = new WireWriter(Long.BYTES + Integer.BYTES * nodeids.size()).u64(upTo);
    new TreeSet<>(nodeids).forEach(out::u32);
    return out.done();
  }

  /** A malformed payload waives nothing. */
  static Waiver parse(byte[] payload) {
    return WireReader.tolerant(payload, "a waiver", Waiver::read).orElse(NONE);
  }

  private static Waiver read(WireReader in) {
    long upTo = in.u64();
    Set<Integer> nodeids = new HashSet<>();
    while (in.remaining() > 0) {
      nodeids.add(in.bits32());
    }
    return new Waiver(upTo, nodeids);
  }
}
