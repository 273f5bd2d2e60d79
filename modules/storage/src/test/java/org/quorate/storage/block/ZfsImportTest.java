package org.quorate.storage.block;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A pool whose disks appeared late is imported on first use, never by force and not too often. */
class ZfsImportTest {
  private final List<String> imports = new ArrayList<>();
  private boolean imported;
  private boolean foreign;

  private final ProgramRunner host =
      argv -> {
        String line = String.join(" ", argv);
        if (line.startsWith("zpool list")) {
          return imported ? "tank2\ntank\n" : "tank2\n";
        }
        if (line.startsWith("zpool import")) {
          imports.add(line);
          if (foreign) {
            throw new IOException("pool was previously in use from another system");
          }
          imported = true;
          return "";
        }
        if (!imported || !line.endsWith(" tank/data")) {
          throw new IOException("dataset does not exist");
        }
        return line.startsWith("zfs list") ? "tank/data/vm-100-disk-0\t1048576\t-\n" : "1\n2\n";
      };

  private ZfsPool pool(String dataset) {
    return new ZfsPool(host, dataset, false, "");
  }

  @Test
  void lookingForAVolumeImportsThePool() throws Exception {
    assertThat(pool("tank/data").volumes()).containsOnlyKeys("vm-100-disk-0");
    assertThat(imports).containsExactly("zpool import tank");
  }

  @Test
  void soDoesAskingForItsSpace() throws Exception {
    assertThat(pool("tank/data").space().total()).isEqualTo(3);
  }

  @Test
  void aRefusedImportIsReportedAndNotRepeatedAtOnce() {
    foreign = true;
    for (String dataset : List.of("tank/data", "tank/data", "tank/other")) {
      assertThatThrownBy(() -> pool(dataset).volumes())
          .hasMessageContaining("ZFS pool 'tank' is not imported")
          .hasMessageContaining("another system");
    }
    assertThat(imports).containsExactly("zpool import tank");
  }

  @Test
  void aMissingDatasetOrAnInvalidNameImportsNothing() {
    imported = true;
    for (String dataset : List.of("tank/other", "-a")) {
      assertThatThrownBy(() -> pool(dataset).volumes()).hasMessage("dataset does not exist");
    }
    assertThat(imports).isEmpty();
  }
}
