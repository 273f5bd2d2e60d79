package org.quorate.clusterfs.client.pmxcfs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;

/** The active nodes are recorded in a shared file and reported to the HA manager. */
class GuardedMembershipTest {
  @TempDir Path pve;
  private final List<String> said = new ArrayList<>();

  @BeforeEach
  void twoNodesAndADevice() throws IOException {
    Files.createDirectories(pve.resolve("ha"));
    Files.writeString(
        pve.resolve(".members"),
        """
        {"nodename": "pve1", "version": 7, "cluster": {"name": "production", "version": 3},
         "nodelist": {"pve1": {"id": 1, "online": 1, "ip": "10.66.0.1"},
                      "pve2": {"id": 2, "online": 1, "ip": "10.66.0.2"}}}
        """);
    Files.writeString(pve.resolve(".version"), "{\"starttime\": 1}");
    Files.writeString(
        pve.resolve("corosync.conf"),
        """
        nodelist {
          node {
            name: pve1
            nodeid: 1
          }
          node {
            name: pve2
            nodeid: 2
          }
        }
        quorum {
          device {
            votes: 1
          }
        }
        """);
  }

  /** Returns the view of a freshly started daemon with these members, and writes its record. */
  private ClusterInfo look(Integer... present) throws IOException {
    FilePoller.Seen seen = new FilePoller(pve, List.of()).look();
    GuardedMembership acting = new GuardedMembership(pve, true, said::add);
    acting.read(seen.lastActed());
    ClusterInfo info = acting.judged(seen.members().with(true, Set.of(present)), 0);
    acting.write();
    return info;
  }

  @Test
  void aNodeThatComesBackAloneWaitsUntilTheOtherIsThereOrSurelyOff() throws IOException {
    assertThat(look(1, 2).quorate()).isTrue();
    assertThat(pve.resolve(LastActiveNodes.PATH)).hasContent("pve1 pve2");
    ClusterInfo alone = look(1);
    assertThat(alone.quorate()).isFalse();
    assertThat(said).singleElement().asString().contains("may still be running on pve2");

    PmxcfsClient client = new PmxcfsClient(pve, pve, List.of(), false, said::add);
    assertThatThrownBy(() -> client.withoutNode(new NodeName("pve1"), alone))
        .isInstanceOf(InvalidInput.class)
        .hasMessageContaining("is online");
    assertThatThrownBy(() -> client.withoutNode(new NodeName("pve9"), alone))
        .isInstanceOf(InvalidInput.class)
        .hasMessageContaining("is not waiting for");
    client.withoutNode(new NodeName("pve2"), alone);
    assertThat(look(1).quorate()).isTrue();
  }
}
