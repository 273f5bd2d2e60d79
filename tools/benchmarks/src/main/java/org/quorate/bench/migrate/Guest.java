package org.quorate.bench.migrate;

import org.quorate.lab.heartbeat.GuestImages;
import org.quorate.lab.plan.LabPlan;
import org.quorate.lab.plan.Network;

/**
 * A guest to migrate, which sends a datagram every 10 ms and dirties its memory.
 *
 * @param mebibytes of memory
 * @param writes megabytes that it writes to its memory each second
 */
record Guest(int mebibytes, int writes) {
  private static final int HOST_ADDRESS = 201;

  /** The same kernel and programs for every tool that runs it. */
  String kernelLine() {
    return "%s console=ttyS0 quiet panic=1 hb.name=bench hb.ip=%s/24 hb.udp=%s:%d hb.memory=%d"
        .formatted(
            GuestImages.FAST_BOOT,
            Network.MANAGEMENT.address(HOST_ADDRESS),
            LabPlan.SWITCH_ADDRESS,
            Silence.PORT,
            writes);
  }

  @Override
  public String toString() {
    return mebibytes + " MiB, " + (writes == 0 ? "idle" : "writes " + writes + " MB/s");
  }
}
