package org.quorate.migration.container;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.quorate.backup.BackupOptions;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.disk.DiskOperations;
import org.quorate.migration.HungMount;
import org.quorate.migration.MigratingContainers;
import org.quorate.model.NodeName;
import org.quorate.model.StorageId;
import org.quorate.storage.VolumeId;
import org.quorate.testing.Suite;

/** Storages that hang or fail, and that other guests use, block no operation on this container. */
@Tag(Suite.CONTAINERS)
class UnrelatedContainerStorageTest extends ContainerNodes {
  @Override
  String moreStorages(NodeName node) {
    return
"""
dir: hung
\tpath %s
\tcontent rootdir,images,vztmpl,backup
\tshared 1

lvm: gone
\tvgname quorate-absent
\tcontent rootdir

dir: backups
\tpath %s
\tcontent backup
"""
        .formatted(dir.resolve("hung"), dir.resolve("backups"));
  }

  @Test
  void aContainerIsChangedBackedUpMigratedAndDestroyed() throws Exception {
    Path hung = Files.createDirectory(dir.resolve("hung"));
    Files.writeString(
        file(NODE1).resolveSibling("101.conf"),
        "rootfs: hung:101/vm-101-disk-0.raw\nmp0: hung:101/subvol-101-disk-1.subvol,mp=/a\nmp1: "
            + hung
            + "/bound,mp=/b\n");
    HungMount.during(hung, this::operate);
    assertThat(file(NODE2)).doesNotExist();
    assertThat(files(NODE2, "own")).isEmpty();
    assertThat(files(NODE2, "other")).isEmpty();
    assertThat(String.join("\n", log))
        .contains("storage 'hung' was not searched", "storage 'gone' was not searched");
  }

  private void operate() throws Exception {
    Files.writeString(
        Files.createDirectories(path(NODE1, "own", DIRECTORY)).resolve("note"), "data");
    configure("rootfs: own:" + DIRECTORY + ",size=0");
    MigratingContainers source = containers(NODE1);
    source.changes().set(CT, ConfigChange.set(Map.of("mp0", "own:0.01,mp=/data")), this);
    assertThat(source.startCheck().of(CT).obstacles()).asString().doesNotContain("hung", "gone");
    source.disks().resize(CT, "mp0", "+4M", Optional.empty(), false, this);
    source
        .disks()
        .move(
            new DiskOperations.Move(CT, "mp0", new StorageId("other"), Optional.empty(), true, 0),
            Optional.empty(),
            this);
    VolumeId archive =
        source
            .backups()
            .take(
                CT,
                new BackupOptions(new StorageId("backups"), "", 0),
                LocalDateTime.of(2026, 12, 19, 18, 0),
                this);
    assertThat(wiring(NODE1).node.storages.path(archive)).isNotEmptyFile();
    migrate(NODE1, NODE2);
    assertSettledOn(NODE2);
    assertThat(files(NODE1, "own")).isEmpty();
    assertThat(files(NODE1, "other")).isEmpty();
    assertThat(path(NODE2, "own", DIRECTORY).resolve("note")).hasContent("data");
    containers(NODE2).disks().rescan(Optional.of(CT), _ -> true, false, this);
    containers(NODE2).driver().destroy(CT, true, true, this);
  }
}
