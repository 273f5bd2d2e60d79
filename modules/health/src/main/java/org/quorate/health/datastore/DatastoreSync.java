package org.quorate.health.datastore;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import org.quorate.datastore.BackupFailure;
import org.quorate.datastore.BackupId;
import org.quorate.datastore.Datastore;
import org.quorate.datastore.Sync;
import org.quorate.datastore.format.DamagedData;
import org.quorate.datastore.format.DatastoreKey;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.StorageId;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.operations.tasks.CurrentTask;
import org.quorate.storage.Attribution;
import org.quorate.storage.BackupOwner;
import org.quorate.storage.Retention;
import org.quorate.storage.StoredFile;
import org.quorate.storage.StoredFiles;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.BackupOwners;
import org.quorate.storage.node.BackupPruning;
import org.quorate.storage.node.Storages;
import org.quorate.storage.node.VolumeReservations.Hold;
import org.quorate.tree.identity.GuestUid;

/**
 * Copies new backups to another datastore, and applies that one's retention.
 *
 * @param again whether backups that were removed from the target are copied too
 * @param byRoot whether root@pam chose the target. Any storage administrator can set {@code
 *     sync-to}, so a scheduled run does not count.
 */
public record DatastoreSync(StorageId source, StorageId target, boolean again, boolean byRoot) {
  public DatastoreSync {
    if (source.equals(target)) {
      throw new InvalidInput(
          Message.of(
              "maintenance.sync-to-itself",
              "cannot sync datastore '{storage}' to itself: name another datastore",
              source));
    }
  }

  void run(Storages storages, Progress log) throws IOException {
    try (Hold held = storages.reservations().holdFiles(CurrentTask.upid(), target)) {
      copy(storages, log);
    }
  }

  private void copy(Storages storages, Progress log) throws IOException {
    Datastore from = storages.datastores().open(source);
    Datastore to = storages.datastores().openForWriting(target);
    List<Message> unaccounted = from.unaccounted();
    unaccounted.forEach(found -> log.warn(found.text()));
    Set<BackupId> chosen = new HashSet<>();
    List<BackupFailure> failed = new ArrayList<>();
    int withheld = 0;
    int exposing = 0;
    boolean withConfiguration = false;
    for (BackupId id : from.list()) {
      if (isSavedByAnotherNode(id, from, to)) {
        continue;
      }
      try {
        if (isFreeToCopy(id, from)) {
          chosen.add(id);
        } else if (exposesSecrets(id, from)) {
          exposing++;
        } else if (byRoot) {
          withConfiguration = true;
          chosen.add(id);
        } else if (!to.contains(id)) {
          withheld++;
        }
      } catch (IOException unreadable) {
        failed.add(new BackupFailure(id.toString(), ErrorText.message(unreadable)));
      }
    }
    if (exposing > 0) {
      log.line(
          "backups of the cluster configuration that are never copied, because they have its secrets in clear text: "
              + exposing);
    }
    if (withConfiguration) {
      storages.datastores().configurationTargets().add(target, log);
    }
    if (withheld > 0) {
      log.line(
          "unencrypted or damaged backups of the cluster configuration that are not copied: %d. If you trust the target's directory, run 'pvesm sync %s %s' as root@pam, or encrypt future backups with 'pvesm key create %s'"
              .formatted(withheld, source, target, source));
    }
    if (from.key().isPresent()
        && to.key().isPresent()
        && !from.key()
            .map(DatastoreKey::fingerprint)
            .equals(to.key().map(DatastoreKey::fingerprint))) {
      log.warn(
          "the key of '%s' cannot restore the copies, which keep the key of '%s': give both the same key"
              .formatted(target, source));
    }
    failed.addAll(Sync.run(from, to, chosen::contains, again, log::line).failed());
    prune(storages, from, to, chosen, unaccounted.isEmpty(), log);
    if (!failed.isEmpty()) {
      throw new ExplainedIOException(
          Message.of(
              "maintenance.not-copied",
              "{count} {count|backup|backups} could not be copied; '{backup}': {reason}",
              failed.size(),
              failed.getFirst().backup(),
              failed.getFirst().reason()));
    }
  }

