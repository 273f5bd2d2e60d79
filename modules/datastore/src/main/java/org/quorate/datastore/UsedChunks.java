package org.quorate.datastore;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.quorate.model.Message;
import org.quorate.model.io.ExplainedIOException;

/**
 * The mark phase of a garbage collection: the chunks of all backups finished before it began,
 * wherever they are below the root.
 *
 * @param misplaced the backups and indexes among them that are not in their places
 */
record UsedChunks(DigestSet digests, int backups, long logicalBytes, List<Message> misplaced) {
  /** Fails unless everything in the datastore is accounted for. */
  static UsedChunks mark(Datastore store, Progress progress) throws IOException {
    DigestSet digests = new DigestSet();
    AtomicLong logicalBytes = new AtomicLong();
    ContentScan.Result found =
        ContentScan.forCollection(
            store,
            progress,
            index -> {
              logicalBytes.addAndGet(index.bytes());
              for (int chunk = 0; chunk < index.count(); chunk++) {
                digests.add(index.digest(chunk));
              }
            });
    found.unreadable().forEach(one -> progress.line(one.backup() + ": " + one.reason()));
    found.unknown().forEach(one -> progress.line(one.text()));
    found.missing().forEach(id -> progress.line(id + ": missing"));
    if (!found.unreadable().isEmpty()) {
      throw new ExplainedIOException(
          Message.of(
              "datastore.gc-unreadable",
              "garbage collection stopped, because the chunks of {backups} are unknown: {cause}. Repair the file, or remove the backup with 'pvesm free', and run it again",
              found.unreadable().stream()
                  .limit(Unaccounted.NAMED_MAX)
                  .map(BackupFailure::backup)
                  .toList(),
              found.unreadable().getFirst().reason()));
    }
    if (!found.unknown().isEmpty() || !found.missing().isEmpty()) {
      throw new ExplainedIOException(
          Message.of(
              "datastore.gc-unaccounted",
              "garbage collection stopped: {cause}",
              found.unaccounted().getFirst()));
    }
    return new UsedChunks(digests, found.backups(), logicalBytes.get(), found.misplaced());
  }
}
