package org.quorate.clusterfs.space;

import static java.util.concurrent.TimeUnit.SECONDS;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.quorate.clusterfs.client.DatabaseSpace;
import org.quorate.clusterfs.sqlite.Reserve;
import org.quorate.clusterfs.sqlite.SqliteStore;
import org.quorate.model.io.ErrorText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks the database's file system periodically, refills the reserve and reports shortages. */
public final class SpaceMonitor implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SpaceMonitor.class);

  /** A check costs a few system calls, and asks SQLite only after a write. */
  private static final int CHECK_SECONDS = 2;

  /** A refill that fails although there is free space (a quota, say) fails again. */
  private static final int CHECKS_AFTER_FAILURE = 150;

  /** During a shortage the published metrics are renewed once a minute. */
  private static final int CHECKS_PER_PUBLICATION = 30;

  /** These write every change to new blocks, so blocks that a file holds guarantee nothing. */
  private static final Set<String> COPY_ON_WRITE =
      Set.of("zfs", "btrfs", "bcachefs", "f2fs", "nilfs2");

  private final SqliteStore store;
  private final FileStore fileSystem;
  private final Reserve target;
  private final SpaceAlarm alarm;
  private final Consumer<String> warn;
  private final Consumer<DatabaseSpace> publish;
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("database-space").factory());

  /** The result of the last check; null before the first, and when it failed. */
  private volatile @Nullable DatabaseSpace latest;

  /** The level that the other nodes know; null before the first check. */
  private DatabaseSpace.@Nullable Level published;

  /** The number of checks so far; the two fields below count in it. */
  private long checks;

  private long nextRefill;
  private long nextPublication;

  /**
   * @param directory of the database
   * @param reserve whether the settings allow a reserve
   * @param warn writes to the cluster log
   * @param publish publishes the state to the other nodes
   * @throws IOException if the file system cannot be determined
   */
  public SpaceMonitor(
      SqliteStore store,
      Path directory,
      boolean reserve,
      Consumer<String> warn,
      Consumer<DatabaseSpace> publish)
      throws IOException {
    this.store = store;
    this.warn = warn;
    this.publish = publish;
    fileSystem = Files.getFileStore(directory);
    long totalBytes = fileSystem.getTotalSpace();
    if (totalBytes == 0) {
      throw new IOException("the file system reports no size");
    }
    String noReserve = whyNoReserve(reserve, fileSystem.type());
    target = noReserve.isEmpty() ? Reserve.forFileSystem(totalBytes) : Reserve.NONE;
    alarm = new SpaceAlarm(directory.toString(), totalBytes, target, noReserve);
  }

  private static String whyNoReserve(boolean wanted, String type) {
    if (!wanted) {
      return "quorate.clusterfs.reserve is off";
    }
    return COPY_ON_WRITE.contains(type)
        ? type + " is copy-on-write, so a file cannot reserve space"
        : "";
  }

  /** Returns when the reserve is allocated, if there is space for it. */
  public void start() {
    refill();
    measure();
    var unused = thread.scheduleWithFixedDelay(this::check, 0, CHECK_SECONDS, SECONDS);
  }

  /** Empty when it is not known. */
  public Optional<DatabaseSpace> latest() {
    return Optional.ofNullable(latest);
  }

  private void check() {
    checks++;
    try {
      refill();
      measure();
      latest().ifPresent(this::report);
    } catch (RuntimeException | Error failed) { // the executor would cancel all further checks
      LOG.warn("cannot check the free space", failed);
    }
  }

  private void refill() {
    if (checks < nextRefill) {
      return;
    }
    try {
      store.refill(target, fileSystem.getUsableSpace() - SpaceAlarm.FULL_BYTES);
    } catch (IOException failed) {
      nextRefill = checks + CHECKS_AFTER_FAILURE;
      LOG.warn("{}", ErrorText.describe(failed));
    }
  }

  private void measure() {
    try {
      long freeBytes = fileSystem.getUsableSpace();
      latest = alarm.rate(freeBytes, store.reserve(target, freeBytes));
    } catch (IOException failed) {
      if (latest != null) {
        LOG.warn(
            "cannot determine the free space for the database: {}", ErrorText.describe(failed));
      }
      latest = null;
    }
  }

  private void report(DatabaseSpace space) {
    alarm
        .logEntry(space)
        .ifPresent(entry -> {
          LOG.warn("{}", entry);
          warn.accept(entry);
        });
    boolean outdated = space.level() != DatabaseSpace.Level.OK && checks >= nextPublication;
    if (space.level() != published || outdated) {
      published = space.level();
      nextPublication = checks + CHECKS_PER_PUBLICATION;
      publish.accept(space);
    }
  }

  /** A check in progress ends by itself: a closed store is not refilled. */
  @Override
  public void close() {
    thread.shutdown();
  }
}
