package org.quorate.clusterfs.sqlite;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.quorate.clusterfs.Row;
import org.quorate.clusterfs.RowChange;
import org.quorate.clusterfs.wire.RawText;
import org.quorate.model.io.ErrorText;
import org.sqlite.SQLiteConfig.SynchronousMode;

/**
 * The tree's rows in SQLite, in the schema pmxcfs uses (docs/internals/pmxcfs-protocol.md, section
 * 5.1), so that either program can take over the other's file. It can hold a {@link Reserve} of
 * disk space.
 */
public final class SqliteStore implements AutoCloseable {
  private static final long ROOT = 0; // the inode of the row that holds the root's version

  private static final String SCHEMA =
      "CREATE TABLE IF NOT EXISTS tree ("
          + "  inode INTEGER PRIMARY KEY NOT NULL,"
          + "  parent INTEGER NOT NULL CHECK(typeof(parent)=='integer'),"
          + "  version INTEGER NOT NULL CHECK(typeof(version)=='integer'),"
          + "  writer INTEGER NOT NULL CHECK(typeof(writer)=='integer'),"
          + "  mtime INTEGER NOT NULL CHECK(typeof(mtime)=='integer'),"
          + "  type INTEGER NOT NULL CHECK(typeof(type)=='integer'),"
          + "  name TEXT NOT NULL,"
          + "  data BLOB);";

  /**
   * An additional table that pmxcfs does not know: the tree's epoch history, and the root row that
   * it applies to. If another program has written since, the root row differs.
   */
  private static final String EPOCH_SCHEMA =
      "CREATE TABLE IF NOT EXISTS quorate_epoch ("
          + "  id INTEGER PRIMARY KEY CHECK (id = 0),"
          + "  record BLOB NOT NULL,"
          + "  version INTEGER NOT NULL,"
          + "  writer INTEGER NOT NULL,"
          + "  mtime INTEGER NOT NULL);";

  private static final String EPOCH_OF_ROOT =
      "SELECT record FROM quorate_epoch JOIN tree"
          + " ON tree.inode = 0 AND tree.version = quorate_epoch.version"
          + " AND tree.writer = quorate_epoch.writer AND tree.mtime = quorate_epoch.mtime";

  private static final String EPOCH_INSERT =
      "REPLACE INTO quorate_epoch SELECT 0, ?, version, writer, mtime FROM tree WHERE inode = 0";

  private static final String EPOCH_FOLLOW =
      "UPDATE quorate_epoch SET version = ?, writer = ?, mtime = ?";

  private static final String SAME_ROOT = "UPDATE tree SET version = version WHERE inode = 0";

  private static final String PUT =
      "REPLACE INTO tree VALUES (?, ?, ?, ?, ?, ?, CAST(? AS TEXT), ?)";

  private static final String REMOVE = "DELETE FROM tree WHERE inode = ?";

  /** A row that is removed in the same transaction; its pages stay in the file as free pages. */
  private static final String PADDING =
      "INSERT INTO tree VALUES (-1, 0, 0, 0, 0, 0, '', zeroblob(?))";

  private static final String REMOVE_PADDING = "DELETE FROM tree WHERE inode = -1";

  /** 64 MiB; reached only if the background checkpoints fall behind. */
  private static final int LOG_PAGES_MAX = 16_384;

  /** On a small file system the log reaches its limit at a sixth of it, with pages of 4 KiB. */
  private static final int FILE_SYSTEM_BYTES_PER_LOG_PAGE = 6 * 4096;

  private final Path file;
  private final Durability durability;
  private final LogReserve log;

  /** Replaced when an exclusive connection is no longer needed. */
  private StoreConnection connection;

  /** Set by a failed write and by closing: another store may be using the files then. */
  private boolean retired;

  /** When a commit becomes durable. */
  public enum Durability {
    /** At the next checkpoint: a power failure may lose the last commits (as in pmxcfs). */
    NORMAL,
    /** When the commit returns. */
    FULL
  }

  /**
   * Opens the file, or makes it with mode 0600.
   *
   * @throws IOException when it cannot be opened or is no database
   */
  public SqliteStore(Path file, Durability durability) throws IOException {
    this.file = file;
    this.durability = durability;
    this.log = new LogReserve(file);
    this.connection = open(file, durability);
  }

  private static StoreConnection open(Path file, Durability durability) throws IOException {
    try {
      return StoreConnection.open(
          file, synchronous(durability), statement -> prepare(file, statement));
    } catch (SQLException failure) {
      throw Schema.failed("cannot open", file, failure);
    }
  }

