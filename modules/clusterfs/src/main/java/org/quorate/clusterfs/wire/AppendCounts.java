package org.quorate.clusterfs.wire;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The payload of APPENDS: the message counts of a member's appends that may still be in flight, one
 * u64 each.
 */
public record AppendCounts(List<Long> counts) {
  public byte[] encode() {
    WireWriter out = new WireWriter(Long.BYTES * counts.size());
    counts.forEach(out::u64);
    return out.done();
  }

  /** Empty when the payload is malformed. */
  public static Optional<AppendCounts> parse(byte[] payload) {
    return WireReader.tolerant(payload, "a list of appends", AppendCounts::read);
  }

  private static AppendCounts read(WireReader in) {
    List<Long> counts = new ArrayList<>();
    while (in.remaining() > 0) {
      counts.add(in.u64());
    }
    return new AppendCounts(List.copyOf(counts));
  }
}
