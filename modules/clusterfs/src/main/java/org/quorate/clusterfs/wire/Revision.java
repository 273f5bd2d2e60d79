package org.quorate.clusterfs.wire;

/**
 * The rules that a member knows, as the payload of its {@link EpochMessage.Kind#BATCHES}. All
 * members of a round follow the earliest revision among them.
 */
public enum Revision {
  /** Also that of a member that sends no such message. */
  OF_0_3_0,
  /**
   * Ranks weak epochs by what they hold, applies batches that depend on a lock, and does not
   * continue an epoch after it has left the group or was silent in it.
   */
  OF_0_4_0;

  public static final Revision CURRENT = OF_0_4_0;

  /** The announcement of {@link #CURRENT}. */
  public static byte[] announcement() {
    return new byte[] {1};
  }

  /** A later release also knows the rules of this one. */
  public static Revision parse(byte[] payload) {
    return payload.length == 0 ? OF_0_3_0 : OF_0_4_0;
  }
}
