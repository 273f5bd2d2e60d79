package org.quorate.storage.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.DiskSize;
import org.quorate.storage.StorageConfig;
import org.quorate.storage.VolumeId;

/** A container's volume that is a plain directory never takes the place of other data. */
class DirectoryVolumeTest {
  @TempDir Path directory;
  private DirectoryStorage storage;

  @BeforeEach
  void aStorage() {
    StorageConfig config = StorageConfig.parse("dir: store\n\tpath " + directory + "\n");
    storage = new DirectoryStorage(config.storage(new StorageId("store")).orElseThrow());
  }

  private VolumeId allocate(int vmid) throws Exception {
    return storage.allocate(new VmId(vmid), DiskFormat.SUBVOL, new DiskSize(0)).id();
  }

  @Test
  void aReassignedVolumeKeepsItsFilesAndReplacesNone() throws Exception {
    VolumeId moved = allocate(200);
    VolumeId empty = allocate(201);
    Files.writeString(storage.path(moved).resolve("data"), "kept");
    assertThatThrownBy(() -> storage.renamed(moved, empty)).isInstanceOf(IOException.class);

    VolumeId given = storage.give(moved, new VmId(201)).id();
    assertThat(given).isEqualTo(VolumeId.parse("store:201/subvol-201-disk-1.subvol"));
    assertThat(storage.path(given).resolve("data")).hasContent("kept");
    assertThat(storage.path(empty)).isEmptyDirectory();
    assertThat(storage.find(moved)).isEmpty();
  }

  @Test
  void aLinkInPlaceOfAVolumeIsNotMounted() throws Exception {
    VolumeId other = allocate(200);
    VolumeId link = VolumeId.parse("store:200/subvol-200-disk-1.subvol");
    Files.createSymbolicLink(storage.path(link), storage.path(other));
    assertThat(storage.mountSource(other, Optional.empty())).isNotNull();
    assertThatThrownBy(() -> storage.mountSource(link, Optional.empty()))
        .hasMessageContaining("does not exist");
  }
}
