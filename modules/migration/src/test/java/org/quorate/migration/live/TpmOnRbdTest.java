package org.quorate.migration.live;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.quorate.blocks.TestedPool;
import org.quorate.testing.Suite;

/** A TPM's state on a real Ceph pool. */
@Tag(Suite.RBD)
class TpmOnRbdTest extends ExportedTpm {
  @Test
  void itKeepsItsState() throws Exception {
    String ceph = System.getProperty("quorate.test.ceph");
    TestedPool.create(ceph, "tpm");
    Files.copy(Path.of(ceph), dir.resolve("pve/ceph.conf"));
    addStorage("\nrbd: ceph\n\tpool tpm\n\tcontent images\n");
    keepsItsStateThroughRestartsAndAMigration("ceph:1");
  }
}