  private static void prepare(Path file, Statement statement) throws SQLException, IOException {
    Schema.check(file, statement);
    statement.execute(SCHEMA);
    statement.execute(EPOCH_SCHEMA);
    long pages = file.toFile().getTotalSpace() / FILE_SYSTEM_BYTES_PER_LOG_PAGE; // 0: unknown
    statement.execute(
        "PRAGMA wal_autocheckpoint = "
            + (pages == 0 ? LOG_PAGES_MAX : Math.min(pages, LOG_PAGES_MAX)));
  }

  private static SynchronousMode synchronous(Durability durability) {
    return switch (durability) {
      case NORMAL -> SynchronousMode.NORMAL;
      case FULL -> SynchronousMode.FULL;
    };
  }

  private IOException failed(String what, SQLException failure) {
    return Schema.failed(what, file, failure);
  }

  /**
   * All rows; none when the file is new.
   *
   * @throws IOException when the file is damaged
   */
  public List<Row> load() throws IOException {
    List<Row> rows = new ArrayList<>();
    load(rows::add);
    return rows;
  }

  /**
   * Streams all rows, so that they need not all be in memory at once.
   *
   * @throws IOException if the file is damaged
   */
  public synchronized void load(Consumer<Row> to) throws IOException {
    try (Statement statement = connection.statement()) {
      read(statement, to, why -> Schema.damaged(file, why));
      connection.endReading();
    } catch (SQLException failure) {
      throw failed("cannot read", failure);
    }
  }

  /** Checks a database and streams its rows. */
  static void read(Statement statement, Consumer<Row> to, Function<String, IOException> damaged)
      throws SQLException, IOException {
    try (ResultSet check = statement.executeQuery("PRAGMA quick_check(1)")) {
      if (check.next() && !"ok".equals(check.getString(1))) {
        throw damaged.apply(check.getString(1));
      }
    }
    try (ResultSet in =
        statement.executeQuery(
            "SELECT inode, parent, version, writer, mtime, type, name, data FROM tree")) {
      while (in.next()) {
        byte[] name = in.getBytes(7);
        if (name == null) {
          throw damaged.apply("an entry has no name");
        }
        to.accept(
            new Row(
                in.getLong(1),
                in.getLong(2),
                in.getLong(3),
                (int) in.getLong(4),
                in.getLong(5) & 0xFFFF_FFFFL,
                in.getInt(6),
                RawText.decode(name),
                in.getBytes(8)));
      }
    }
  }

  /** The version of the stored tree. */
  public synchronized long version() throws IOException {
    try (Statement statement = connection.statement();
        ResultSet in = statement.executeQuery("SELECT version FROM tree WHERE inode = 0")) {
      long version = in.next() ? in.getLong(1) : 0;
      connection.endReading();
      return version;
    } catch (SQLException failure) {
      throw failed("cannot read", failure);
    }
  }

  /**
   * The epoch record of the tree; empty when there is none, or the tree was written by another
   * program since.
   *
   * @throws IOException when the file is damaged
   */
  public synchronized Optional<byte[]> epochRecord() throws IOException {
    try (Statement statement = connection.statement();
        ResultSet in = statement.executeQuery(EPOCH_OF_ROOT)) {
      Optional<byte[]> found = in.next() ? Optional.of(in.getBytes(1)) : Optional.empty();
      connection.endReading();
      return found;
    } catch (SQLException failure) {
      throw failed("cannot read", failure);
    }
  }

  /**
   * Stores the changes atomically in one transaction.
   *
   * @throws IOException if they were not stored
   */
  public synchronized void persist(List<RowChange> changes) throws IOException {
    write(() -> {
      for (RowChange change : changes) {
        apply(change);
      }
    });
  }

  private void apply(RowChange change) throws SQLException {
    switch (change) {
      case RowChange.Put(Row row) -> put(row);
      case RowChange.Remove(long inode) -> {
        PreparedStatement remove = connection.prepared(REMOVE);
        remove.setLong(1, inode);
        remove.executeUpdate();
      }
      case RowChange.Epoch(byte[] record) -> {
        PreparedStatement epoch = connection.prepared(EPOCH_INSERT);
        epoch.setBytes(1, record);
        epoch.executeUpdate();
      }
    }
  }

  private void write(StoreConnection.Work work) throws IOException {
    try {
      connection.write(work);
    } catch (SQLException failure) {
      retired = true;
      if (connection.isExclusive()) {
        close(); // it would lock out the store that replaces this one
      }
      throw failed("cannot write to", failure);
    }
  }

