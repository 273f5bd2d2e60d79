package org.quorate.clusterfs.sync;

import java.nio.ByteBuffer;
import java.util.Optional;
import org.quorate.clusterfs.Digest;
import org.quorate.clusterfs.Sha256;
import org.quorate.clusterfs.sync.MessageQueue.Queued;
import org.quorate.clusterfs.wire.WireReader;
import org.quorate.clusterfs.wire.WireWriter;

/**
 * The position of a change in a round, with a hash over all changes up to it: two nodes with the
 * same place were delivered the same changes.
 *
 * @param chain the SHA-256 of the place before and the change's sender and number
 */
record ChangePosition(long position, Digest chain) {
  static final ChangePosition START = new ChangePosition(0, new Digest(new byte[Digest.BYTES]));

  private static final int BYTES = 8 + Digest.BYTES;

  /** The place of the next change. */
  ChangePosition then(Queued change) {
    ByteBuffer link =
        ByteBuffer.allocate(Digest.BYTES + 4 + 4 + 8)
            .put(chain.toBytes())
            .putInt(change.sender().nodeid())
            .putInt(change.sender().pid())
            .putLong(change.message().count());
    return new ChangePosition(position + 1, new Digest(Sha256.begin().digest(link.array())));
  }

  byte[] encode() {
    return new WireWriter(BYTES).u64(position).bytes(chain.toBytes()).done();
  }

  static Optional<ChangePosition> parse(byte[] payload) {
    return WireReader.tolerant(
        payload, "a place", in -> new ChangePosition(in.u64(), new Digest(in.bytes(Digest.BYTES))));
  }
}
