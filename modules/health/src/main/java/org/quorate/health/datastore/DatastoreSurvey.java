package org.quorate.health.datastore;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.quorate.datastore.BackupId;
import org.quorate.datastore.BootTest;
import org.quorate.datastore.Datastore;
import org.quorate.datastore.GarbageCollection;
import org.quorate.datastore.RunningWriter;
import org.quorate.datastore.Verification;
import org.quorate.datastore.format.DamagedData;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.StoredTimes;
import org.quorate.model.io.ErrorText;
import org.quorate.storage.Attribution;
import org.quorate.storage.tracking.BackupTracking;
import org.quorate.storage.tracking.SuspectBackups;

/**
 * What a node has read from a datastore's manifests and annotations. It reads no chunk.
 *
 * @param problems at most one of each kind for each guest
 * @param writers the backups and syncs that have been unfinished for a long time
 * @param configurations the time of each cluster's newest configuration backup, in seconds since
 *     1970
 * @param bootTests the last one of each group of backups
 * @param suspects those of each guest; apart from the problems, whose kinds older nodes must know
 * @param unaccounted the first of {@link Datastore#unaccounted}
 * @param exposing the number of backups with a cluster's secrets in clear text
 */
public record DatastoreSurvey(
    boolean readOnly,
    int backups,
    int damaged,
    int unverified,
    int failedBootTests,
    List<Problem> problems,
    List<RunningWriter> writers,
    Map<String, Long> configurations,
    Map<String, LastBoot> bootTests,
    Optional<DatastoreUsage> usage,
    List<Suspects> suspects,
    List<Message> unaccounted,
    Integer exposing) {
  /** For each kind, since {@code /etc/pve} is small. The counts are complete. */
  private static final int MAX_PROBLEMS = 20;

  /** A verification names all. */
  private static final int MAX_UNACCOUNTED = 3;

  static final int MAX_REASON_CHARS = 400;

  /** Limits the record of a datastore that many clusters share. */
  private static final int MAX_CLUSTERS = 200;

  /** About 60 KB. */
  private static final int MAX_BOOT_TESTS = 1000;

  /** The backup that found it is sound, so nothing else would end the finding. */
  public static final Duration MISMATCH_SHOWN = Duration.ofDays(7);

  private static final Duration LONGEST_BACKUP = Duration.ofDays(3);

  public enum Kind {
    /** A guest's newest backup is damaged. */
    NEWEST_DAMAGED,
    OLDER_DAMAGED,
    BITMAP_MISMATCH,
    /** The newest backup that was tested did not boot. */
    BOOT_FAILED;

    private boolean isDamage() {
      return this == NEWEST_DAMAGED || this == OLDER_DAMAGED;
    }
  }

  /**
   * @param backup the newest that has it, as {@code TYPE/ID/TIME}
   */
  public record Problem(Kind kind, String backup, Message reason) {}

  /**
   * @param time in seconds since 1970
   * @param seconds until the guest's agent answered
   */
  public record LastBoot(long time, long seconds, boolean passed) {}

  /**
   * One guest's backups that may lack a missed write.
   *
   * @param backup the newest of them, as {@code TYPE/ID/TIME}
   * @param newest whether the guest has no newer backup
   */
  public record Suspects(String backup, int count, boolean newest) {}

  private record Examined(
      BackupId id,
      Attribution owner,
      boolean verified,
      Optional<Message> damage,
      Optional<Message> mismatch,
      boolean suspect,
      boolean exposing,
      Optional<BootTest> boot) {
    Problem problem(Kind kind, Message reason) {
      return new Problem(kind, id.toString(), reason.shortened(MAX_REASON_CHARS));
    }
  }

  public DatastoreSurvey {
    problems = List.copyOf(problems);
    writers = List.copyOf(writers);
    unaccounted = List.copyOf(Objects.requireNonNullElse(unaccounted, List.of()));
    configurations = Collections.unmodifiableMap(new TreeMap<>(configurations));
    // Earlier records have none.
    exposing = Objects.requireNonNullElse(exposing, 0);
    bootTests =
        Collections.unmodifiableMap(new TreeMap<>(Objects.requireNonNullElse(bootTests, Map.of())));
    suspects = List.copyOf(Objects.requireNonNullElse(suspects, List.of()));
  }

  /** Tells whose a backup is. */
  interface Owners {
    Attribution of(BackupId id) throws IOException;
  }

  /** What concerns a guest, or the configuration, rests on its own backups alone. */
  static DatastoreSurvey of(SuspectBackups suspects, Owners owners, boolean readOnly, Instant now)
      throws IOException {
    Datastore store = suspects.store();
    List<BackupId> listed = store.list();
    if (store.isForeign()) {
      return new DatastoreSurvey(
          true,
          listed.size(),
          0,
          listed.size(),
          0,
          List.of(),
          List.of(),
          Map.of(),
          Map.of(),
          Optional.empty(),
          List.of(),
          List.of(),
          0);
    }
    if (!readOnly) {
      store.clearDeadWriters();
      try {
        suspects.mark(listed);
        Verification.markOtherUsers(store);
      } catch (IOException nextTime) {
        store.requirePresent(); // a full datastore is still surveyed
      }
    }
    Map<String, List<Examined>> groups = new TreeMap<>();
    List<Examined> all = new ArrayList<>();
    for (BackupId id : listed.reversed()) {
      examine(suspects, id, owners.of(id), now).ifPresent(all::add);
    }
    store.requirePresent();
    all.sort(Comparator.comparingLong((Examined backup) -> backup.owner().order()).reversed());
    all.stream()
        .filter(backup -> backup.owner().mayBeCurrent())
        .forEach(backup ->
            groups.computeIfAbsent(backup.id().group(), _ -> new ArrayList<>()).add(backup));
    // Beside a guest's own backups, only the damage of others is reported.
    Map<String, List<Examined>> others = new TreeMap<>();
    all.stream()
        .filter(backup -> !backup.owner().mayBeCurrent())
        .forEach(backup ->
            others.computeIfAbsent(backup.id().group(), _ -> new ArrayList<>()).add(backup));
    List<Problem> problems =
        new ArrayList<>(groups.values().stream().flatMap(DatastoreSurvey::problemsOf).toList());
    others.forEach((group, backups) -> {
      if (problems.stream().noneMatch(problem -> problem.backup().startsWith(group + "/"))) {
        problemsOf(backups)
            .filter(problem -> !groups.containsKey(group) || problem.kind().isDamage())
            .map(problem ->
                groups.containsKey(group)
                    ? new Problem(Kind.OLDER_DAMAGED, problem.backup(), problem.reason())
                    : problem)
            .forEach(problems::add);
      }
    });
    return new DatastoreSurvey(
        readOnly,
        all.size(),
        (int) all.stream().filter(backup -> backup.damage().isPresent()).count(),
        (int)
            all.stream().filter(backup -> !backup.verified() && backup.damage().isEmpty()).count(),
        (int) problems.stream().filter(problem -> problem.kind() == Kind.BOOT_FAILED).count(),
        Stream.of(Kind.values())
            .flatMap(kind ->
                problems.stream().filter(problem -> problem.kind() == kind).limit(MAX_PROBLEMS))
            .toList(),
        store.writers().stream()
            .filter(writer -> now.getEpochSecond() - writer.started() > LONGEST_BACKUP.toSeconds())
            .limit(MAX_PROBLEMS)
            .toList(),
        newestConfigurations(
            groups.values().stream().flatMap(List::stream).map(Examined::id).toList(), now),
        lastBoots(all.stream().filter(backup -> backup.owner().isCurrent()).toList(), now),
        GarbageCollection.last(store)
            .map(last ->
                new DatastoreUsage(
                    last.time(),
                    last.logicalBytes(),
                    last.bytes(),
                    last.chunks(),
                    last.removedBytes())),
        groups.values().stream()
            .flatMap(group -> suspectsOf(group).stream())
            .sorted(Comparator.comparing(found -> !found.newest()))
            .limit(MAX_PROBLEMS)
            .toList(),
        (readOnly ? store.unaccounted() : store.takeInventory())
            .stream().limit(MAX_UNACCOUNTED).toList(),
        (int) all.stream().filter(Examined::exposing).count());
  }

  private static Optional<Suspects> suspectsOf(List<Examined> newestFirst) {
    List<Examined> suspect = newestFirst.stream().filter(Examined::suspect).toList();
    return suspect.stream()
        .findFirst()
        .map(first ->
            new Suspects(first.id().toString(), suspect.size(), newestFirst.getFirst().suspect()));
  }

  private static Map<String, LastBoot> lastBoots(List<Examined> all, Instant now) {
    Map<String, LastBoot> last = new TreeMap<>();
    for (Examined backup : all) {
      String group = backup.id().group();
      if (backup.boot().isPresent() && (last.size() < MAX_BOOT_TESTS || last.containsKey(group))) {
        BootTest test = backup.boot().get();
        last.merge(
            group,
            new LastBoot(test.time(), test.seconds(), test.state() == BootTest.State.PASSED),
            (one, other) ->
                StoredTimes.orNever(one.time(), now) >= StoredTimes.orNever(other.time(), now)
                    ? one
                    : other);
      }
    }
    return last;
  }

  /** A backup that is dated in the future must not hide missed runs. */
  private static Map<String, Long> newestConfigurations(List<BackupId> listed, Instant now) {
    Map<String, Long> newest = new TreeMap<>();
    for (BackupId id : listed) {
      if (id.type().equals(BackupId.HOST)
          && !StoredTimes.isFuture(id.time().getEpochSecond(), now)
          && (newest.size() < MAX_CLUSTERS || newest.containsKey(id.id()))) {
        newest.merge(id.id(), id.time().getEpochSecond(), Math::max);
      }
    }
    return newest;
  }

  /** Empty if the backup was removed meanwhile. */
  private static Optional<Examined> examine(
      SuspectBackups suspects, BackupId id, Attribution owner, Instant now) throws IOException {
    Datastore store = suspects.store();
    Optional<Verification.Status> status = Verification.status(store, id);
    Optional<Message> damage =
        status
            .filter(last -> last.state() == Verification.State.DAMAGED)
            .map(Verification.Status::reason);
    Optional<Message> mismatch = Optional.empty();
    boolean exposing = false;
    try {
      exposing = id.type().equals(BackupId.HOST) && store.backup(id).manifest().exposesSecrets();
      if (id.time().isAfter(now.minus(MISMATCH_SHOWN))) {
        mismatch =
            Optional.ofNullable(
                    store.backup(id).manifest().attributes().get(BackupTracking.MISMATCH))
                .map(Message::verbatim);
      }
    } catch (DamagedData | InvalidInput unreadable) {
      if (!store.contains(id)) {
        return Optional.empty();
      }
      damage = Optional.of(ErrorText.message(unreadable));
    }
    return Optional.of(
        new Examined(
            id,
            owner,
            status.filter(last -> last.state() == Verification.State.OK).isPresent(),
            damage,
            mismatch,
            suspects.reason(id).isPresent(),
            exposing,
            BootTest.read(store, id).filter(test -> test.state() != BootTest.State.NOT_TESTED)));
  }

  private static Stream<Problem> problemsOf(List<Examined> newestFirst) {
    Kind damage =
        newestFirst.getFirst().damage().isPresent() ? Kind.NEWEST_DAMAGED : Kind.OLDER_DAMAGED;
    return Stream.of(
            newestFirst.stream()
                .flatMap(backup -> backup.damage().map(why -> backup.problem(damage, why)).stream())
                .findFirst(),
            newestFirst.stream()
                .flatMap(backup ->
                    backup
                        .mismatch()
                        .map(where -> backup.problem(Kind.BITMAP_MISMATCH, where))
                        .stream())
                .findFirst(),
            newestFirst.stream()
                .filter(backup -> backup.boot().isPresent())
                .findFirst()
                .flatMap(backup ->
                    backup
                        .boot()
                        .filter(test -> test.state() == BootTest.State.FAILED)
                        .map(test -> backup.problem(Kind.BOOT_FAILED, test.reason()))))
        .flatMap(Optional::stream);
  }
}
