package org.quorate.storage;

import java.time.ZoneId;
import java.util.Optional;
import org.quorate.datastore.BackupId;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;

/**
 * A file on a storage other than a guest disk: an ISO image, template, backup or snippet.
 *
 * @param bytes its length
 * @param changedSeconds its modification time, in seconds since 1970
 * @param notes a backup's notes; may be empty
 * @param kept whether a backup is protected from removal
 */
public record StoredFile(
    VolumeId id,
    Content content,
    long bytes,
    long changedSeconds,
    String notes,
    boolean kept,
    BackupDetails details) {
  public StoredFile(
      VolumeId id, Content content, long bytes, long changedSeconds, String notes, boolean kept) {
    this(id, content, bytes, changedSeconds, notes, kept, BackupDetails.NONE);
  }

  /** Refuses the removal of a protected backup. */
  public void requireUnprotected(NodeName node) {
    if (kept) {
      throw new InvalidInput(
          Message.of(
              "backup.protected",
              "backup '{volume}' is protected: remove the protection first with 'pvesh set /nodes/{node}/storage/{storage}/content/{volume} --protected 0'",
              id,
              node,
              id.storage()));
    }
  }

  /**
   * When it was made, in seconds since 1970. For a backup this is the time in its name, which
   * survives copying and which retention uses.
   */
  public long createdSeconds() {
    if (id.backupId().isPresent()) {
      return id.backupId().get().time().getEpochSecond();
    }
    return BackupName.parse(id.name())
        .filter(_ -> content == Content.BACKUP)
        .map(name -> name.time().atZone(ZoneId.systemDefault()).toEpochSecond())
        .orElse(changedSeconds);
  }

  /**
   * {@code qemu}, {@code lxc} or {@code host}; empty unless it is a backup whose name tells that.
   */
  public Optional<String> backupType() {
    return id.isHostBackup()
        ? Optional.of(BackupId.HOST)
        : BackupName.parse(id.name()).filter(_ -> content == Content.BACKUP).map(BackupName::type);
  }

  /** Proxmox VE's name of its format, derived from the file name. */
  public String format() {
    if (id.backupId().isPresent()) {
      return id.isHostBackup() ? "cluster-config" : "pbs-" + id.backupId().get().type();
    }
    String name = id.name();
    return switch (content) {
      case ISO -> "iso";
      case SNIPPETS -> "snippet";
      case TEMPLATES -> name.replaceFirst(".*\\.tar\\.", "t").replaceFirst(".*\\.", "");
      case BACKUP -> name.replaceFirst(".*?\\.(?=(tar|vma|tgz))", "");
      case IMAGES, ROOTDIR, IMPORT -> name.replaceFirst(".*\\.", "");
    };
  }
}
