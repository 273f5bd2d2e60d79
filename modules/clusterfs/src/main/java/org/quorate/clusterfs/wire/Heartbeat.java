package org.quorate.clusterfs.wire;

import java.util.Optional;

/**
 * A member's sign of life in the acknowledgement group. Quorate 0.3.0 sends none, and ignores it as
 * an acknowledgement of an unknown format.
 *
 * @param diskMillis the longest that a recent transaction has taken there
 */
public record Heartbeat(long diskMillis) {
  private static final int FORMAT = 2;
  private static final int BYTES = 4 + 8;

  public byte[] encode() {
    return new WireWriter(BYTES).u32(FORMAT).u64(diskMillis).done();
  }

  /** Empty for any other message; a later release may append fields. */
  public static Optional<Heartbeat> parse(byte[] message) {
    if (message.length < BYTES) {
      return Optional.empty();
    }
    WireReader in = new WireReader(message, "a heartbeat");
    return in.bits32() == FORMAT ? Optional.of(new Heartbeat(in.u64())) : Optional.empty();
  }

  public static boolean matches(byte[] message) {
    return parse(message).isPresent();
  }
}
