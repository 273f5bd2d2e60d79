package org.quorate.clusterfs.sqlite;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.clusterfs.Row;
import org.quorate.clusterfs.RowChange;

/** The reserved blocks of a log never resurrect or damage its content. */
class LogReserveTest {
  private static final Reserve TARGET = new Reserve(64 << 10, 256 << 10);

  @TempDir Path dir;

  private SqliteStore open() throws IOException {
    SqliteStore store = new SqliteStore(dir.resolve("config.db"), SqliteStore.Durability.FULL);
    store.refill(TARGET, Long.MAX_VALUE);
    return store;
  }

  private static List<RowChange> file(long inode, String name) {
    return List.of(new RowChange.Put(new Row(inode, 0, inode, 1, 1, 8, name, new byte[1])));
  }

  @Test
  void aCopyThatIsPutBackGetsNothingFromTheOldLog() throws IOException {
    try (SqliteStore store = open()) {
      store.persist(file(1, "old"));
    }
    Files.copy(dir.resolve("config.db"), dir.resolve("copy"));
    try (SqliteStore store = open()) {
      store.persist(file(2, "new"));
    }
    Files.copy(dir.resolve("copy"), dir.resolve("config.db"), StandardCopyOption.REPLACE_EXISTING);

    try (SqliteStore store = open()) {
      assertThat(store.load()).extracting(Row::name).containsExactly("old");
      assertThat(Files.isSameFile(dir.resolve("config.db-wal"), dir.resolve("config.db.reserve")))
          .isTrue();
    }
  }

  @Test
  void aLogThatWasMovedAwayIsNotReused() throws IOException {
    try (SqliteStore store = open()) {
      store.persist(file(1, "saved"));
      Files.createLink(dir.resolve("saved-wal"), dir.resolve("config.db-wal"));
    }
    byte[] saved = Files.readAllBytes(dir.resolve("saved-wal"));

    try (SqliteStore store = open()) {
      store.persist(file(2, "later"));
    }

    assertThat(dir.resolve("saved-wal")).hasBinaryContent(saved);
  }
}