  /**
   * Tests the database with a transaction that changes nothing.
   *
   * @throws IOException if it does not accept writes
   */
  public synchronized void prove() throws IOException {
    write(this::lockForWriting);
  }

  private void lockForWriting() throws SQLException {
    connection.prepared(SAME_ROOT).executeUpdate();
  }

  /** A snapshot of the stored data, which can be copied while the store keeps writing. */
  public synchronized DatabaseSnapshot snapshot() throws IOException {
    if (connection.isExclusive()) {
      throw new IOException("cannot copy the database " + file + ": its file system is full");
    }
    return DatabaseSnapshot.of(file);
  }

  /**
   * How much of the target is left.
   *
   * @param freeBytes of the file system
   */
  public synchronized Reserve reserve(Reserve target, long freeBytes) throws IOException {
    if (retired) {
      return Reserve.NONE;
    }
    try {
      return new Reserve(
          Math.min(target.pageBytes(), freePageBytes(freeBytes)),
          Math.min(target.logBytes(), log.bytes()));
    } catch (SQLException failure) {
      throw failed("cannot read", failure);
    }
  }

  private long freePageBytes(long freeBytes) throws SQLException, IOException {
    long pageBytes = connection.pragma("page_size");
    long allBytes = connection.pragma("page_count") * pageBytes;
    long unusedBytes = connection.pragma("freelist_count") * pageBytes;
    // If the file cannot take the pages that wait in the log, the log is never reused.
    return allBytes - Files.size(file) > freeBytes ? 0 : unusedBytes;
  }

  /**
   * Allocates what is missing of the target, as far as the available space allows.
   *
   * @param availableBytes how much of the file system it may take
   * @throws IOException when that fails; the tree is unchanged
   */
  public synchronized void refill(Reserve target, long availableBytes) throws IOException {
    if (retired) {
      return;
    }
    try {
      if (connection.isExclusive() && availableBytes > 0) {
        connection.close();
        connection = open(file, durability);
      }
      if (target.equals(Reserve.NONE)) {
        log.unlink();
        return;
      }
      log.link();
      long logGrowth = Math.max(0, target.logBytes() - log.bytes());
      if (logGrowth > 0 && logGrowth <= availableBytes) {
        connection.write(() -> {
          lockForWriting();
          log.extendTo(target.logBytes());
        });
      }
      refillPages(target.pageBytes(), availableBytes - logGrowth);
    } catch (SQLException | IOException failure) {
      throw new IOException(
          "cannot reserve space for the database " + file + ": " + ErrorText.describe(failure),
          failure);
    }
  }

  /** Blocks behind the end of the file would not do: each checkpoint truncates the file. */
  private void refillPages(long targetBytes, long availableBytes) throws SQLException, IOException {
    long missing = targetBytes - freePageBytes(Long.MAX_VALUE);
    // A refill rewrites all free pages, so it waits until a quarter of them is used.
    if (missing <= targetBytes / 4 || missing > availableBytes) {
      return;
    }
    connection.write(() -> {
      PreparedStatement padding = connection.prepared(PADDING);
      padding.setLong(1, targetBytes);
      padding.executeUpdate();
      connection.prepared(REMOVE_PADDING).executeUpdate();
    });
    connection.restartLog();
    if (freePageBytes(Long.MAX_VALUE) == 0) {
      throw new IOException(
          "the database cannot reserve space, because it keeps no free pages: disable SQLite's"
              + " auto_vacuum for it");
    }
  }

  private void put(Row row) throws SQLException {
    PreparedStatement put = connection.prepared(PUT);
    put.setLong(1, row.inode());
    put.setLong(2, row.parent());
    put.setLong(3, row.version());
    put.setLong(4, Integer.toUnsignedLong(row.writer()));
    put.setLong(5, row.mtime());
    put.setInt(6, row.type());
    put.setBytes(7, RawText.encode(row.name()));
    put.setBytes(8, row.data());
    put.executeUpdate();
    if (row.inode() == ROOT) {
      PreparedStatement follow = connection.prepared(EPOCH_FOLLOW);
      follow.setLong(1, row.version());
      follow.setLong(2, Integer.toUnsignedLong(row.writer()));
      follow.setLong(3, row.mtime());
      follow.executeUpdate();
    }
  }

  @Override
  public synchronized void close() throws IOException {
    retired = true;
    try {
      connection.close();
    } catch (SQLException failure) {
      throw failed("cannot close", failure);
    }
  }
}
