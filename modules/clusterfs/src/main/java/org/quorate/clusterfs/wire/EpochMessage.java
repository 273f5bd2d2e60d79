package org.quorate.clusterfs.wire;

import java.util.Optional;
import org.quorate.model.InvalidInput;

/**
 * A message between Quorate's members in the dcdb group, in one order with the messages pmxcfs
 * knows. They have protocol version 0, which pmxcfs ignores as older than its own (section 2).
 *
 * @param round the sync round it belongs to
 * @param payload of all but {@link Kind#CLOSED}; what it means is known to the epochs
 */
public record EpochMessage(Kind kind, long time, RoundId round, byte[] payload) {
  public static final long PROTOCOL_VERSION = 0;

  /** Numbers far from those of pmxcfs's protocol. */
  public enum Kind {
    /** Sent just before a member's STATE: its tree's epoch history. */
    STATE(0x5101),
    /** From here on changes are applied. */
    OPEN(0x5102),
    /** From here on changes are not applied. */
    CLOSED(0x5103),
    /** Confirms the leader's order up to a change. */
    ORDER(0x5104),
    /** A member wants to append to a file; {@link Turn}. */
    TURN(0x5105),
    /** A member has sent its append, or withdraws its request. */
    TURN_OVER(0x5106),
    /** Sent before a member's STATE: its appends of earlier rounds; {@link AppendCounts}. */
    APPENDS(0x5107),
    /** Sent before a member's STATE: it applies {@link #BATCH}; {@link Revision}. */
    BATCHES(0x5108),
    /** Several changes as one: a NORMAL message that is void outside this round. */
    BATCH(0x5109),
    /** Names the members whose acknowledgements of the sender's changes may wait. */
    WAIVER(0x510a);

    private final int type;

    Kind(int type) {
      this.type = type;
    }
  }

  public byte[] encode() {
    WireWriter out = new WireWriter(Header.BYTES + RoundId.BYTES + payload.length);
    new Header(kind.type, 0, PROTOCOL_VERSION, time).write(out);
    round.write(out);
    return out.bytes(payload).done();
  }

  /**
   * Parses a message; empty if it belongs to pmxcfs's protocol or is to be ignored.
   *
   * @throws InvalidInput if it is truncated
   */
  public static Optional<EpochMessage> parse(byte[] bytes) {
    WireReader in = new WireReader(bytes, "an epoch message");
    Header header = Header.parse(in);
    for (Kind kind : Kind.values()) {
      if (header.protocolVersion() == PROTOCOL_VERSION && kind.type == header.type()) {
        return Optional.of(new EpochMessage(kind, header.time(), RoundId.parse(in), in.rest()));
      }
    }
    return Optional.empty();
  }
}