  /** The sync itself reports a damaged backup, and copies nothing of it. */
  private static boolean exposesSecrets(BackupId id, Datastore from) throws IOException {
    try {
      return from.backup(id).manifest().exposesSecrets();
    } catch (DamagedData | InvalidInput damagedOrRemoved) {
      return false;
    }
  }

  /** The configuration must not become readable by whoever controls the target's directory. */
  private static boolean isFreeToCopy(BackupId id, Datastore from) throws IOException {
    try {
      return !id.type().equals(BackupId.HOST) || from.backup(id).manifest().encrypted();
    } catch (DamagedData | InvalidInput damagedOrRemoved) {
      return false;
    }
  }

  /**
   * Other guests' backups in the target are left to the jobs that made them.
   *
   * @param complete whether a backup that the source does not list was removed
   */
  private void prune(
      Storages storages,
      Datastore from,
      Datastore to,
      Set<BackupId> originals,
      boolean complete,
      Progress log)
      throws IOException {
    Optional<String> retention = storages.definition(target).option("prune-backups");
    if (retention.isPresent()) {
      BackupOwners owners = storages.backupOwners();
      StoredFiles sources = storages.stored(source);
      StoredFiles targets = storages.stored(target);
      Set<Optional<Series>> synced = new HashSet<>();
      for (BackupId id : originals) {
        synced.add(series(owners, sources, VolumeId.of(source, id)));
      }
      synced.remove(Optional.<Series>empty());
      BackupPruning pruning = new BackupPruning(storages, target);
      Map<StoredFile, String> marks =
          new LinkedHashMap<>(
              pruning.mark(
                  Retention.parse(retention.get()),
                  Optional.empty(),
                  Optional.empty(),
                  file -> synced.contains(series(owners, targets, file.id()))));
      // A newer backup's boot test may still be running in the source.
      Map<Optional<Series>, StoredFile> lastBooted = new HashMap<>();
      for (StoredFile file : marks.keySet()) {
        if (file.details().hasBooted() && !file.details().isDamaged()) {
          lastBooted.merge(
              series(owners, targets, file.id()),
              file,
              BinaryOperator.maxBy(Comparator.comparingLong(StoredFile::createdSeconds)));
        }
      }
      for (StoredFile booted : lastBooted.values()) {
        if (!complete || original(booted, from, to).filter(originals::contains).isPresent()) {
          marks.remove(booted);
        }
      }
      marks.values().removeIf(mark -> !mark.equals("remove"));
      pruning.prune(marks, log);
    }
  }

  /** The backups of one guest of this cluster, or of its configuration. */
  private record Series(String group, Optional<GuestUid> guest) {}

  private static Optional<Series> series(BackupOwners owners, StoredFiles files, VolumeId id)
      throws IOException {
    return Optional.of(owners.of(files, id))
        .filter(Attribution::isOfThisCluster)
        .map(found -> new Series(id.backupId().orElseThrow().group(), found.guest()));
  }

  private static Optional<BackupId> original(StoredFile copy, Datastore from, Datastore to)
      throws IOException {
    try {
      return to.backup(copy.id().backupId().orElseThrow()).nameIn(from);
    } catch (DamagedData | InvalidInput damagedOrRemoved) {
      return Optional.empty();
    }
  }

  /**
   * With local datastores, several nodes save the configuration in the same second. One copy
   * suffices.
   */
  private static boolean isSavedByAnotherNode(BackupId id, Datastore from, Datastore to) {
    try {
      return id.type().equals(BackupId.HOST)
          && to.contains(id)
          && !to.backup(id).manifest().equals(from.backup(id).manifest())
          && cluster(to, id).equals(cluster(from, id));
    } catch (IOException | InvalidInput unreadableOrRemoved) {
      return false;
    }
  }

  private static Optional<String> cluster(Datastore store, BackupId id) throws IOException {
    return BackupOwner.of(store.backup(id).manifest().attributes()).map(BackupOwner::cluster);
  }
}
