package org.quorate.health.backup;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.quorate.model.StoredTimes;
import org.quorate.model.VmId;
import org.quorate.storage.BackupName;

/** The archives that one node sees at one moment. A storage that does not answer proves nothing. */
public final class Archives {
  /** An archive's name has the start of its backup, and a record the end of the whole run. */
  private static final Duration LONGEST_RUN = Duration.ofHours(12);

  /** As {@link org.quorate.storage.node.BackupInventory#list}. */
  @FunctionalInterface
  public interface Source {
    Map<String, Optional<List<String>>> list(Set<String> directories)
        throws IOException, InterruptedException;
  }

  private record Found(String name, long time) {}

  private final Instant now;
  private final Map<String, Optional<List<String>>> places;
  private final Map<VmId, List<Found>> byGuest = new HashMap<>();

  /** Asks no storage if no backup has succeeded. */
  Archives(Source source, Collection<BackupRecord> records, ZoneId zone, Instant now)
      throws IOException, InterruptedException {
    this.now = now;
    Set<String> directories =
        records.stream()
            .map(record -> place(record.kept().made()))
            .filter(Archives::isPath)
            .collect(Collectors.toSet());
    places =
        records.stream().anyMatch(record -> record.success() != 0)
            ? source.list(directories)
            : Map.of();
    places.forEach(
        (place, files) -> files.orElse(List.of()).forEach(file -> add(place, file, zone)));
  }

  private void add(String place, String file, ZoneId zone) {
    String name = place + (isPath(place) ? "/" : ":backup/") + file;
    BackupName.parse(file)
        .ifPresent(backup ->
            byGuest
                .computeIfAbsent(backup.vmid(), _ -> new ArrayList<>())
                .add(new Found(name, BackupName.seconds(file, zone).orElseThrow())));
  }

  /**
   * The record with the archive that exists now.
   *
   * @param reinstalledSeconds an archive from before the node's reinstallation counts only if it is
   *     seen
   */
  BackupRecord verified(VmId vmid, BackupRecord record, long reinstalledSeconds) {
    KeptArchive before = record.kept();
    if (record.success() == 0) {
      return record;
    }
    List<Found> found = byGuest.getOrDefault(vmid, List.of());
    Optional<Found> last = found.stream().filter(one -> isLast(one, record)).max(byTime());
    if (last.isPresent()) {
      return record.with(
          new KeptArchive(
              last.get().name(),
              last.get().name(),
              record.success(),
              before.firewallNames(),
              before.disks()));
    }
    if (before.time() > reinstalledSeconds && mayBeHidden(before.name())) {
      return record;
    }
    Found other =
        found.stream()
            .max(
                Comparator.comparingLong((Found one) -> StoredTimes.orNever(one.time(), now))
                    .thenComparing(Found::name))
            .orElse(new Found("", 0));
    long time =
        StoredTimes.isFuture(other.time(), now)
            ? other.time()
            : Math.min(other.time(), record.success());
    return record.with(new KeptArchive(before.made(), other.name(), time));
  }

  private static Comparator<Found> byTime() {
    return Comparator.comparingLong(Found::time).thenComparing(Found::name);
  }

  /** It may have been moved to another storage. Older files do not name it. */
  private static boolean isLast(Found archive, BackupRecord record) {
    String made = record.kept().made();
    return made.isEmpty()
        ? record.success() - archive.time() < LONGEST_RUN.toSeconds()
        : file(made).equals(file(archive.name()));
  }

  private boolean mayBeHidden(String archive) {
    return archive.isEmpty()
        ? places.containsValue(Optional.empty())
        : Optional.empty().equals(places.get(place(archive)));
  }

  private static boolean isPath(String name) {
    return name.startsWith("/");
  }

  private static String place(String archive) {
    return isPath(archive)
        ? archive.substring(0, Math.max(1, archive.lastIndexOf('/')))
        : archive.replaceFirst(":.*", "");
  }

  private static String file(String archive) {
    return archive.substring(archive.lastIndexOf('/') + 1);
  }
}
