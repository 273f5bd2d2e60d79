package org.quorate.clusterfs.sqlite;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.quorate.model.io.ErrorText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.sqlite.SQLiteConfig.SynchronousMode;

/**
 * The store's connection to SQLite: its transactions, statements and checkpoints, also on a full
 * disk.
 *
 * <p>SQLite creates its index file, {@code config.db-shm}, at every start. Without space for it the
 * connection is <em>exclusive</em>: the index is in memory, and no other connection can open the
 * database (sqlite.org/wal.html, "Use of WAL Without Shared-Memory").
 */
final class StoreConnection implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(StoreConnection.class);

  /** How long another process (a backup, an administrator's shell) may hold the file. */
  private static final int BUSY_TIMEOUT_MILLIS = 10_000;

  private final Connection connection;

  /** Null when the connection is exclusive. */
  private final @Nullable Checkpoints checkpoints;

  /** By their text; dropped after a failure, because the driver finalizes the one that failed. */
  private final Map<String, PreparedStatement> statements = new HashMap<>();

  /** The values that were read since the last write. No other connection changes them. */
  private final Map<String, Long> pragmas = new HashMap<>();

  /** Work on the database; it may be run twice. */
  interface Work {
    void run() throws SQLException, IOException;
  }

  /** Checks and completes the schema. */
  interface Setup {
    void run(Statement statement) throws SQLException, IOException;
  }

  private StoreConnection(Connection connection, @Nullable Checkpoints checkpoints) {
    this.connection = connection;
    this.checkpoints = checkpoints;
  }

  static StoreConnection open(Path file, SynchronousMode synchronous, Setup setup)
      throws SQLException, IOException {
    try {
      return open(file, synchronous, setup, false);
    } catch (SQLException failure) {
      if (!PrivateDatabase.isDiskFailure(failure)) {
        throw failure;
      }
      StoreConnection exclusive = open(file, synchronous, setup, true);
      LOG.warn(
          "{} is opened exclusively until its file system has free space: {}",
          file,
          ErrorText.describe(failure));
      return exclusive;
    }
  }

  private static StoreConnection open(
      Path file, SynchronousMode synchronous, Setup setup, boolean exclusive)
      throws SQLException, IOException {
    new LogReserve(file).restore();
    Connection connection =
        exclusive
            ? PrivateDatabase.openExclusively(file, synchronous, BUSY_TIMEOUT_MILLIS)
            : PrivateDatabase.open(file, synchronous, BUSY_TIMEOUT_MILLIS);
    try {
      try (Statement statement = connection.createStatement()) {
        setup.run(statement);
      }
      connection.setAutoCommit(false);
      return new StoreConnection(connection, exclusive ? null : Checkpoints.start(file));
    } catch (SQLException | IOException failure) {
      PrivateDatabase.close(connection, failure);
      throw failure;
    }
  }

  boolean isExclusive() {
    return checkpoints == null;
  }

  Statement statement() throws SQLException {
    return connection.createStatement();
  }

  PreparedStatement prepared(String sql) throws SQLException {
    PreparedStatement statement = statements.get(sql);
    if (statement == null) {
      statement = connection.prepareStatement(sql);
      statements.put(sql, statement);
    }
    return statement;
  }

  /** The value of a numeric pragma; call between transactions. */
  long pragma(String name) throws SQLException {
    Long known = pragmas.get(name);
    if (known == null) {
      try (Statement statement = statement();
          ResultSet value = statement.executeQuery("PRAGMA " + name)) {
        known = value.next() ? value.getLong(1) : 0;
      }
      endReading();
      pragmas.put(name, known);
    }
    return known;
  }

  /** Ends a transaction that has only read. */
  void endReading() throws SQLException {
    connection.commit();
  }

  /**
   * Runs one transaction, whole or not at all. When the log cannot grow, it is emptied and the
   * transaction runs once more, in the blocks that the log already has.
   */
  void write(Work work) throws SQLException, IOException {
    pragmas.clear();
    try {
      attempt(work);
    } catch (SQLException failure) {
      if (!PrivateDatabase.isOutOfSpace(failure)) {
        throw failure;
      }
      restartLog();
      attempt(work);
    }
    if (checkpoints != null) {
      checkpoints.committed();
    }
  }

  private void attempt(Work work) throws SQLException, IOException {
    try {
      work.run();
      connection.commit();
    } catch (SQLException | IOException failure) {
      abort(failure);
      throw failure;
    }
  }

  /**
   * After some errors SQLite has rolled back by itself. The driver's rollback then fails and begins
   * no new transaction, so that each later statement would be committed alone.
   */
  private void abort(Exception cause) throws SQLException {
    for (PreparedStatement statement : statements.values()) {
      try {
        statement.close();
      } catch (SQLException repeated) {
        cause.addSuppressed(repeated);
      }
    }
    statements.clear();
    try {
      connection.rollback();
    } catch (SQLException rolledBack) {
      cause.addSuppressed(rolledBack);
      try (Statement statement = statement()) {
        statement.execute("BEGIN");
      }
    }
  }

  /** Moves the whole log into the database, so that the next transaction overwrites it. */
  void restartLog() throws SQLException {
    if (checkpoints == null) {
      Checkpoints.restartLog(connection);
    } else {
      checkpoints.restartLog();
    }
  }

  @Override
  public void close() throws SQLException {
    try (connection) {
      if (checkpoints != null) {
        checkpoints.close();
      }
    }
  }
}
