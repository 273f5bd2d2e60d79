package org.quorate.clusterfs.daemon;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import org.quorate.clusterfs.Command;
import org.quorate.clusterfs.CorosyncConfRule;
import org.quorate.corosync.conf.CorosyncText;
import org.quorate.corosync.conf.InvalidConf;
import org.quorate.model.Message;
import org.quorate.model.io.DurableFile;
import org.quorate.model.io.ErrorText;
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

  /** A rejected file may only lack a key file or a name in DNS, so it is tested again. */
  private static final Duration RETEST = Duration.ofSeconds(30);

  /**
   * A file that cannot be tested or written, on a full disk for example, is tried again after this
   * time.
   */
  private static final Duration RETRY = Duration.ofSeconds(5);

  /** The number of the newest command; only that one is tried again. */
  private final AtomicLong commands = new AtomicLong();

  /** Whether the local file was rejected and has not been replaced; only for {@link #thread}. */
  private boolean localRejected;

  private final Path file;
  private final CorosyncProgram corosync;
  private final Repair repair;
  private final Runnable reloaded;
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("corosync-conf").factory());

  /**
   * @param corosync validates a configuration, and reloads Corosync's own
   * @param reloaded called after a reload
   */
  CorosyncConfFile(Path file, CorosyncProgram corosync, Repair repair, Runnable reloaded) {
    this.repair = repair;
    this.file = file;
    this.corosync = corosync;
    this.reloaded = reloaded;
  }

  /** What the repair of an invalid local file needs. */
  interface Repair {
    /** Earlier contents of the cluster's file, the preferred one first. */
    List<byte[]> earlierVersions();

    /** Called when this valid file has replaced an invalid one, or is no longer rejected. */
    void repaired(byte[] conf) throws IOException, InterruptedException;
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
      carryOut(command, number);
    } catch (IOException failed) {
      if (first) {
        LOG.error("cannot update {}, will retry: {}", file, ErrorText.describe(failed));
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
      LOG.error("{} cannot be {}: {}", file, done, ErrorText.describe(failed));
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

  private void carryOut(Command.WriteCorosyncConf command, long number)
      throws IOException, InterruptedException {
    byte[] text = CorosyncText.of(command.text());
    Optional<String> error = corosync.validator().error(text).map(Message::text);
    Optional<byte[]> local = local();
    if (error.isPresent()) {
      LOG.error(
          "version {} of corosync.conf is not applied, because Corosync could not restart with it: {}. Correct /etc/pve/corosync.conf and increment its config_version",
          command.configVersion(),
          error.get());
      if (local.isPresent() && isInvalid(local.get())) {
        localRejected = true;
        revert(local.get());
      }
      retestLater(command, number);
    } else if (local.isEmpty()) {
      install(text, false);
    } else if (!Arrays.equals(text, local.get())) {
      update(local.get(), text, command);
    } else if (localRejected) {
      localRejected = false;
      LOG.info("Corosync accepts {} now", file);
      surely("loaded", () -> repair.repaired(text));
    }
  }

  private void update(byte[] local, byte[] valid, Command.WriteCorosyncConf command)
      throws IOException, InterruptedException {
    boolean newer = CorosyncConfRule.replaces(valid, Optional.of(local));
    // A running Corosync is about to be reloaded by the writer's node, so a slow test of the old
    // file must not delay the new one.
    boolean routine =
        newer
            && CorosyncConfRule.version(local) < command.configVersion()
            && corosync.version().getAsLong() != 0;
    if (!routine && (newer || new InvalidConf(local).mayBeReplacedBy(valid)) && isInvalid(local)) {
      replaceInvalid(local, valid);
    } else if (newer) {
      install(valid, command.reload());
    } else {
      LOG.warn(
          "{} stays at version {}, because /etc/pve/corosync.conf has the lower version {}:"
              + " raise config_version in /etc/pve/corosync.conf",
          file,
          CorosyncConfRule.version(local),
          command.configVersion());
    }
  }

  /** A file without a verdict is not repaired. */
  private boolean isInvalid(byte[] local) {
    try {
      return corosync.validator().error(local).isPresent();
    } catch (IOException unknown) {
      LOG.warn("{}: {}", file, ErrorText.describe(unknown));
      return false;
    }
  }

  /** Without Corosync, the cluster's file cannot be corrected: return to its last valid version. */
  private void revert(byte[] local) throws IOException, InterruptedException {
    InvalidConf invalid = new InvalidConf(local);
    for (byte[] earlier : repair.earlierVersions()) {
      if (corosync.validator().error(earlier).isEmpty()) {
        if (invalid.mayBeReplacedBy(earlier)) {
          // The rejection may have been temporary, as during a DNS outage.
          long running = corosync.version().getAsLong();
          if ((running == 0 || running != CorosyncConfRule.version(local)) && isInvalid(local)) {
            replaceInvalid(local, earlier);
          }
          return;
        }
        break;
      }
    }
    LOG.error(
        "Corosync cannot start with {}, and no earlier version can replace it: see 'pvecm status'",
        file);
  }

  private void replaceInvalid(byte[] invalid, byte[] valid)
      throws IOException, InterruptedException {
    Path kept = file.resolveSibling(file.getFileName() + ".invalid");
    DurableFile.write(kept, invalid);
    LOG.warn("Corosync cannot start with {}: replacing it, and keeping it as {}", file, kept);
    install(valid, false);
    surely("loaded", () -> repair.repaired(valid));
    reloaded.run();
  }

  private void retestLater(Command.WriteCorosyncConf command, long number) {
    var unused = thread.schedule(() -> retest(command, number), RETEST.toMillis(), MILLISECONDS);
  }

  private void retest(Command.WriteCorosyncConf command, long number) {
    if (number != commands.get() || !Files.exists(file)) {
      return;
    }
    if (isInvalid(CorosyncText.of(command.text()))) {
      retestLater(command, number);
    } else {
      attempt(command, number, false);
    }
  }

  private void install(byte[] text, boolean reload) throws IOException, InterruptedException {
    Path fresh = file.resolveSibling(file.getFileName() + ".new");
    try (DurableFile.Staged staged = DurableFile.stage(file, fresh, text)) {
      Files.setPosixFilePermissions(fresh, PosixFilePermissions.fromString("rw-r--r--"));
      staged.commit();
    }
    localRejected = false;
    LOG.info("updated {} to the cluster's version {}", file, CorosyncConfRule.version(text));
    if (reload) {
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
