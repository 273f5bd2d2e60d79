package org.quorate.guest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;

/** A guest whose configuration came to a node without its local disks can go back to them. */
class MoveToDisksTest extends TwoNodes {
  private static final VmId LOST = new VmId(306);

  private Path file(NodeName node) {
    return dir.resolve("pve/nodes/" + node + "/qemu-server/306.conf");
  }

  @BeforeEach
  void aGuestOnNode2WithItsDisksOnNode1() throws Exception {
    source.create(
        LOST,
        Map.of(
            "memory",
            "16",
            "virtio0",
            "own:0.001,format=qcow2",
            "virtio1",
            "own:0.001",
            "ide2",
            "own:cloudinit"),
        progress);
    source.set(
        LOST,
        new ConfigChange(Map.of(), List.of("virtio1"), List.of(), Optional.empty(), false, false),
        progress);
    Files.move(file(NODE1), file(NODE2));
    assertThatThrownBy(() -> destination.start(LOST, false, progress))
        .hasMessageContaining("vm-306-disk");
    way.set(new Direct(source));
  }

  private void assertStartsOnNode1() throws Exception {
    source.start(LOST, false, progress);
    source.stop(LOST, false, progress);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void itMovesWithoutACopy(boolean byHand) throws Exception {
    if (byHand) {
      destination.move(LOST, NODE1, TERMS, false, progress);
    } else {
      destination.handOver(LOST, NODE1, false, progress);
    }
    assertThat(log).anyMatch(line -> line.contains("is on node 'node1' and not on this one"));
    assertThat(destination.reachableDisks(LOST)).isEmpty();
    assertStartsOnNode1();
  }

  @Test
  void itsSnapshotsAndAStorageOfThatNodeOnlyDoNotStopIt() throws Exception {
    String config = Files.readString(file(NODE2));
    Files.writeString(file(NODE2), config + "\n[before]\n" + config);
    Path cfg = dir.resolve("pve/node2.cfg");
    Files.writeString(
        cfg, Files.readString(cfg).replace("dir: own\n", "dir: own\n\tnodes node1\n"));
    destination.move(LOST, NODE1, TERMS, false, progress);
    assertThat(source.config(LOST).snapshots()).containsExactly("before");
  }

  @Test
  void aDiskThatWasAddedMeanwhileIsCopied() throws Exception {
    destination.set(LOST, ConfigChange.set(Map.of("virtio2", "other:0.001")), progress);
    destination.move(LOST, NODE1, TERMS, false, progress);
    assertThat(log).anyMatch(line -> line.startsWith("virtio2: copying"));
    assertStartsOnNode1();
  }

  @Test
  void aThirdNodeIsRefused() throws Exception {
    way.set(new Direct(guests(NODE3)));
    assertThatThrownBy(() -> destination.move(LOST, NODE3, TERMS, false, progress))
        .hasMessageContaining("disk virtio0")
        .hasMessageContaining("is not on node 'node2', nor on node 'node3'");
    assertThat(file(NODE2)).exists();
  }
}
