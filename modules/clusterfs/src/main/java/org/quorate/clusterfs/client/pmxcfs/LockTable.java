package org.quorate.clusterfs.client.pmxcfs;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Optional;
import org.quorate.clusterfs.client.LockHolder;
import org.quorate.clusterfs.sqlite.IndexSpace;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.io.ErrorText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.sqlite.SQLiteConfig;

/**
 * Finds the holder of a lock, which its directory does not show: the file system's database names
 * the node that acquired or last refreshed it. The database is opened read-only, for one query at a
 * time.
 *
 * <p>The lock of a node that is proven off is broken by removing its directory, which any node may
 * do. To avoid hitting a new holder, this happens under a separate lock, after a check of the
 * holder that is ordered after all earlier changes under that lock.
 */
final class LockTable {
  private static final Logger LOG = LoggerFactory.getLogger(LockTable.class);
  private static final String LOCKS = "priv/lock/";
  private static final String BREAKING = "quorate-break";

  /** A lock lives for 120 s, so a holder that was paused for this long can no longer rely on it. */
  private static final Duration BREAKING_MAX = Duration.ofSeconds(20);

  private static final int BUSY_MS = 2_000;

  private static final String HOLDER =
      "SELECT held.writer, held.inode, held.version, held.mtime FROM tree held JOIN tree locks ON"
          + " held.parent = locks.inode JOIN tree priv ON locks.parent = priv.inode WHERE held.name"
          + " = ? AND held.inode <> 0 AND locks.name = 'lock' AND priv.name = 'priv' AND"
          + " priv.parent = 0";

  private final Path etcPve;
  private final Path database;

  LockTable(Path etcPve, Path database) {
    this.etcPve = etcPve;
    this.database = database;
  }

  Optional<LockHolder> holder(String path) throws IOException {
    if (!path.startsWith(LOCKS) || path.indexOf('/', LOCKS.length()) >= 0) {
      throw new InvalidInput(
          Message.of(
              "clusterfs.not-a-lock",
              "'{path}' is not a lock: locks are directories in {locks}",
              path,
              LOCKS));
    }
    return Files.isDirectory(etcPve.resolve(path))
        ? recorded(path.substring(LOCKS.length()))
        : Optional.empty();
  }

  /**
   * Warms up by querying a nonexistent lock. The first query loads the database driver, which takes
   * most of a second and would otherwise delay the recovery of a lost node's guests.
   */
  void prepare() throws IOException {
    var unused = recorded("");
  }

  private Connection open() throws IOException, SQLException {
    IndexSpace.requireToRead(database);
    SQLiteConfig reading = new SQLiteConfig();
    reading.setReadOnly(true);
    reading.setBusyTimeout(BUSY_MS);
    return reading.createConnection("jdbc:sqlite:" + database);
  }

  private Optional<LockHolder> recorded(String name) throws IOException {
    try (Connection connection = open();
        PreparedStatement question = connection.prepareStatement(HOLDER)) {
      question.setString(1, name);
      try (ResultSet row = question.executeQuery()) {
        return row.next() ? Optional.of(read(row)) : Optional.empty();
      }
    } catch (SQLException failed) {
      throw new IOException(
          "cannot determine the holder of " + LOCKS + name + ": " + ErrorText.describe(failed),
          failed);
    }
  }

  private static LockHolder read(ResultSet row) throws SQLException {
    long refreshed = row.getLong(4);
    String state = row.getLong(2) + " " + row.getLong(3) + " " + row.getLong(1) + " " + refreshed;
    return new LockHolder((int) row.getLong(1), digest(state), Instant.ofEpochSecond(refreshed));
  }

  private static String digest(String state) {
    try {
      return HexFormat.of()
          .formatHex(
              MessageDigest.getInstance("SHA-256").digest(state.getBytes(StandardCharsets.UTF_8)));
    } catch (NoSuchAlgorithmException everyPlatformHasIt) {
      throw new IllegalStateException(everyPlatformHasIt);
    }
  }

  boolean breakLock(String path, String digest) throws IOException {
    Path breaking = etcPve.resolve(LOCKS + BREAKING);
    long beganNs = System.nanoTime();
    try {
      Files.createDirectory(breaking);
    } catch (FileAlreadyExistsException another) {
      askToDrop(breaking);
      return false;
    }
    try {
      boolean same = holder(path).filter(now -> now.digest().equals(digest)).isPresent();
      if (!same || isLate(beganNs)) {
        return false;
      }
      Files.delete(etcPve.resolve(path));
      return true;
    } catch (NoSuchFileException gone) {
      return false;
    } finally {
      if (!isLate(beganNs)) {
        Files.deleteIfExists(breaking);
      }
    }
  }

  private static boolean isLate(long beganNs) {
    return System.nanoTime() - beganNs > BREAKING_MAX.toNanos();
  }

  /**
   * Requests the removal of a dead node's lock once it has expired; the request returns an error
   * either way.
   */
  private static void askToDrop(Path lock) {
    try {
      Files.setLastModifiedTime(lock, FileTime.from(Instant.EPOCH));
    } catch (IOException refused) {
      LOG.debug("requested the release of {}: {}", lock, ErrorText.describe(refused));
    }
  }
}
