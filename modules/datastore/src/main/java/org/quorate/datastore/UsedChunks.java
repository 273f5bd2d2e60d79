package org.quorate.datastore;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.quorate.datastore.format.Index;
import org.quorate.model.Message;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;

/** The mark phase of a garbage collection: the chunks of all backups finished before it began. */
record UsedChunks(DigestSet digests, int backups, long logicalBytes) {
  /** More would make the error unreadable; the log has all. */
  private static final int NAMED_MAX = 5;

  /** Fails unless every backup's chunks are known. */
  static UsedChunks mark(Datastore store, Progress progress) throws IOException {
    List<BackupId> all = currentBackups(store);
    DigestSet digests = new DigestSet();
    List<BackupFailure> unreadable = new ArrayList<>();
    long logicalBytes = 0;
    int done = 0;
    for (BackupId id : all) {
      progress.step("reading indexes", done++, all.size());
      try {
        StoredBackup backup = StoredBackup.read(store, id);
        for (String name : backup.indexNames()) {
          Index index = backup.index(name);
          logicalBytes += index.bytes();
          for (int chunk = 0; chunk < index.count(); chunk++) {
            digests.add(index.digest(chunk));
          }
        }
      } catch (IOException failed) {
        Progress.checkInterrupt();
        if (store.list(id.type(), id.id()).contains(id)) {
          progress.line(id + ": " + ErrorText.describe(failed));
          unreadable.add(new BackupFailure(id.toString(), ErrorText.message(failed)));
        }
      }
    }
    if (!unreadable.isEmpty()) {
      throw new ExplainedIOException(
          Message.of(
              "datastore.gc-unreadable",
              "garbage collection stopped, because the chunks of {backups} are unknown: {cause}. Repair the file, or remove the backup with 'pvesm free', and run it again",
              unreadable.stream().limit(NAMED_MAX).map(BackupFailure::backup).toList(),
              unreadable.getFirst().reason()));
    }
    store.requirePresent();
    return new UsedChunks(digests, all.size(), logicalBytes);
  }

  /** Refuses symbolic links, behind which an administrator may have moved backups. */
  private static List<BackupId> currentBackups(Datastore store) throws IOException {
    List<BackupId> all = new ArrayList<>();
    for (String type : BackupId.TYPES) {
      Path directory = store.root().resolve(type);
      for (String group : Directories.currentNames(directory)) {
        for (String time : Directories.currentNames(directory.resolve(group))) {
          Directories.refuseLink(directory.resolve(group).resolve(time));
          BackupId.parse(type + "/" + group + "/" + time).ifPresent(all::add);
        }
        store.requirePresent();
      }
    }
    return all;
  }
}
