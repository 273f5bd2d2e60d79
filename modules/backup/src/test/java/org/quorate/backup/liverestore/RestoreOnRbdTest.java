package org.quorate.backup.liverestore;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.blocks.TestedPool;
import org.quorate.testing.Suite;

/** Restores from a datastore to a Ceph pool. */
@Tag(Suite.RBD)
class RestoreOnRbdTest {
  @Test
  void aVmIsRestoredEachWay(@TempDir Path dir) throws Exception {
    RestoringNode node = new RestoringNode(dir);
    String ceph = System.getProperty("quorate.test.ceph");
    TestedPool.create(ceph, "restores");
    Files.copy(Path.of(ceph), dir.resolve("pve/ceph.conf"));
    RestoringNode.addStorage(dir, "rbd: ceph\n\tpool restores\n\tcontent images");
    node.restoreEachWay("ceph");
  }
}
