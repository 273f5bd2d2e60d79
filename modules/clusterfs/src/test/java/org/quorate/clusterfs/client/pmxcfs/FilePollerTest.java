package org.quorate.clusterfs.client.pmxcfs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.clusterfs.client.ClusterNode;

/** Tests what polling the files of a foreign cluster file system detects. */
class FilePollerTest {
  private static final String MEMBERS =
      """
      {
      "nodename": "pve1",
      "version": 7,
      "cluster": { "name": "production", "version": 3, "nodes": 2, "quorate": 1 },
      "nodelist": {
        "pve1": { "id": 1, "online": 1, "ip": "10.66.0.1"},
        "pve2": { "id": 2, "online": 1, "ip": "10.66.0.2"}
        }
      }
      """;

  @TempDir Path pve;
  private FilePoller looks;

  @BeforeEach
  void aCluster() throws IOException {
    Files.writeString(pve.resolve(".members"), MEMBERS);
    versions(1, 4, 1);
    Files.createDirectories(pve.resolve("nodes/pve2"));
    looks = new FilePoller(pve, List.of("nodes/*/lrm_status", "quorate.cfg", "priv/lock/a"));
    assertThat(looks.look().changed()).as("the first look").isEmpty();
  }

  private void versions(int started, int guests, int resources) throws IOException {
    Files.writeString(
        pve.resolve(".version"),
        """
        {
        "starttime": %d,
        "clinfo": 7,
        "vmlist": %d,
        "ha/resources.cfg": %d,
        "kvstore": {
        "pve1": {
        "ha/resources.cfg": 9}
        }
        }
        """
            .formatted(started, guests, resources));
  }

  @Test
  void whatTheFileSystemCountsIsNotRead() throws IOException {
    versions(1, 4, 2);
    assertThat(looks.look().changed()).containsExactly("ha/resources.cfg");
    assertThat(looks.look().changed()).isEmpty();
  }

  @Test
  void otherFilesAreComparedWhateverTheirTimesSay() throws IOException {
    Files.writeString(pve.resolve("nodes/pve2/lrm_status"), "{\"mode\":\"active\"}");
    assertThat(looks.look().changed()).containsExactly("nodes/pve2/lrm_status");
    Files.writeString(pve.resolve("nodes/pve2/lrm_status"), "{\"mode\":\"actiev\"}");
    Files.createDirectories(pve.resolve("priv/lock/a"));
    assertThat(looks.look().changed())
        .containsExactlyInAnyOrder("nodes/pve2/lrm_status", "priv/lock/a");
  }

  @Test
  void afterARestartOrAMovedGuestAnythingMayHaveChanged() throws IOException {
    versions(2, 4, 1);
    assertThat(looks.look().changed()).containsExactly("");
    versions(2, 5, 1);
    assertThat(looks.look().changed()).containsExactly("");
  }

  @Test
  void corosyncSaysWhoIsAMember() throws IOException {
    var info = looks.look().members().with(true, Set.of(1));
    assertThat(info.nodeid()).isEqualTo(1);
    assertThat(info.quorate()).isTrue();
    assertThat(info.foreign()).isTrue();
    assertThat(info.nodes()).extracting(ClusterNode::member).containsExactly(true, false);
    assertThat(Members.parse("{\"nodename\": \"pve1\", \"version\": 1}").with(false, Set.of()))
        .matches(alone -> alone.quorate() && !alone.clustered());
  }

  @Test
  void aBareDirectoryIsNoFileSystem() throws IOException {
    Files.delete(pve.resolve(".members"));
    assertThatThrownBy(() -> looks.look()).isInstanceOf(IOException.class);
    Files.writeString(pve.resolve(".members"), "half {");
    assertThatThrownBy(() -> looks.look()).hasMessageContaining(".members is not JSON");
  }
}
