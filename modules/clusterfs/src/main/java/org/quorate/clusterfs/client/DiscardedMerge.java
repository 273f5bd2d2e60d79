package org.quorate.clusterfs.client;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.quorate.model.Message;
import org.quorate.model.config.FileNotice;

/**
 * A merge that discarded local changes.
 *
 * @param directory where they are saved, with a readable difference.txt
 */
public record DiscardedMerge(Instant time, int changes, String directory) {
  /** The file in the directory, if a database that was put back by hand was discarded. */
  public static final String DATABASE = "config.db";

  /** Says that such a database was discarded, and how to restore its files from that path. */
  public static Message aboutDatabase(String copy) {
    return Message.of(
        "clusterfs.database-discarded",
        "config.db was replaced by an older copy, which synchronization with the cluster has discarded. To restore its files, begin with 'quorate config preview {copy}'",
        copy);
  }

  /** As {@link #aboutDatabase}; empty if only changes were discarded. */
  public Optional<FileNotice> databaseNotice() {
    Path copy = Path.of(directory, DATABASE);
    return Files.exists(copy)
        ? Optional.of(
            new FileNotice(
                copy.toString(),
                0,
                aboutDatabase(copy.toString())
                    .then(
                        "; ",
                        Message.of("clusterfs.delete-copy", "delete that directory afterwards"))))
        : Optional.empty();
  }
}
