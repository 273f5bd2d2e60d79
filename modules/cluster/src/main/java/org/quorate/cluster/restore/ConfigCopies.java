package org.quorate.cluster.restore;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.quorate.cluster.config.ClusterState;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.sqlite.SavedDatabase;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.io.ErrorText;

/**
 * Saves this node's configuration database.
 *
 * @param database normally {@code /var/lib/pve-cluster/config.db}
 */
public record ConfigCopies(
    Path database, Path etcPve, ClusterState.Source state, InstantSource clock) {
  private static final DateTimeFormatter STAMP =
      DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss.SSS'Z'").withZone(ZoneOffset.UTC);
  private static final String BEFORE_RESTORE = "config.db.before-restore-";

  /**
   * A restore is often repeated for single guests; the copy before the first run must outlast that.
   */
  private static final int BEFORE_RESTORE_MAX = 20;

  /**
   * A new copy.
   *
   * @param warning empty if the node had the cluster's latest state
   */
  public record SavedConfiguration(String file, int files, String warning) {}

  /** Saves to a new file, or into a directory under a name with the time. It needs no quorum. */
  public SavedConfiguration save(Path target) {
    Path file =
        Files.isDirectory(target)
            ? target.resolve("quorate-config-" + STAMP.format(clock.instant()) + ".db")
            : target;
    try {
      Path directory = file.resolveSibling("");
      if (!Files.isDirectory(directory)) {
        throw new IOException("its directory does not exist");
      }
      if (directory.toRealPath().startsWith(etcPve)) {
        throw new IOException("choose a place outside " + etcPve);
      }
      if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
        throw new IOException("it already exists. Name a new file, or a directory");
      }
      String warning =
          isCurrent()
              ? ""
              : "this node is not in sync with a quorate cluster, so the copy may lack the latest changes";
      return new SavedConfiguration(file.toString(), SavedDatabase.save(database, file), warning);
    } catch (IOException failed) {
      throw new Refused(
          Message.of(
              "config-restore.not-saved",
              "cannot save the configuration to '{file}': {cause}",
              file,
              ErrorText.message(failed)),
          failed);
    }
  }

  /**
   * The configuration for a backup.
   *
   * @param name of the cluster, or of a standalone node
   * @param stream the parts of a {@link ConfigStream}
   */
  public record Current(String name, List<ByteBuffer> stream) {}

  /**
   * Refuses an outdated state, which would displace better backups.
   *
   * @param encrypted whether the backup is, and may thus have secrets
   */
  public Current current(boolean encrypted) throws IOException {
    if (!isCurrent()) {
      throw new Refused(
          Message.of(
              "config-backup.not-current",
              "cannot back up the cluster configuration: this node is not in sync with a quorate cluster. See 'pvecm status'"));
    }
    ClusterInfo info = state.info();
    SortedMap<String, byte[]> files = SavedDatabase.currentFiles(database);
    return new Current(
        info.clustered() ? info.cluster() : info.node().value(),
        encrypted ? ConfigStream.encode(files) : ConfigStream.encodeWithoutSecrets(files));
  }

  private boolean isCurrent() {
    try {
      ClusterInfo info = state.info();
      return info.quorate() && (info.synced() || !info.clustered());
    } catch (IOException stopped) {
      return false;
    }
  }

  /** Saves the state that a restore is about to change. */
  public void saveBeforeRestore(Progress log) throws IOException {
    Path directory =
        Files.createDirectories(
            database.resolveSibling("backup"),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    Path saved = directory.resolve(BEFORE_RESTORE + STAMP.format(clock.instant()));
    log.line("saved the present configuration to " + save(saved).file());
    prune(directory, saved);
  }

  /** The new copy stays whatever its name: this clock or an earlier one may be wrong. */
  static void prune(Path directory, Path saved) throws IOException {
    try (Stream<Path> all = Files.list(directory)) {
      for (Path old :
          all.filter(file -> String.valueOf(file.getFileName()).startsWith(BEFORE_RESTORE))
              .filter(file -> !file.equals(saved))
              .sorted(Comparator.reverseOrder())
              .skip(BEFORE_RESTORE_MAX - 1)
              .toList()) {
        Files.deleteIfExists(old);
      }
    }
  }
}
