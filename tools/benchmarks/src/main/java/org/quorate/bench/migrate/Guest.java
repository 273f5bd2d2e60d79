package org.quorate.bench.migrate;

import org.quorate.lab.heartbeat.GuestImages;
import org.quorate.lab.plan.LabPlan;
import org.quorate.lab.plan.Network;

/**
 * A guest to migrate, which sends a datagram every 10 ms and dirties its memory.
 *
 * @param mebibytes of memory
 * @param writes megabytes that it writes to its memory each second
 * @param used mebibytes that it fills when it has booted
 */
record Guest(int mebibytes, int writes, int used) {
  private static final int HOST_ADDRESS = 201;

  /** A guest whose memory is mostly zeros. */
  Guest(int mebibytes, int writes) {
    this(mebibytes, writes, 0);
  }

  /** The same kernel and programs for every tool that runs it. */
  String kernelLine() {
    return "%s console=ttyS0 quiet panic=1 hb.name=bench hb.ip=%s/24 hb.udp=%s:%d hb.memory=%d hb.used=%d"
        .formatted(
            GuestImages.FAST_BOOT,
            Network.MANAGEMENT.address(HOST_ADDRESS),
            LabPlan.SWITCH_ADDRESS,
            Silence.PORT,
            writes,
            used);
  }

  @Override
  public String toString() {
    return mebibytes
        + " MiB, "
        + (used == 0 ? "" : used + " MiB used, ")
        + (writes == 0 ? "idle" : "writes " + writes + " MB/s");
  }
}
