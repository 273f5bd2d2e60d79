package org.quorate.clusterfs.wire;

/**
 * The rules that a member knows, as the payload of its {@link EpochMessage.Kind#BATCHES}. All
 * members of a round follow the earliest revision among them.
 */
public enum Revision {
  /** Also that of a member that sends no such message. */
  OF_0_3_0,
  /** Ranks weak epochs by what they hold, and applies batches that depend on a lock. */
  OF_0_4_0;

  public static final Revision CURRENT = OF_0_4_0;

  public byte[] encode() {
    return this == OF_0_3_0 ? Message.NOTHING : new byte[] {1};
  }

  /** A later release also knows the rules of this one. */
  public static Revision parse(byte[] payload) {
    return payload.length == 0 ? OF_0_3_0 : OF_0_4_0;
  }
}
