package org.quorate.clusterfs.wire;

import java.util.Optional;

/**
 * The payload of TURN and TURN_OVER: a member requests to append to a file next, or has done so.
 *
 * @param number the member's own counter, which distinguishes its turns
 */
public record Turn(long number, String path) {
  public byte[] encode() {
    byte[] name = WireWriter.cString(path);
    return new WireWriter(Long.BYTES + name.length).u64(number).bytes(name).done();
  }

  /** Empty if the payload is malformed. */
  public static Optional<Turn> parse(byte[] payload) {
    return WireReader.tolerant(
        payload, "a turn", in -> new Turn(in.u64(), in.text(in.remaining())));
  }
}
