package org.quorate.cluster.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.quorate.corosync.conf.CorosyncConf;
import org.quorate.corosync.conf.CorosyncText;
import org.quorate.corosync.validation.ConfValidator;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.io.DurableFile;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.model.io.ReadLimit;
import org.quorate.tree.batch.ReplicatedWrite;

/**
 * The files that make a node a member.
 *
 * @param etcPve /etc/pve
 * @param etcCorosync /etc/corosync
 * @param database /var/lib/pve-cluster
 * @param validator tests every new corosync.conf before it is written
 */
public record ClusterFiles(Path etcPve, Path etcCorosync, Path database, ConfValidator validator) {
  /** corosync-keygen(8) makes 2048 bits; corosync refuses fewer than 1024. */
  private static final int AUTH_KEY_BYTES = 256;

  /** Readable by root only. */
  public static final Set<PosixFilePermission> SECRET =
      PosixFilePermissions.fromString("r--------");

  private static final List<String> DATABASE =
      List.of("config.db", "config.db-wal", "config.db-shm");

  /** Marks a backup that contains the node's complete database. */
  private static final String BACKUP_COMPLETE = "complete";

  /** Marks in a backup that the files now in the database's place are the node's own. */
  private static final String CLEARED = "returning";

  private static final Set<PosixFilePermission> PUBLIC =
      PosixFilePermissions.fromString("rw-r--r--");
  private static final DateTimeFormatter STAMP =
      DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss").withZone(ZoneOffset.UTC);

  public static final ClusterFiles OF_THIS_NODE =
      new ClusterFiles(
          Path.of("/etc/pve"),
          Path.of("/etc/corosync"),
          Path.of("/var/lib/pve-cluster"),
          ConfValidator.installed());

  /** Files that this host's Corosync does not read, and therefore cannot test. */
  public ClusterFiles(Path etcPve, Path etcCorosync, Path database) {
    this(etcPve, etcCorosync, database, ConfValidator.NONE);
  }

  public Path sharedConf() {
    return etcPve.resolve("corosync.conf");
  }

  public Path localConf() {
    return etcCorosync.resolve("corosync.conf");
  }

  public Path authKey() {
    return etcCorosync.resolve("authkey");
  }

  /** Exists while this node has a new {@link #authKey} that not all nodes may have. */
  public Path keySwitch() {
    return etcCorosync.resolve("authkey.replaced");
  }

  /** The cluster's configuration as this node knows it: the shared one, else Corosync's own. */
  public Optional<CorosyncConf> conf() throws IOException {
    for (Path file : new Path[] {sharedConf(), localConf()}) {
      if (Files.exists(file)) {
        return Optional.of(CorosyncConf.parse(ReadLimit.DEFAULT.readBytes(file)))
            .filter(conf -> !conf.isExample());
      }
    }
    return Optional.empty();
  }

  /** What Corosync itself reads; empty on a node without cluster. */
  public Optional<byte[]> local() throws IOException {
    try {
      return Optional.of(ReadLimit.DEFAULT.readBytes(localConf()));
    } catch (NoSuchFileException alone) {
      return Optional.empty();
    }
  }

  /** The cluster for which this node's Corosync is set up. */
  public Optional<CorosyncConf> localCluster() throws IOException {
    return local().map(CorosyncConf::parse).filter(conf -> !conf.isExample());
  }

  /**
   * Replaces Corosync's local configuration.
   *
   * @param version of the current one
   * @return the backup path of the current one
   */
  public Path replaceLocal(long version, byte[] conf) throws IOException {
    requireValid(conf);
    Path kept = etcCorosync.resolve("corosync.conf.version-" + Long.toUnsignedString(version));
    Files.copy(localConf(), kept, StandardCopyOption.REPLACE_EXISTING);
    DurableFile.write(localConf(), conf, PUBLIC);
    return kept;
  }

