package org.quorate.storage.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.model.NodeName;
import org.quorate.model.StorageId;

class StorageStatusTest {
  @TempDir Path directory;

  /** The row of a directory storage that another node has added. */
  private Map<String, Object> row(String options) throws IOException, InterruptedException {
    Path file = directory.resolve("storage.cfg");
    Files.writeString(file, "dir: fresh\n\tpath " + directory.resolve("fresh") + "\n" + options);
    NodeName node = new NodeName("node2");
    Storages storages = new Storages(file, node);
    StorageStatus status = new StorageStatus(storages, node);
    while (true) {
      Map<String, Object> row = status.row(storages.definition(new StorageId("fresh")));
      if (!"it is not responding".equals(row.get("reason"))) {
        return row;
      }
      Thread.sleep(50);
    }
  }

  @Test
  void aNewLocalDirectoryIsCreatedOnEveryNode() throws Exception {
    assertThat(row("")).containsEntry("active", 1).doesNotContainKeys("absent", "reason");
  }

  @Test
  void aDirectoryThatMustBeThereAlreadyIsReportedWithTheReason() throws Exception {
    for (String option :
        new String[] {"shared 1", "create-base-path 0", "mkdir 0", "is_mountpoint 1"}) {
      Map<String, Object> row = row("\t" + option + "\n");
      assertThat(row).containsEntry("active", 0);
      assertThat(row.get("reason")).asString().contains(directory.resolve("fresh").toString());
      assertThat(directory.resolve("fresh")).doesNotExist();
    }
  }
}
