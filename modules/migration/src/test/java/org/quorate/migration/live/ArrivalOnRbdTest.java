package org.quorate.migration.live;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.quorate.blocks.TestedPool;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.StartOptions;
import org.quorate.migration.TargetStorages;
import org.quorate.migration.TwoNodes;
import org.quorate.model.NodeName;
import org.quorate.model.StorageId;
import org.quorate.testing.Suite;

/** QEMU keeps showing the temporary name of an image that a live migration has copied to Ceph. */
@Tag(Suite.RBD)
class ArrivalOnRbdTest extends TwoNodes {
  @Test
  void theDiskCountsAsItsConfiguredVolume() throws Exception {
    String ceph = System.getProperty("quorate.test.ceph");
    TestedPool.create(ceph, "arrival");
    Files.copy(Path.of(ceph), dir.resolve("pve/ceph.conf"));
    for (NodeName node : List.of(NODE1, NODE2)) {
      Files.writeString(
          dir.resolve("pve/" + node + ".cfg"),
          "\nrbd: ceph\n\tpool arrival\n\tcontent images\n",
          StandardOpenOption.APPEND);
    }
    source.driver().stop(VM, false, progress);
    source.changes().set(VM, ConfigChange.set(Map.of("scsi0", "own:0.01")), progress);
    source.driver().start(VM, StartOptions.DEFAULT, progress);
    TargetStorages there = TargetStorages.parse("own:ceph");
    source.liveMigration().migrate(VM, NODE2, TERMS.withLocalDisks(there), false, progress);
    await().atMost(LIMIT).until(() -> destination.config(VM).get("lock").isEmpty());
    assertThat(destination.config(VM).get("scsi0").orElseThrow()).startsWith("ceph:vm-100-disk-");

    destination
        .disks()
        .move(
            VM, "scsi0", new StorageId("own"), Optional.empty(), true, Optional.empty(), progress);

    assertThat(destination.config(VM).get("scsi0").orElseThrow()).startsWith("own:");
    assertThat(destination.runtime.storages.list(new StorageId("ceph"))).isEmpty();
  }
}
