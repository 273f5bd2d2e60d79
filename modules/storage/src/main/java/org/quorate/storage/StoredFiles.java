package org.quorate.storage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.quorate.model.GuestType;
import org.quorate.model.VmId;

/** What a storage holds besides disks: the files of a directory, or the backups of a datastore. */
public interface StoredFiles {
  /** Those of one content type, ordered by name. A damaged one is listed too. */
  List<StoredFile> list(Content content) throws IOException;

  /**
   * The backups with the type and ID of this one, which need not exist. Nothing of them is read;
   * they may have different owners.
   */
  List<VolumeId> groupNames(VolumeId backup) throws IOException;

  /** The owner that a backup names; empty if it names none. */
  Optional<BackupOwner> owner(VolumeId backup) throws IOException;

  /** The backups' volume names after {@code backup/}; nothing else of them is read. */
  List<String> backupNames() throws IOException;

  /** Empty if it does not exist. */
  Optional<StoredFile> find(VolumeId id) throws IOException;

  /** Its file or directory, which need not exist. */
  Path path(VolumeId id);

  /** The directory of a content type; it need not exist. */
  Path directory(Content content);

  /** How messages name it: by its volume ID, or by its path if it is on no storage. */
  String label(VolumeId id);

  /** Files of a content type that the storage does not allow may belong to another cluster. */
  void requireContent(Content content);

  /** Refuses if it is known that no backup can be added now. */
  void requireNewBackups() throws IOException;

  /** Refuses if no further backup of the guest may be protected. */
  default void requireProtectable(GuestType type, VmId vmid) throws IOException {}

  /** Whether backups are encrypted, so that their logs, which name files, must not be stored. */
  default boolean isEncrypted() {
    return false;
  }

  /** Stores the log of a backup, which is removed with it, and returns the log's path. */
  Path log(VolumeId id, String text) throws IOException;

  /** Sets a backup's notes; empty text removes them. */
  void note(VolumeId id, String text) throws IOException;

  /** Sets or clears a backup's protection against removal. */
  void keep(VolumeId id, boolean kept) throws IOException;

  /** Checks what {@link #delete} checks, without changing anything. */
  void requireRemovable(VolumeId id) throws IOException;

  /** Removes it; succeeds if it no longer exists. */
  void delete(VolumeId id) throws IOException;
}
