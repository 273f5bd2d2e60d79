package org.quorate.clusterfs.client.pmxcfs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.clusterfs.client.LockHolder;
import org.quorate.model.InvalidInput;

/** Holders of locks, read from a database that its daemon has open. */
class LockTableTest {
  private static final String LOCK = "priv/lock/ha_manager_lock";

  @TempDir Path directory;
  private Path pve;
  private Connection daemon;
  private LockTable locks;

  @BeforeEach
  void node2HoldsTheLock() throws IOException, SQLException {
    pve = directory.resolve("pve");
    Files.createDirectories(pve.resolve(LOCK));
    daemon = DriverManager.getConnection("jdbc:sqlite:" + directory.resolve("config.db"));
    run("PRAGMA journal_mode=WAL");
    run(
        "CREATE TABLE tree (inode INTEGER PRIMARY KEY NOT NULL, parent INTEGER NOT NULL,"
            + " version INTEGER NOT NULL, writer INTEGER NOT NULL, mtime INTEGER NOT NULL,"
            + " type INTEGER NOT NULL, name TEXT NOT NULL, data BLOB)");
    run("INSERT INTO tree VALUES (0, 0, 9, 1, 9, 8, '__version__', NULL)");
    run("INSERT INTO tree VALUES (5, 0, 5, 1, 9, 4, 'priv', NULL)");
    run("INSERT INTO tree VALUES (6, 5, 6, 1, 9, 4, 'lock', NULL)");
    run("INSERT INTO tree VALUES (7, 6, 8, 2, 1700, 4, 'ha_manager_lock', NULL)");
    run("INSERT INTO tree VALUES (9, 0, 9, 3, 1700, 4, 'ha_manager_lock', NULL)");
    locks = new LockTable(pve, directory.resolve("config.db"));
  }

  @AfterEach
  void close() throws SQLException {
    daemon.close();
  }

  private void run(String statement) throws SQLException {
    try (Statement one = daemon.createStatement()) {
      one.execute(statement);
    }
  }

  @Test
  void theLastWriterHoldsALock() throws Exception {
    LockHolder holder = locks.holder(LOCK).orElseThrow();
    assertThat(holder.nodeid()).isEqualTo(2);
    assertThat(locks.holder(LOCK).orElseThrow()).isEqualTo(holder);
    run("UPDATE tree SET version = 10 WHERE inode = 7");
    assertThat(locks.holder(LOCK).orElseThrow().digest()).isNotEqualTo(holder.digest());
    assertThat(locks.holder("priv/lock/free")).isEmpty();
    assertThatThrownBy(() -> locks.holder("priv/authkey.key")).isInstanceOf(InvalidInput.class);
  }

  @Test
  void aLockIsTakenAwayOnlyInTheStateThatWasProven() throws Exception {
    String digest = locks.holder(LOCK).orElseThrow().digest();
    assertThat(locks.breakLock(LOCK, "another")).isFalse();
    assertThat(pve.resolve(LOCK)).exists();
    assertThat(locks.breakLock(LOCK, digest)).isTrue();
    assertThat(pve.resolve(LOCK)).doesNotExist();
    assertThat(locks.breakLock(LOCK, digest)).as("it is gone").isFalse();
    assertThat(pve.resolve("priv/lock")).isEmptyDirectory();
  }

  @Test
  void oneNodeAtATimeTakesALockAway() throws Exception {
    String digest = locks.holder(LOCK).orElseThrow().digest();
    Files.createDirectories(pve.resolve("priv/lock/quorate-break"));
    assertThat(locks.breakLock(LOCK, digest)).isFalse();
    assertThat(pve.resolve(LOCK)).exists();
  }
}
