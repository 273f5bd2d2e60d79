package org.quorate.clusterfs.daemon;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import org.quorate.clusterfs.Command;
import org.quorate.clusterfs.CorosyncConfRule;
import org.quorate.corosync.conf.CorosyncText;
import org.quorate.model.io.DurableFile;
import org.quorate.model.io.ReadLimit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this node's corosync.conf equal to the cluster's. It has its own thread, because a reload
 * blocks and must not delay the engine. Source: docs/internals/pmxcfs-protocol.md, section 9.
 */
final class CorosyncConfFile implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CorosyncConfFile.class);

  /** Time for every node to have written its file before Corosync reads them all. */
  private static final Duration BEFORE_RELOAD = Duration.ofSeconds(1);

  /** By then Corosync runs with a new file on each node that wrote it in time. */
  private static final Duration LATE = Duration.ofSeconds(4);

  /**
   * After this many failed reloads, Corosync is rejecting the file for a reason that its log names.
   */
  private static final int RELOADS = 3;

  /** A file that cannot be written, on a full disk for example, is tried again after this time. */
  private static final Duration RETRY = Duration.ofSeconds(5);

  /** The number of the newest command; only that one is tried again. */
  private final AtomicLong commands = new AtomicLong();

  private final Path file;
  private final CorosyncProgram corosync;
  private final Runnable reloaded;
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("corosync-conf").factory());

  /**
   * @param corosync validates a configuration, and reloads Corosync's own
   * @param reloaded called after a reload
   */
  CorosyncConfFile(Path file, CorosyncProgram corosync, Runnable reloaded) {
    this.file = file;
    this.corosync = corosync;
    this.reloaded = reloaded;
  }

  private interface Work {
    void run() throws IOException, InterruptedException;
  }

  void follow(Command.WriteCorosyncConf command) {
    long number = commands.incrementAndGet();
    thread.execute(() -> attempt(command, number, true));
  }

  private void attempt(Command.WriteCorosyncConf command, long number, boolean first) {
    if (!first && number != commands.get()) {
      return;
    }
    try {
      carryOut(command);
    } catch (IOException failed) {
      if (first) {
        LOG.error("cannot write {}, will retry: {}", file, failed.getMessage());
      }
      var unused =
          thread.schedule(() -> attempt(command, number, false), RETRY.toMillis(), MILLISECONDS);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }

  private void surely(String done, Work work) {
    try {
      work.run();
    } catch (IOException failed) {
      LOG.error("{} cannot be {}: {}", file, done, failed.getMessage());
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }

  /** Schedules a check whether Corosync reloaded before the new file was written. */
  private void lookLater(int reloads) {
    if (reloads < RELOADS) {
      var unused =
          thread.schedule(
              () -> surely("loaded", () -> catchUp(reloads)), LATE.toMillis(), MILLISECONDS);
    }
  }

  private void catchUp(int reloads) throws IOException, InterruptedException {
    long running = corosync.version().getAsLong();
    long wanted = local().map(CorosyncConfRule::version).orElse(0L);
    if (running > 0 && running < wanted) {
      LOG.info("corosync is still running with version {} of {}: reloading it", running, file);
      corosync.reload();
      reloaded.run();
      lookLater(reloads + 1);
    }
  }

  private void carryOut(Command.WriteCorosyncConf command)
      throws IOException, InterruptedException {
    Optional<byte[]> local = local();
    byte[] text = CorosyncText.of(command.text());
    if (!CorosyncConfRule.replaces(text, local)) {
      long ours = local.map(CorosyncConfRule::version).orElse(0L);
      if (ours > command.configVersion()) {
        LOG.warn(
            "{} stays at version {}, because /etc/pve/corosync.conf has the lower version {}:"
                + " raise config_version in /etc/pve/corosync.conf",
            file,
            ours,
            command.configVersion());
      }
      return;
    }
    Path fresh = file.resolveSibling(file.getFileName() + ".new");
    try (DurableFile.Staged staged = DurableFile.stage(file, fresh, text)) {
      Files.setPosixFilePermissions(fresh, PosixFilePermissions.fromString("rw-r--r--"));
      Optional<String> error = corosync.error(fresh);
      if (error.isPresent()) {

        LOG.error(
            "version {} of corosync.conf is not applied, because Corosync could not restart with"
                + " it: {}. Correct /etc/pve/corosync.conf and increment its config_version",
            command.configVersion(),
            error.get());
        return;
      }
      staged.commit();
    }
    LOG.info("updated {} to the cluster's version {}", file, command.configVersion());
    if (command.reload() && local.isPresent()) {
      Thread.sleep(BEFORE_RELOAD);
      corosync.reload();
    }
    reloaded.run();
    lookLater(0);
  }

  private Optional<byte[]> local() throws IOException {
    try {
      return Optional.of(ReadLimit.DEFAULT.readBytes(file));
    } catch (NoSuchFileException none) {
      return Optional.empty();
    }
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
