package org.quorate.clusterfs.sqlite;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteConfig.JournalMode;
import org.sqlite.SQLiteConfig.SynchronousMode;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;
import org.sqlite.SQLiteOpenMode;

/** Opens this program's own databases: only root may read them, and readers never block. */
public final class PrivateDatabase {

  private PrivateDatabase() {}

  /**
   * Opens the file, or makes it with mode 0600.
   *
   * @param busyMillis how long another process may hold it
   * @throws IOException when it cannot be made
   * @throws SQLException when it cannot be opened
   */
  public static Connection open(Path file, SynchronousMode synchronous, int busyMillis)
      throws IOException, SQLException {
    if (!Files.exists(file)) {
      Files.createFile(
          file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    }
    IndexSpace.require(file);
    SQLiteConfig config = new SQLiteConfig();
    config.setJournalMode(JournalMode.WAL);
    config.setSynchronous(synchronous);
    config.setBusyTimeout(busyMillis);
    config.setGetGeneratedKeys(false); // unused, and it costs another query after each INSERT
    return config.createConnection("jdbc:sqlite:" + file);
  }

  /** Opens an existing file for this connection alone, which needs no index file. */
  static Connection openExclusively(Path file, SynchronousMode synchronous, int busyMillis)
      throws SQLException {
    SQLiteConfig config = new SQLiteConfig();
    config.resetOpenMode(SQLiteOpenMode.CREATE);
    config.setBusyTimeout(busyMillis);
    config.setGetGeneratedKeys(false);
    Connection connection = config.createConnection("jdbc:sqlite:" + file);
    try (Statement statement = connection.createStatement()) {
      statement.execute("PRAGMA locking_mode = EXCLUSIVE"); // must precede the first access
      statement.execute("PRAGMA journal_mode = WAL");
      statement.execute("PRAGMA synchronous = " + synchronous.getValue());
      return connection;
    } catch (SQLException failure) {
      close(connection, failure);
      throw failure;
    }
  }

  /** Whether a file could not be created, read or written; its content may be intact. */
  public static boolean isDiskFailure(SQLException failure) {
    int code = failure.getErrorCode() & 0xFF; // without the extension
    return code == SQLiteErrorCode.SQLITE_FULL.code
        || code == SQLiteErrorCode.SQLITE_IOERR.code
        || code == SQLiteErrorCode.SQLITE_CANTOPEN.code;
  }

  /** Whether a file could not grow. */
  static boolean isOutOfSpace(SQLException failure) {
    return failure instanceof SQLiteException sqlite
        && (sqlite.getResultCode() == SQLiteErrorCode.SQLITE_FULL
            || sqlite.getResultCode() == SQLiteErrorCode.SQLITE_IOERR_SHMSIZE);
  }

  /** Closes an unusable connection; a failure to close is attached to the cause. */
  public static void close(Connection connection, Exception cause) {
    try {
      connection.close();
    } catch (SQLException second) {
      cause.addSuppressed(second);
    }
  }

  /** Rolls back a failed transaction; a failure to roll back is attached to the cause. */
  public static void rollback(Connection connection, SQLException cause) {
    try {
      connection.rollback();
    } catch (SQLException second) {
      cause.addSuppressed(second);
    }
  }
}
