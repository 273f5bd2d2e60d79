package org.quorate.storage.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.model.NodeName;
import org.quorate.model.StorageId;
import org.quorate.storage.block.ProgramRunner;
import org.quorate.storage.mount.ExpectedMounts;
import org.quorate.storage.mount.Mounts;

class DatastoreDirectoriesTest {
  private static final NodeName NODE = new NodeName("node1");

  @TempDir Path dir;

  private void initializeBelowNfs(String options) throws IOException {
    Storages storages =
        new Storages(
            Files.writeString(
                dir.resolve("storage.cfg"),
                "nfs: nas\n\tserver 127.0.0.1\n\texport /backups\n\tpath %s/nas\n%s\ndatastore: ds\n\tpath %s/nas/ds\n"
                    .formatted(dir, options, dir)),
            NODE);
    ProgramRunner failing =
        argv -> {
          throw new IOException("failed: " + String.join(" ", argv));
        };
    Mounts mounts =
        new Mounts(
            failing,
            Files.writeString(dir.resolve("mountinfo"), ""),
            dir,
            dir,
            ExpectedMounts.ofHost(Optional.empty()));
    new DatastoreDirectories(storages, mounts, NODE)
        .initialize(storages.definition(new StorageId("ds")));
  }

  @Test
  void theNetworkStorageIsMountedFirstAndItsMountPointStaysEmpty() {
    assertThatThrownBy(() -> initializeBelowNfs(""))
        .hasMessageContaining("mount -t nfs 127.0.0.1:/backups");
    assertThatThrownBy(() -> initializeBelowNfs("\tdisable\n"))
        .hasMessageContaining("'nas' is disabled");
    assertThat(dir.resolve("nas")).isEmptyDirectory();
  }
}
