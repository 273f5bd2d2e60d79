package org.quorate.bench.ceph;

import java.util.OptionalLong;

/**
 * One node failure. Times are milliseconds since the fault; empty = it did not happen.
 *
 * @param title what failed
 * @param membership Corosync had dropped the node
 * @param proof the node was proven off
 * @param quorum the remaining monitors had elected a leader
 * @param osdDown Ceph had marked the node's OSD down
 * @param peered a client on another node had written to all placement groups
 * @param started the new QEMU was started
 * @param firstWrite the guest's disk was written to, which needs its lock
 * @param boot how much of {@code firstWrite} the guest needs on a healthy cluster too
 */
record Outage(
    String title,
    OptionalLong membership,
    OptionalLong proof,
    OptionalLong quorum,
    OptionalLong osdDown,
    long peered,
    OptionalLong started,
    long firstWrite,
    long boot) {

  /**
   * The time to the first write, without the boot. A guest that boots while Ceph still recovers
   * gains nothing here: it could not have written earlier.
   */
  long withoutBoot() {
    return Math.max(firstWrite - boot, Math.min(firstWrite, peered));
  }
}
