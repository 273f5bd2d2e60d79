package org.quorate.clusterfs.wire;

/**
 * The 16 bytes that name a sync round; only compared for equality.
 *
 * @param counter of the process that started the round, +1 on every membership change it sees
 * @param time seconds, when it saw the change
 */
public record RoundId(int counter, int time, int nodeid, int pid) {
  public static final int BYTES = 16;

  /** A placeholder for no round. */
  public static final RoundId NONE = new RoundId(0, 0, 0, 0);

  // Several calls per message: the generated methods are slow until C2 has compiled them.
  @Override
  public boolean equals(Object other) {
    return other instanceof RoundId id
        && counter == id.counter
        && time == id.time
        && nodeid == id.nodeid
        && pid == id.pid;
  }

  @Override
  public int hashCode() {
    return 31 * (31 * (31 * counter + time) + nodeid) + pid;
  }

  public static RoundId parse(WireReader in) {
    return new RoundId(in.bits32(), in.bits32(), in.bits32(), in.bits32());
  }

  public void write(WireWriter out) {
    out.u32(counter).u32(time).u32(nodeid).u32(pid);
  }
}
