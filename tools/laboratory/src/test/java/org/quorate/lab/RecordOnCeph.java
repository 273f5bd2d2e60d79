package org.quorate.lab;

import java.io.IOException;
import org.quorate.lab.heartbeat.DiskRecord;
import org.quorate.lab.plan.LabNode;

/** What the heartbeat guest wrote on its disk in the storage 'ceph-pool'. */
record RecordOnCeph(TestLab lab) {
  /** The start of the disk, as a node reads it while the guest runs. */
  DiskRecord read(LabNode node) throws IOException {
    String address = lab.run(node, "pvesm", "path", "ceph-pool:vm-100-disk-0").strip();
    lab.run(
        node,
        "qemu-img",
        "dd",
        "-U",
        "-O",
        "raw",
        "bs=1M",
        "count=2",
        "if=" + address,
        "of=/mnt/shared/record");
    return DiskRecord.read(lab.paths.shared().resolve("record")).orElseThrow();
  }

  /** Whether the guest has restarted since that boot, and writes. */
  boolean anotherBoot(LabNode node, String boot) {
    try {
      return !read(node).boot().equals(boot);
    } catch (IOException | RuntimeException notNow) {
      return false;
    }
  }

  /** Whether it wrote since that record. */
  boolean later(LabNode node, long counter) {
    try {
      return read(node).counter() > counter;
    } catch (IOException | RuntimeException notNow) {
      return false;
    }
  }
}
