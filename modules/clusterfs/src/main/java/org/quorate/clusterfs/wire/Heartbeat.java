package org.quorate.clusterfs.wire;

import java.util.Optional;

/**
 * A member's sign of life in the acknowledgement group. Quorate 0.3.0 sends none, and ignores it as
 * an acknowledgement of an unknown format.
 *
 * @param diskMillis the longest that a recent transaction has taken there
 * @param working whether the sender accepts and stores changes; the preview of 0.4.0 omits that
 */
public record Heartbeat(long diskMillis, Optional<Boolean> working) {
  private static final int FORMAT = 2;
  private static final int BYTES_MIN = 4 + 8;
  private static final int BYTES = BYTES_MIN + 4;

  public byte[] encode() {
    WireWriter out =
        new WireWriter(working.isPresent() ? BYTES : BYTES_MIN).u32(FORMAT).u64(diskMillis);
    working.ifPresent(works -> out.u32(works ? 1 : 0));
    return out.done();
  }

  /** Empty for any other message; a later release may append fields. */
  public static Optional<Heartbeat> parse(byte[] message) {
    if (message.length < BYTES_MIN) {
      return Optional.empty();
    }
    WireReader in = new WireReader(message, "a heartbeat");
    if (in.bits32() != FORMAT) {
      return Optional.empty();
    }
    long diskMillis = in.u64();
    return Optional.of(
        new Heartbeat(
            diskMillis, message.length < BYTES ? Optional.empty() : Optional.of(in.bits32() == 1)));
  }

  public static boolean matches(byte[] message) {
    return parse(message).isPresent();
  }
}
