package org.quorate.ceph;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.testing.Suite;

/** Destroying pools of the real Ceph that suite {@code rbd} starts. */
@Tag(Suite.RBD)
@EnabledIfSystemProperty(named = "quorate.test.ceph", matches = ".+")
class PoolContentTest {
  private static final String CONFIG = System.getProperty("quorate.test.ceph", "");

  @TempDir Path etcPve;

  private static String run(String line) throws IOException {
    return new RepeatingRunner().run(List.of((line + " --conf " + CONFIG).split(" ", -1)));
  }

  private void destroy(String pool) throws IOException {
    Path config = etcPve.resolve("ceph.conf");
    new Pools(
            new CephNode(
                new NodeName("node1"),
                etcPve,
                etcPve,
                new ConfigOfAFile(config),
                new RepeatingRunner()))
        .destroy(pool, false, Progress.SILENT);
  }

  private void isRefused(String pool, String content) {
    assertThatThrownBy(() -> destroy(pool))
        .isInstanceOf(InvalidInput.class)
        .hasMessageContaining("contains " + content);
  }

  @Test
  @Tag(Suite.SMOKE)
  void disksInNamespacesTheTrashAndDataPoolsKeepAPool() throws IOException {
    Files.copy(Path.of(CONFIG), etcPve.resolve("ceph.conf"));
    Files.createFile(
        Files.createDirectory(etcPve.resolve("priv")).resolve("ceph.client.admin.keyring"));
    for (String pool : List.of("heads", "blocks")) {
      run("ceph osd pool create " + pool + " 8 8");
      run("rbd pool init " + pool);
    }
    run("rbd namespace create heads/team");
    run("rbd create --size 4M --data-pool blocks heads/team/vm-100-disk-0");
    isRefused("heads", "1 disk, 'team/vm-100-disk-0'");
    run("rbd bench --io-type write --io-total 4K heads/team/vm-100-disk-0");
    isRefused("blocks", "data in 1 object");
    run("rbd trash move heads/team/vm-100-disk-0");
    isRefused("heads", "data in");
    run("rbd trash purge heads/team");
    destroy("blocks");
    destroy("heads");
    assertThat(run("ceph osd pool ls")).doesNotContain("heads", "blocks");
  }
}
