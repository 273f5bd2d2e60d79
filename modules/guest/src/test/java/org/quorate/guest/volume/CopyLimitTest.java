package org.quorate.guest.volume;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.quorate.model.StorageId;
import org.quorate.storage.StorageConfig;
import org.quorate.storage.StorageDefinition;

class CopyLimitTest {
  @Test
  void theSlowestStorageSaysHowFastADiskIsCopied() {
    StorageConfig storages =
        StorageConfig.parse(
            """
            dir: slow
                path /slow
                bwlimit clone=100,default=300

            dir: free
                path /free
            """);
    StorageDefinition free = storages.storage(new StorageId("free")).orElseThrow();
    String datacenter = "keyboard: de\nbwlimit: move=200,restore=0\n";
    assertThat(CopyLimit.of("clone", storages.storages(), datacenter)).isEqualTo(100 << 10);
    assertThat(CopyLimit.of("move", storages.storages(), datacenter)).isEqualTo(200 << 10);
    assertThat(CopyLimit.of("restore", storages.storages(), datacenter)).isEqualTo(300 << 10);
    assertThat(CopyLimit.of("clone", List.of(free), datacenter)).isZero();
  }
}
