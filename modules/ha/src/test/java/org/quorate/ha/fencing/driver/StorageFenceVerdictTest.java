package org.quorate.ha.fencing.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.quorate.testing.ShellScript.sh;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.fencing.storage.CephBlocklist;
import org.quorate.testing.Suite;

/** Fencing at the storage with the real ceph, rbd and sg_persist. */
@Tag(Suite.VERDICTS)
@EnabledIfSystemProperty(named = "quorate.test.ceph", matches = ".+")
class StorageFenceVerdictTest {
  @TempDir Path dir;

  @Test
  void theBlocklistIsReadBackAndAFailureHasItsReason() throws Exception {
    String node =
        sh(dir, "cp $CEPH_CONF .; mkdir priv; touch priv/ceph.client.admin.keyring; uname -n");
    CephBlocklist fence = new CephBlocklist(dir.toString(), StorageFenceVerdictTest::run);
    fence.refuse(node, Set.of());
    try {
      assertThat(fence.refuses(node)).isTrue();
    } finally {
      fence.readmitThisHost();
    }
    assertThat(fence.refuses(node)).isFalse();
    assertThatThrownBy(() -> fence.refuse(node, Set.of("absent/disk")))
        .hasMessageContaining("error opening pool 'absent'");
  }

  @Test
  void aMissingDiskIsNamed() {
    assertThatThrownBy(() ->
            FencingPrograms.run(
                List.of("sg_persist", "--no-inquiry", "--in", "--read-keys", dir + "/absent")))
        .hasMessageContaining("No such file");
  }

  /** A monitor that has just started sometimes refuses a command with EPERM. */
  private static String run(List<String> argv) throws IOException {
    try {
      return FencingPrograms.run(argv);
    } catch (IOException first) {
      return FencingPrograms.run(argv);
    }
  }
}
