package org.quorate.container.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.blocks.FailingTargets.run;
import static org.quorate.container.volume.VolumeNode.CT;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.quorate.blocks.TestedPool;
import org.quorate.linux.process.Program;
import org.quorate.model.NodeName;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.VolumeSignatures;
import org.quorate.testing.Suite;

/**
 * Containers' volumes on the kernel's RBD client, on the host of {@code bin/test-storages --krbd}.
 */
@Tag(Suite.KRBD)
@EnabledIfSystemProperty(named = "quorate.test.host", matches = "true")
class RbdVolumesTest extends VolumeContract {
  private static final Type RBD = new Type("rbd", "pool containers", "0.03125", true);
  private static final NodeName FAILED = new NodeName("node2");

  static List<Type> types() {
    return List.of(RBD);
  }

  @BeforeAll
  static void createPool() throws Exception {
    TestedPool.create(System.getProperty("quorate.test.ceph"), "containers");
  }

  @BeforeEach
  void joinCeph() throws IOException {
    Files.copy(Path.of(System.getProperty("quorate.test.ceph")), node.path("pve/ceph.conf"));
  }

  @AfterEach
  void nothingStaysMapped() throws IOException {
    node.close();
    assertThat(Path.of("/sys/bus/rbd/devices")).isEmptyDirectory();
  }

  /** Starts beside another client, which holds the lock; returns whether that can still write. */
  private boolean holderSurvives(String device, Optional<NodeName> failed) throws Exception {
    assertThat(write(device)).isTrue();
    node.mounts.mountRoot(CT, node.config(CT), failed, node);
    node.mounts.release(CT);
    return write(device);
  }

  /** The first sector is not used by ext4. */
  private static boolean write(String device) throws Exception {
    List<String> argv = List.of("dd", "if=/dev/zero", "of=" + device, "count=1", "oflag=direct");
    return Program.run(argv, Duration.ofMinutes(2)).exitCode() == 0;
  }

  @Override
  String checksum(Type type, VolumeId volume) throws Exception {
    return run("bash", "-o", "pipefail", "-c", "rbd export containers/$0 - | cksum", volume.name());
  }

  @Test
  void aHeldVolumeIsReleasedAfterItsClientWasBlocklisted() throws Exception {
    VolumeId volume = create(RBD);
    node.mount(CT);
    hold();
    run("sh", "-c", "ceph osd blocklist add $(cat /sys/bus/rbd/devices/*/client_addr)");
    String drained = checksum(RBD, volume);

    node.mounts.release(CT);

    endHold();
    assertThat(checksum(RBD, volume)).isEqualTo(drained);
  }

  @Test
  void onlyTheFailedNodesClientIsBlocklisted() throws Exception {
    String image = "containers/" + create(RBD).name();
    String own = node.storages.signatures().of(new NodeName("node1"), "rbd:tested").orElseThrow();
    Files.createDirectories(node.path("pve/nodes/" + FAILED));
    VolumeSignatures signatures = new VolumeSignatures(node.path("pve/nodes"), FAILED);
    String device = run("rbd", "map", "--options", "noshare", image).strip();
    try {
      signatures.publish("rbd:tested", "192.0.2.2");
      assertThat(holderSurvives(device, Optional.of(FAILED))).isTrue();

      signatures.publish("rbd:tested", own);
      assertThat(holderSurvives(device, Optional.empty())).isTrue();
      assertThat(holderSurvives(device, Optional.of(FAILED))).isFalse();
      assertThat(node.log).filteredOn(line -> line.contains("removed the lock")).hasSize(1);
    } finally {
      run("rbd", "unmap", "--options", "force", device);
    }
  }
}
