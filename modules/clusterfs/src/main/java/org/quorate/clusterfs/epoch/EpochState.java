package org.quorate.clusterfs.epoch;

import java.util.Optional;
import org.quorate.clusterfs.wire.WireReader;
import org.quorate.clusterfs.wire.WireWriter;

/**
 * A member's epoch history, which it sends just before its STATE.
 *
 * @param unbroken this process has had quorum continuously since its last epoch
 */
record EpochState(EpochRecord record, boolean unbroken) {
  /** Whether this member cannot have missed anything since this era. */
  boolean continues(Era era) {
    return unbroken && !record.eras().isEmpty() && record.eras().getLast().isSame(era);
  }

  private static EpochState read(WireReader in) {
    boolean unbroken = in.u8() != 0;
    return new EpochState(EpochRecord.read(in), unbroken);
  }

  byte[] encode() {
    byte[] past = record.encode();
    return new WireWriter(1 + past.length).u8(unbroken ? 1 : 0).bytes(past).done();
  }

  /** Empty for the format of a later release; the member is then treated as one without epochs. */
  static Optional<EpochState> parse(byte[] payload) {
    return WireReader.tolerant(payload, "an epoch state", EpochState::read);
  }
}
