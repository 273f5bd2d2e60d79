package org.quorate.api.storage;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.datastore.BootTest;
import org.quorate.datastore.Verification;
import org.quorate.model.Message;
import org.quorate.storage.Attribution;
import org.quorate.storage.BackupDetails;
import org.quorate.storage.BackupName;
import org.quorate.storage.Content;
import org.quorate.storage.StoredFile;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;

/**
 * A disk or a file on a storage, with sizes in bytes.
 *
 * @param parent the base of a linked clone
 * @param subtype the guest type of a backup
 * @param path only in the answer for a single volume, as {@code used}
 * @param encrypted the fingerprint of a backup's key
 * @param pinned the operations that need a backup
 * @param owner whose a backup is; see {@link Attribution.Kind}
 * @param suspect why a backup may lack data although it is intact
 */
public record StorageVolume(
    String volid,
    String content,
    String format,
    long size,
    @Nullable Long ctime,
    @Nullable Long vmid,
    @Nullable String parent,
    @Nullable String subtype,
    @JsonProperty("protected") @Nullable Boolean kept,
    @Nullable String notes,
    @Nullable String path,
    @Nullable Long used,
    @Nullable String encrypted,
    @Nullable BackupVerification verification,
    @Nullable BootTest bootTest,
    @Nullable List<String> pinned,
    @Nullable String owner,
    Optional<Message> suspect) {
  /**
   * @param state {@code ok}, {@code checksums-only} or {@code failed}
   */
  public record BackupVerification(String state, long time, Optional<Message> reason) {
    static BackupVerification unknown(Message error) {
      return new BackupVerification("unknown", Instant.now().getEpochSecond(), Optional.of(error));
    }

    static BackupVerification of(Verification.Status status) {
      return new BackupVerification(
          switch (status.state()) {
            case OK -> "ok";
            case CHECKSUMS_ONLY -> "checksums-only";
            case DAMAGED -> "failed";
          },
          status.time(),
          Optional.of(status.reason()).filter(reason -> !reason.isEmpty()));
    }
  }

  static StorageVolume of(Volume volume, Content content) {
    return new StorageVolume(
        volume.id().toString(),
        content.word(),
        volume.format().word(),
        volume.size().bytes(),
        null,
        volume.id().owner().map(owner -> (long) owner.value()).orElse(null),
        volume.id().origin().map(VolumeId::name).orElse(null),
        null,
        null,
        null,
        null,
        null,
        null,
        null,
        null,
        null,
        null,
        Optional.empty());
  }

  static StorageVolume of(StoredFile file, Optional<Attribution> owner) {
    BackupDetails details = file.details();
    boolean backup = file.content() == Content.BACKUP;
    Optional<BackupName> name = backup ? BackupName.parse(file.id().name()) : Optional.empty();
    return new StorageVolume(
        file.id().toString(),
        file.content().word(),
        file.format(),
        file.bytes(),
        file.createdSeconds(),
        name.map(one -> (long) one.vmid().value()).orElse(null),
        null,
        file.backupType().orElse(null),
        backup ? file.kept() : null,
        backup && !file.notes().isEmpty() ? file.notes() : null,
        null,
        null,
        details.fingerprint().isEmpty() ? null : details.fingerprint(),
        details
            .verification()
            .map(BackupVerification::of)
            .or(() -> details.unreadable().map(BackupVerification::unknown))
            .orElse(null),
        details.bootTest().orElse(null),
        details.pins().isEmpty() ? null : details.pins(),
        owner.map(found -> found.kind().word()).orElse(null),
        details.suspect());
  }

  StorageVolume at(String address) {
    return new StorageVolume(
        volid,
        content,
        format,
        size,
        ctime,
        vmid,
        parent,
        subtype,
        kept,
        notes,
        address,
        size,
        encrypted,
        verification,
        bootTest,
        pinned,
        owner,
        suspect);
  }
}
