package org.quorate.backup.container;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.IntConsumer;
import org.quorate.blocks.CopyProgress;
import org.quorate.blocks.compression.BlockInput;
import org.quorate.blocks.compression.Decompression;
import org.quorate.container.config.ContainerConfig;
import org.quorate.container.config.MountPoint;
import org.quorate.container.rootfs.ArchiveBudget;
import org.quorate.container.rootfs.RootArchive;
import org.quorate.container.rootfs.TarEntry;
import org.quorate.container.rootfs.TarReader;
import org.quorate.container.rootfs.TreeFile;
import org.quorate.container.rootfs.UnpackOptions;
import org.quorate.model.GuestType;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Quoted;
import org.quorate.model.config.FileText;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ReadLimit;
import org.quorate.storage.BackupName;
import org.quorate.storage.archive.BackupArchive.Verification;
import org.quorate.storage.archive.SealedTar;

/**
 * Reads a container's backup: a tar archive, compressed or not, of its configuration and then its
 * tree. See docs/internals/design/0015-backup-format.md.
 */
public final class ContainerArchive {
  /** The name of the first entry. */
  static final String CONFIG = "./etc/vzdump/pct.conf";

  /** The container's firewall rules, which may follow it. */
  static final String FIREWALL = "./etc/vzdump/pct.fw";

  /** No file in /etc/pve is larger. */
  private static final ReadLimit CONFIG_LIMIT = ReadLimit.kibibytes(1024);

  /** Its directories and the firewall rules may precede the configuration, but not the tree. */
  private static final int LEADING_ENTRIES = 8;

  private static final int PERCENT = 100;

  /** The type flag of tar(5). */
  private static final char HARD_LINK = '1';

  private ContainerArchive() {}

  /** Whether the file is a container's backup, by its name or else by its first entries. */
  public static boolean isOne(Path archive) {
    Optional<BackupName> name = BackupName.parse(archive.toString());
    try {
      return name.isPresent()
          ? name.get().type().equals(GuestType.CONTAINER.apiName())
          : leading(archive, CONFIG).isPresent();
    } catch (IOException | InvalidInput other) {
      return false;
    }
  }

  /**
   * The configuration as it is archived. Only {@link #verify} checks it against the digest.
   *
   * @throws InvalidInput if the file is no container's backup
   */
  public static ContainerConfig config(Path archive) throws IOException {
    return ContainerConfig.parse(
        leading(archive, CONFIG)
            .orElseThrow(() ->
                new InvalidInput(
                    Message.of(
                        "ct.backup.wrong-type",
                        "'{archive}' is not a container's backup: it does not begin with {config}. Use 'pct create' for a template, and 'qmrestore' for a VM's backup",
                        archive.getFileName(),
                        CONFIG))));
  }

  static Optional<FileText> firewallRules(Path archive) throws IOException {
    return leading(archive, FIREWALL).map(FileText::of);
  }

  private static Optional<byte[]> leading(Path archive, String name) throws IOException {
    if (!Files.isRegularFile(archive)) {
      throw new InvalidInput(
          Message.of(
              "ct.backup.missing",
              "backup '{archive}' does not exist. List backups with 'pvesm list STORAGE'",
              archive));
    }
    try (InputStream file = Files.newInputStream(archive);
        TarReader entries = new TarReader(file, new ArchiveBudget(UnpackOptions.BACKUP))) {
      for (int count = 0; count < LEADING_ENTRIES; count++) {
        TarEntry entry = entries.next().orElse(null);
        if (entry == null || entry.bytes() > CONFIG_LIMIT.maxBytes()) {
          break;
        }
        if (entry.isFile() && ("." + entry.path()).equals(name)) {
          return Optional.of(entries.content(entry, CONFIG_LIMIT));
        }
      }
      return Optional.empty();
    } catch (IOException failed) {
      throw unreadable(archive, failed);
    }
  }

  /**
   * Reads the whole archive. Without a digest, only its headers and the checksum of its compression
   * are checked.
   *
   * @throws InvalidInput if it is damaged or is no container's backup
   */
  public static Verification verify(Path archive, Progress progress) throws IOException {
    var readable = config(archive);
    IntConsumer percent = CopyProgress.percent("verifying the archive", progress);
    try (InputStream file = Files.newInputStream(archive);
        InputStream expanded = Decompression.of(reporting(file, Files.size(archive), percent));
        SealedTar.Reader sealed = new SealedTar.Reader(expanded);
        TarReader entries = new TarReader(sealed, new ArchiveBudget(UnpackOptions.BACKUP))) {
      long skipped = 0;
      for (Optional<TarEntry> next = entries.next(); next.isPresent(); next = entries.next()) {
        RootArchive.requireInside(next.get());
        if (!canUnpack(next.get()) && skipped++ == 0) {
          progress.warn(
              "a restore skips '%s' and all other paths of more than %d bytes: shorten them"
                  .formatted(Quoted.of(next.get().path()), TreeFile.MAX_PATH));
        }
      }
      return sealed
          .result()
          .orElseThrow(() ->
              new InvalidInput(
                  Message.of(
                      "ct.backup.damaged",
                      "backup '{archive}' is damaged: it does not match its SHA-256 digest. Use another backup or another copy of it",
                      archive)));
    } catch (IOException failed) {
      throw unreadable(archive, failed);
    }
  }

  /** tar archives paths that are too long for it to extract. They must not fail the restore. */
  static boolean canUnpack(TarEntry entry) {
    return fits(entry.path())
        && (entry.type() != HARD_LINK || fits(entry.linkTarget().replaceFirst("^\\.", "")));
  }

  /** A byte that is no UTF-8 was read as the replacement character. */
  private static boolean fits(String path) {
    return path.replace('\uFFFD', '?').getBytes(StandardCharsets.UTF_8).length <= TreeFile.MAX_PATH;
  }

  private static InvalidInput unreadable(Path archive, IOException failed) throws IOException {
    if (failed instanceof InterruptedIOException || Thread.currentThread().isInterrupted()) {
      throw failed;
    }
    return new InvalidInput(
        Message.of(
            "ct.backup.unreadable",
            "cannot read backup '{archive}': {cause}",
            archive,
            ErrorText.message(failed)));
  }

  static InputStream reporting(InputStream file, long bytes, IntConsumer percent) {
    return new BlockInput() {
      private long done;

      @Override
      public int read(byte[] into, int offset, int length) throws IOException {
        int count = file.read(into, offset, length);
        done += Math.max(0, count);
        percent.accept((int) Math.min(PERCENT, done * PERCENT / Math.max(1, bytes)));
        return count;
      }
    };
  }

  /** Why backups leave out the mount point; empty if they include it. */
  public static Optional<Message> exclusion(MountPoint mount) {
    if (mount.hostPath().isPresent()) {
      return Optional.of(Message.of("backup.volume.not-on-storage", "not a storage volume"));
    }
    return mount.backup()
        ? Optional.empty()
        : Optional.of(Message.of("backup.volume.not-selected", "it does not have backup=1"));
  }
}
