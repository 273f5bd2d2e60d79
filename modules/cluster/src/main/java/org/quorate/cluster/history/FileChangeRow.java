package org.quorate.cluster.history;

import java.util.Optional;
import java.util.function.Predicate;
import org.quorate.clusterfs.client.HistoryEntry;

/**
 * A change of a file in /etc/pve, with the components of {@link HistoryEntry}.
 *
 * @param other the path from or to which it was renamed
 * @param diff absent unless it was requested
 */
public record FileChangeRow(
    long number,
    long time,
    String node,
    String user,
    String program,
    String change,
    boolean directory,
    Optional<String> other,
    long size,
    long first,
    long last,
    boolean synced,
    Optional<String> diff) {

  static FileChangeRow of(HistoryEntry entry, Predicate<String> mayName, Optional<String> diff) {
    return new FileChangeRow(
        entry.number(),
        entry.time().getEpochSecond(),
        entry.node(),
        entry.user(),
        entry.program(),
        entry.kind(),
        entry.directory(),
        Optional.of(entry.other()).filter(path -> !path.isEmpty()).filter(mayName),
        entry.size(),
        entry.first(),
        entry.last(),
        entry.synced(),
        diff);
  }

  public FileChangeRow withAuthorOf(FileChangeRow same) {
    return new FileChangeRow(
        number,
        time,
        node,
        same.user,
        same.program,
        change,
        directory,
        other,
        size,
        first,
        last,
        synced,
        diff);
  }
}
