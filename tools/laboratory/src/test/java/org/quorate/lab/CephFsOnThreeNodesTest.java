package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.quorate.lab.demo.HeartbeatGuest;
import org.quorate.testing.Suite;

/** A guest runs from a file on CephFS, in the Ceph cluster of docs/start/three-nodes.md. */
@Tag(Suite.CEPH)
class CephFsOnThreeNodesTest {
  @RegisterExtension
  static final TestLab LAB = new TestLab("cephfs-state", 3, Duration.ofMinutes(4));

  private static String type(String node, String line) {
    return LAB.run(LAB.node(node), "sh", "-c", line);
  }

  @Test
  void aGuestsDiskMovesThereAndTheGuestMovesWithoutIt() throws IOException {
    TypedLines.type(LAB, "three-nodes.md", 16, printed -> {});
    type("node1", "pveceph mds create && pveceph fs create --pg_num 8 --add-storage");
    type("node1", "pvesm set cephfs --fuse 1 --content images,iso,backup");
    HeartbeatGuest guest = LAB.guest();
    guest.create(LAB.node("node1"));
    type(
        "node1",
        "qm disk unlink 100 --idlist virtio0 --force 1 && qm set 100 --virtio0 shared:0.008 && qm start 100");
    String boot = guest.firstBeat(LAB.node("node1"));

    type("node1", "qm move-disk 100 virtio0 ceph-pool --delete 1");
    type("node1", "qm move-disk 100 virtio0 cephfs --delete 1 --format qcow2");
    assertThat(type("node3", "pvesm list cephfs")).contains("cephfs:100/vm-100-disk-0.qcow2");
    type("node1", "qm snapshot 100 first && qm delsnapshot 100 first");
    type("node1", "qm migrate 100 node2 --online");
    type("node2", "qm move-disk 100 virtio0 shared --delete 1 --format raw");

    LAB.awaitBeats(guest, LAB.node("node2"));
    assertThat(LAB.record(guest).boot()).isEqualTo(boot);
    assertThat(LAB.record(guest).violations()).isZero();
    assertThat(type("node3", "pvesm list cephfs && pvesm list ceph-pool")).doesNotContain("vm-100");

    assertThat(type("node3", "cat /proc/mounts")).contains("/mnt/pve/cephfs");
    type("node1", "pvesm remove cephfs");
    LAB.waitFor(
        "the end of the mount",
        LAB.node("node3"),
        () -> !type("node3", "cat /proc/mounts").contains("/mnt/pve/cephfs"));
  }
}
