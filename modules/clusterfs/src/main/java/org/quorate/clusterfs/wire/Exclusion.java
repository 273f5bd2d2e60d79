package org.quorate.clusterfs.wire;

import java.util.Collection;
import java.util.Optional;
import org.quorate.clusterfs.Member;

/**
 * Removes a stalled member from a group, as if it had left at this place in the order. The message
 * has the group's own protocol version on purpose: Quorate 0.3.0 takes it for malformed, so it also
 * leaves the group when it continues.
 *
 * @param membership a hash of CPG's members when it was sent; it is void among others
 */
public record Exclusion(long protocolVersion, long time, Member member, int membership) {
  private static final int TYPE = 0x5110;
  private static final int BYTES = Header.BYTES + 4 + 4 + 4;

  /** The hash of these members, in any order. */
  public static int membershipOf(Collection<Member> members) {
    return members.stream()
        .sorted()
        .mapToInt(member -> 65_599 * member.nodeid() + member.pid())
        .reduce(1, (hash, next) -> 31 * hash + next);
  }

  public byte[] encode() {
    WireWriter out = new WireWriter(BYTES);
    new Header(TYPE, 0, protocolVersion, time).write(out);
    return out.u32(member.nodeid()).u32(member.pid()).u32(membership).done();
  }

  /** Empty for any other message. */
  public static Optional<Exclusion> parse(byte[] bytes) {
    if (bytes.length != BYTES) {
      return Optional.empty();
    }
    WireReader in = new WireReader(bytes, "an exclusion");
    Header header = Header.parse(in);
    Member member = new Member(in.bits32(), in.bits32());
    return header.type() == TYPE
        ? Optional.of(new Exclusion(header.protocolVersion(), header.time(), member, in.bits32()))
        : Optional.empty();
  }
}
