package org.quorate.storage.node;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.quorate.datastore.BackupFailure;
import org.quorate.datastore.BackupId;
import org.quorate.datastore.Datastore;
import org.quorate.datastore.RestoreCheck;
import org.quorate.datastore.Verification;
import org.quorate.model.ObjectKind;
import org.quorate.model.Progress;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.storage.VolumeId;

/** Verifies one backup of a datastore, as a task. */
public record StoredVerification(Datastore store, BackupId backup) {
  /**
   * Refuses a backup that does not exist. If the storage's key is unusable, only checksums are
   * compared.
   */
  public static StoredVerification of(Storages storages, VolumeId volume) throws IOException {
    if (storages.stored(volume.storage()).find(volume).isEmpty()) {
      throw ObjectKind.VOLUME.missing(volume);
    }
    Datastores datastores = storages.datastores();
    Datastore store =
        switch (datastores.keys().status(storages.definition(volume.storage())).state()) {
          case MISSING, DAMAGED -> datastores.openWithoutKey(volume.storage());
          case NONE, UNEXPORTED, READY -> datastores.open(volume.storage());
        };
    return new StoredVerification(store, DatastoreFiles.name(volume));
  }

  /**
   * @throws IOException if it is damaged or unreadable
   */
  public void run(RestoreCheck.OfStored check, Progress log) throws IOException {
    String name = backup.toString();
    // Backups that share a damaged chunk are marked too, but may belong to other users.
    Verification.Result result =
        Verification.of(
            store,
            List.of(backup),
            check,
            line -> {
              if (BackupId.parse(line.split(": ", 2)[0]).map(backup::equals).orElse(true)) {
                log.line(line);
              }
            });
    Optional<BackupFailure> failure =
        Stream.concat(result.damaged().stream(), result.unreadable().stream())
            .filter(one -> one.backup().equals(name))
            .findFirst();
    if (failure.isPresent()) {
      throw new ExplainedIOException(failure.get().reason());
    }
    var stillThere = store.backup(backup);
    if (result.checksumsOnly() > 0) {
      log.warn("'" + name + "' is not verified: its storage does not have its key");
    }
  }
}
