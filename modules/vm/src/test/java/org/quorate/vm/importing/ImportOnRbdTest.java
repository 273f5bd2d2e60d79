package org.quorate.vm.importing;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.blocks.FailingTargets;
import org.quorate.blocks.TestedPool;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeId;
import org.quorate.testing.Suite;
import org.quorate.vm.StoppedGuests;

/** librbd and its threads fit into the memory that qemu-img gets for an image from outside. */
@Tag(Suite.RBD)
class ImportOnRbdTest {
  @Test
  void anImageIsImportedIntoAPool(@TempDir Path dir) throws Exception {
    StoppedGuests node = new StoppedGuests(dir);
    String ceph = System.getProperty("quorate.test.ceph");
    TestedPool.create(ceph, "imports");
    Files.copy(Path.of(ceph), dir.resolve("pve/ceph.conf"));
    Files.writeString(
        dir.resolve("pve/storage.cfg"),
        "rbd: ceph\n\tpool imports\n\tcontent images\n",
        StandardOpenOption.APPEND);
    byte[] content = new byte[32 << 20];
    Arrays.fill(content, (byte) 5);
    String image = Files.write(dir.resolve("disk.raw"), content).toString();

    node.create(new VmId(100), Map.of("scsi0", "ceph:0,import-from=" + image));

    String copy =
        node.wiring().runtime.storages.open(VolumeId.parse("ceph:vm-100-disk-0")).fileName();
    FailingTargets.run("qemu-img", "compare", "-f", "raw", "-F", "raw", image, copy);
  }
}
