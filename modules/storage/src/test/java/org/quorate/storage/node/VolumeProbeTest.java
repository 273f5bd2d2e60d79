package org.quorate.storage.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.quorate.storage.Storage;
import org.quorate.storage.StorageConfig;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.VolumeId;
import org.quorate.storage.block.BlockStorage;
import org.quorate.storage.block.ProgramRunner;
import org.quorate.storage.process.BoundedQueries;

/** A storage that lists its volumes is usable, even if it does not report its free space. */
class VolumeProbeTest {
  private static final VolumeId VOLUME = VolumeId.parse("store:vm-100-disk-0");

  @ParameterizedTest
  @EnumSource(VolumeProbe.Access.class)
  void unknownFreeSpaceIsNoObstacle(VolumeProbe.Access access) throws Exception {
    StorageDefinition definition =
        StorageConfig.parse("zfspool: store\n\tpool tank\n\tsparse 1\n")
            .storage(VOLUME.storage())
            .orElseThrow();
    ProgramRunner onlyLists =
        argv -> {
          if (!argv.contains("list")) {
            throw new IOException("permission denied");
          }
          return "tank/vm-100-disk-0\t4194304\t-\n";
        };
    Storage storage =
        BlockStorage.of(
            definition,
            onlyLists,
            new BlockStorage.Exclusion() {
              @Override
              public <T> T alone(Work<T> work) throws IOException {
                return work.run();
              }
            });
    assertThat(VolumeProbe.device(storage, new VolumeProbe.Key(definition, VOLUME, access)).state())
        .isEqualTo(VolumeProbe.State.USABLE);
  }

  @Test
  void aStorageThatIsRepointedDoesNotWaitForItsOldPlace() throws Exception {
    BoundedQueries<String, String> queries = new BoundedQueries<>();
    CompletableFuture<String> never = new CompletableFuture<>();
    try {
      assertThat(queries.start(group("/old"), "old", Duration.ZERO, never::join).get()).isEmpty();
      CompletableFuture<String> asked = new CompletableFuture<>();
      var unused =
          queries.start(group("/new"), "new", Duration.ZERO, () -> "" + asked.complete("asked"));
      assertThat(asked).succeedsWithin(Duration.ofMinutes(1));
    } finally {
      never.complete("");
    }
  }

  private static VolumeProbe.Group group(String path) {
    return new VolumeProbe.Group(
        StorageConfig.parse("dir: store\n\tpath " + path + "\n")
            .storage(VOLUME.storage())
            .orElseThrow());
  }
}
