package org.quorate.datastore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.datastore.Samples.assertRestores;
import static org.quorate.datastore.Samples.backUp;
import static org.quorate.datastore.Samples.chunkFiles;
import static org.quorate.datastore.Samples.collect;
import static org.quorate.datastore.Samples.digest;
import static org.quorate.datastore.Samples.id;
import static org.quorate.datastore.Samples.newStore;
import static org.quorate.datastore.Samples.stage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a garbage collection deletes, and when. */
class GarbageCollectionTest {
  @TempDir Path root;
  private Datastore store;

  @BeforeEach
  void twoBackupsOfWhichOneIsRemoved() throws IOException {
    store = newStore(root);
    backUp(store, 0, 1, 2);
    store.remove(backUp(store, 1, 2, 3, 4));
  }

  @Test
  void withoutWritersOneRunFreesTheSpace() throws IOException {
    var result = collect(store);
    assertThat(List.of(result.chunks(), result.removedChunks(), result.pendingChunks()))
        .containsExactly(2L, 2L, 0L);
    assertThat(chunkFiles(store)).hasSize(2);
    assertThat(GarbageCollection.last(store)).contains(result);
    assertRestores(store, id(0));
  }

  @Test
  void aRunningBackupKeepsItsChunksAndLaterOnesDoNotDelayTheDeletion() throws IOException {
    try (BackupWriter writer = store.begin()) {
      stage(writer, 3, 5);
      collect(store);
      var result = collect(store);
      assertThat(result.pendingChunks()).isEqualTo(3);
      assertThat(result.waitingFor()).hasSize(1).isEqualTo(store.writers());
      assertThat(GarbageCollection.last(store)).contains(result);
      assertRestores(store, writer.commit(id(2)));
    }
    try (BackupWriter later = store.begin()) {
      assertThat(collect(store).removedChunks()).isEqualTo(1);
      assertThat(later.reuse(digest(store, 5))).isTrue();
    }
    assertRestores(store, id(2));
  }
}