  /** For a new cluster. Changes of a running one go through {@link QuorumGuard}. */
  public void writeShared(CorosyncConf conf) throws IOException {
    Optional<Message> error = validator.error(CorosyncText.of(conf.bytes()));
    if (error.isPresent()) {
      throw new Refused(
          Message.of(
              "corosync.would-not-start",
              "cannot change corosync.conf, because Corosync could not start with the result: {error}. Correct the command or {file}",
              error.get(),
              sharedConf()));
    }
    ReplicatedWrite.replace(sharedConf(), conf.bytes());
  }

  /** The test of the file needs the key, which therefore stays if the file is invalid. */
  public void writeLocal(byte[] conf, byte[] authKey) throws IOException {
    Files.createDirectories(etcCorosync);
    DurableFile.write(authKey(), authKey, SECRET);
    requireValid(conf);
    DurableFile.write(localConf(), conf, PUBLIC);
  }

  private void requireValid(byte[] conf) throws IOException {
    Optional<Message> error = validator.error(conf);
    if (error.isPresent()) {
      throw new ExplainedIOException(
          Message.of(
              "corosync.would-not-start-here",
              "Corosync cannot start with the new corosync.conf on this node: {error}",
              error.get()));
    }
  }

  /** Removes Corosync's local configuration and its key. */
  public void removeLocal() throws IOException {
    Files.deleteIfExists(localConf());
    Files.deleteIfExists(authKey());
    Files.deleteIfExists(keySwitch());
  }

  /** A key for Corosync, as corosync-keygen(8) makes it. */
  public static byte[] newAuthKey() {
    byte[] key = new byte[AUTH_KEY_BYTES];
    new SecureRandom().nextBytes(key);
    return key;
  }

  /** The backup directory for the files of a node that joins a cluster. */
  public Path backupFor(Instant now) {
    return database.resolve("backup").resolve("before-join-" + STAMP.format(now));
  }

  /** Moves the configuration of a cluster that has removed this node to the backup. */
  public void moveMembershipToBackup(Path backup) throws IOException {
    Files.createDirectories(backup);
    for (Path file : List.of(authKey(), localConf())) {
      if (Files.exists(file)) {
        Files.copy(file, backup.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
      }
    }
    removeLocal();
  }

  /** Reverts {@link #moveMembershipToBackup}; returns whether there was anything to restore. */
  public boolean restoreMembership(Path backup) throws IOException {
    Path conf = backup.resolve(localConf().getFileName());
    Path key = backup.resolve(authKey().getFileName());
    if (!Files.exists(conf) || !Files.exists(key)) {
      return false;
    }
    DurableFile.write(authKey(), ReadLimit.DEFAULT.readBytes(key), SECRET);
    DurableFile.write(localConf(), ReadLimit.DEFAULT.readBytes(conf), PUBLIC);
    return true;
  }

  /**
   * Moves the node's own database to the backup, to receive the cluster's. May be repeated after a
   * crash.
   */
  public void moveDatabaseToBackup(Path backup) throws IOException {
    Files.createDirectories(backup);
    if (!Files.exists(backup.resolve(BACKUP_COMPLETE))) {
      moveDatabase(database, backup);
      Files.createFile(backup.resolve(BACKUP_COMPLETE));
    }
  }

  /** Reverts {@link #moveDatabaseToBackup}. May be repeated after a crash. */
  public void restoreDatabase(Path backup) throws IOException {
    if (Files.exists(backup.resolve(BACKUP_COMPLETE)) && !Files.exists(backup.resolve(CLEARED))) {
      for (String name : DATABASE) {
        Files.deleteIfExists(database.resolve(name)); // the cluster's
      }
      Files.createFile(backup.resolve(CLEARED));
    }
    moveDatabase(backup, database);
    Files.deleteIfExists(backup.resolve(BACKUP_COMPLETE));
    Files.deleteIfExists(backup.resolve(CLEARED));
  }

  private static void moveDatabase(Path from, Path to) throws IOException {
    for (String name : DATABASE) {
      if (Files.exists(from.resolve(name))) {
        Files.move(from.resolve(name), to.resolve(name), StandardCopyOption.REPLACE_EXISTING);
      }
    }
  }
}
