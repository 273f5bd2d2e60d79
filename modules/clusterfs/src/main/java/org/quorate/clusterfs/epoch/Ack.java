package org.quorate.clusterfs.epoch;

import java.util.Optional;
import org.quorate.clusterfs.wire.RoundId;
import org.quorate.clusterfs.wire.WireReader;
import org.quorate.clusterfs.wire.WireWriter;
import org.quorate.model.InvalidInput;

/**
 * A cumulative acknowledgement of the round's changes that a member has on disk.
 *
 * @param round the sync round that it refers to
 * @param promised the epoch number promised in this round
 * @param position how many of the epoch's changes it holds; {@link #NOTHING} until it holds the
 *     epoch's initial tree
 */
record Ack(RoundId round, long promised, long position) {
  static final long NOTHING = -1;

  private static final int FORMAT = 1;
  private static final int BYTES = 4 + RoundId.BYTES + 8 + 8;

  byte[] encode() {
    WireWriter out = new WireWriter(BYTES).u32(FORMAT);
    round.write(out);
    return out.u64(promised).u64(position).done();
  }

  /** Empty if the message is truncated or has an unknown format; it then acknowledges nothing. */
  static Optional<Ack> parse(byte[] message) {
    return WireReader.tolerant(message, "an acknowledgement", Ack::read);
  }

  private static Ack read(WireReader in) {
    if (in.u32() != FORMAT) {
      throw new InvalidInput("an acknowledgement has an unknown format");
    }
    return new Ack(RoundId.parse(in), in.u64(), in.u64());
  }
}
