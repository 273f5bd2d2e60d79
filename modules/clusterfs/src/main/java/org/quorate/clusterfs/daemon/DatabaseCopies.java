package org.quorate.clusterfs.daemon;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import org.quorate.clusterfs.sqlite.DatabaseSnapshot;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Backups of the database taken before a sync overwrites it, {@code
 * config.db.before-sync-20261122T101500.123Z}, in a directory of mode 0700. A failed backup is
 * logged as an error and stops nothing, since the cluster's data is authoritative.
 */
final class DatabaseCopies implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DatabaseCopies.class);

  /** Each may be 128 MiB; older backups are rarely useful. */
  static final int COPIES_MAX = 5;

  private static final String PREFIX = "config.db.before-sync-";
  private static final String FAILED =
      "cannot back up the /etc/pve database before synchronizing with the cluster";
  private static final String UNFINISHED = ".unfinished";

  private static final DateTimeFormatter NAME =
      DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss.SSS'Z'").withZone(ZoneOffset.UTC);

  /** Copies being written at once; the next sync waits for one of them. */
  private static final int UNDER_WAY_MAX = 2;

  private final Path directory;
  private final Source database;
  private final InstantSource clock;
  private final Semaphore underWay = new Semaphore(UNDER_WAY_MAX);
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(Thread.ofPlatform().name("database-copy").factory());

  /** Takes a snapshot of the database without blocking for long. */
  interface Source {
    DatabaseSnapshot snapshot() throws IOException;
  }

  DatabaseCopies(Path directory, Source database, InstantSource clock) {
    this.directory = directory;
    this.database = database;
    this.clock = clock;
  }

  /**
   * Takes a snapshot of the database and writes it on another thread, so that a sync does not wait.
   */
  void keep() {
    underWay.acquireUninterruptibly();
    try {
      DatabaseSnapshot snapshot = database.snapshot();
      String name = PREFIX + NAME.format(clock.instant());
      thread.execute(() -> {
        try (snapshot) {
          write(snapshot, directory.resolve(name));
        } catch (IOException failed) {
          LOG.error(FAILED, failed);
        } finally {
          underWay.release();
        }
      });
    } catch (IOException | RejectedExecutionException failed) {
      underWay.release();
      LOG.error(FAILED, failed);
    }
  }

  private void write(DatabaseSnapshot snapshot, Path copy) throws IOException {
    Files.createDirectories(
        directory,
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    Path unfinished = copy.resolveSibling(copy.getFileName() + UNFINISHED);
    snapshot.copyTo(unfinished);
    Files.move(unfinished, copy);
    LOG.info("backed up the /etc/pve database to {} before synchronizing with the cluster", copy);
    removeOld();
  }

  /** Removes all but the newest backups, and incomplete ones left by a killed daemon. */
  private void removeOld() throws IOException {
    List<Path> copies = new ArrayList<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, PREFIX + "*")) {
      for (Path file : files) {
        if (file.toString().endsWith(UNFINISHED)) {
          Files.delete(file);
        } else {
          copies.add(file);
        }
      }
    }
    copies.sort(null);
    for (Path old : copies.subList(0, Math.max(0, copies.size() - COPIES_MAX))) {
      Files.delete(old);
    }
  }

  /** Waits for copies that are being written. */
  @Override
  public void close() {
    thread.close();
  }
}
