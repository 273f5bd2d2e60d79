package org.quorate.clusterfs.wire;

import java.util.Arrays;

/**
 * A member's sign of life in the acknowledgement group. Quorate 0.3.0 sends none, and ignores it as
 * an acknowledgement of an unknown format.
 */
public final class Heartbeat {
  private static final byte[] MESSAGE = new WireWriter(4).u32(2).done();

  private Heartbeat() {}

  public static byte[] encode() {
    return MESSAGE.clone();
  }

  public static boolean matches(byte[] message) {
    return Arrays.equals(MESSAGE, message);
  }
}
