package org.quorate.storage;

import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.IsoFields;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.config.Flag;
import org.quorate.model.config.PropertyString;

/**
 * The retention policy for one guest's backups: {@code keep-last=3,keep-daily=7}. Rules are applied
 * from the shortest period to the longest. Each keeps the latest backup of the given number of
 * periods, and skips periods in which an earlier rule kept one (vzdump(1), "Backup Retention").
 *
 * @param counts by rule; empty keeps everything
 */
public record Retention(Map<Rule, Integer> counts) {
  /** The rules, in the order in which they are applied. */
  public enum Rule {
    LAST("keep-last", LocalDateTime::toString),
    HOURLY("keep-hourly", time -> time.toLocalDate() + " " + time.getHour()),
    DAILY("keep-daily", time -> time.toLocalDate().toString()),
    WEEKLY(
        "keep-weekly",
        time ->
            time.get(IsoFields.WEEK_BASED_YEAR)
                + "w"
                + time.get(IsoFields.WEEK_OF_WEEK_BASED_YEAR)),
    MONTHLY("keep-monthly", time -> time.getYear() + "-" + time.getMonthValue()),
    YEARLY("keep-yearly", time -> Integer.toString(time.getYear()));

    private final String word;
    private final Function<LocalDateTime, String> period;

    Rule(String word, Function<LocalDateTime, String> period) {
      this.word = word;
      this.period = period;
    }

    /** The rule's option name. */
    public String word() {
      return word;
    }
  }

  public static final Retention KEEP_ALL = new Retention(Map.of());

  private static final String ALL = "keep-all";

  public Retention {
    counts = Map.copyOf(counts);
  }

  /**
   * Parses {@code prune-backups} from storage.cfg or a command.
   *
   * @throws InvalidInput for an unknown key or a non-numeric value
   */
  public static Retention parse(String text) {
    Map<Rule, Integer> counts = new LinkedHashMap<>();
    boolean all = false;
    for (Map.Entry<String, String> part : PropertyString.parse(text, "").asMap().entrySet()) {
      if (part.getKey().equals(ALL)) {
        all = Flag.isOn(part.getValue());
        continue;
      }
      Rule rule = null;
      for (Rule known : Rule.values()) {
        rule = known.word.equals(part.getKey()) ? known : rule;
      }
      if (rule == null || !part.getValue().matches("[0-9]{1,6}")) {
        throw new InvalidInput(
            Message.of(
                "backup.invalid-retention",
                "'{option}' is not a valid retention option: use keep-last=3,keep-daily=7, or keep-all=1",
                Quoted.of(part.getKey() + "=" + part.getValue())));
      }
      int count = Integer.parseInt(part.getValue());
      if (count > 0) {
        counts.put(rule, count);
      }
    }
    if (all && !counts.isEmpty()) {
      throw new InvalidInput(
          Message.of(
              "backup.keep-all-combined",
              "keep-all=1 cannot be combined with other retention options"));
    }
    return new Retention(counts);
  }

  /** The backups to keep. */
  public <T> Set<T> kept(List<T> backups, Function<T, LocalDateTime> time) {
    return kept(backups, time, time);
  }

  /**
   * @param order unlike the local time, it need not repeat an hour when daylight saving time ends
   */
  private <T> Set<T> kept(
      List<T> backups, Function<T, LocalDateTime> time, Function<T, LocalDateTime> order) {
    if (counts.isEmpty()) {
      return new HashSet<>(backups);
    }
    List<T> latestFirst = new ArrayList<>(backups);
    latestFirst.sort(Comparator.comparing(order).reversed());
    Set<T> kept = new HashSet<>();
    for (Rule rule : Rule.values()) {
      Function<T, String> period = rule.period.compose(rule == Rule.LAST ? order : time);
      Set<String> covered = new HashSet<>();
      kept.forEach(one -> covered.add(period.apply(one)));
      int left = counts.getOrDefault(rule, 0);
      for (T backup : latestFirst) {
        if (left > 0 && covered.add(period.apply(backup))) {
          kept.add(backup);
          left--;
        }
      }
    }
    return kept;
  }

  /**
   * Marks each backup {@code keep}, {@code remove}, {@code protected} or {@code renamed}. A renamed
   * backup is kept, because its name does not identify its guest. A damaged or suspect backup
   * displaces no other, nor does an unreadable one, which is kept. Pinned ones are kept, and so is
   * the last that booted while a later one does not; if none has booted, the last that may.
   *
   * @param now a backup dated later, due to a wrong clock, is kept and displaces no other
   */
  public Map<StoredFile, String> marks(List<StoredFile> backups, LocalDateTime now) {
    return marks(backups, now, StoredFile::createdSeconds);
  }

  /**
   * As {@link #marks(List, LocalDateTime)}. A backup that is dated after one that was made later
   * displaces no other either: one of the two has the time of a wrong clock.
   *
   * @param backups each with its {@link BackupOwner#order}
   */
  public Map<StoredFile, String> marks(Map<StoredFile, Long> backups, LocalDateTime now) {
    return marks(List.copyOf(backups.keySet()), now, file -> backups.getOrDefault(file, 0L));
  }

  private Map<StoredFile, String> marks(
      List<StoredFile> backups, LocalDateTime now, ToLongFunction<StoredFile> order) {
    Map<String, List<StoredFile>> guests = new TreeMap<>();
    Map<StoredFile, String> marks = new LinkedHashMap<>();
    for (StoredFile file : backups) {
      Optional<String> name = BackupName.group(file.id());
      if (name.isEmpty() || file.kept()) {
        marks.put(file, name.isEmpty() ? "renamed" : "protected");
      } else if (isAfter(file, now)) {
        marks.put(file, "keep");
      } else {
        guests.computeIfAbsent(name.get(), key -> new ArrayList<>()).add(file);
      }
    }
    for (List<StoredFile> own : guests.values()) {
      Set<StoredFile> kept = keptFiles(own, order);
      List<StoredFile> unread =
          own.stream().filter(file -> file.details().unreadable().isPresent()).toList();
      List<StoredFile> intact =
          own.stream()
              .filter(file -> !file.details().isDamaged() && !unread.contains(file))
              .filter(file -> file.details().suspect().isEmpty())
              .toList();
      kept.addAll(unread);
      kept.addAll(keptFiles(intact, order));
      newest(intact, BackupDetails::hasBooted)
          .filter(booted ->
              !newest(
                      own,
                      details -> details.bootTest().isPresent() || details.unreadable().isPresent())
                  .equals(Optional.of(booted)))
          .ifPresent(kept::add);
      if (intact.stream().noneMatch(file -> file.details().hasBooted())
          && intact.stream().anyMatch(file -> !file.details().mayBoot())) {
        newest(intact, BackupDetails::mayBoot).ifPresent(kept::add);
      }
      own.stream().filter(file -> !file.details().pins().isEmpty()).forEach(kept::add);
      own.forEach(file -> marks.put(file, kept.contains(file) ? "keep" : "remove"));
    }
    return marks;
  }

  private Set<StoredFile> keptFiles(List<StoredFile> files, ToLongFunction<StoredFile> order) {
    List<StoredFile> lastFirst = new ArrayList<>(files);
    lastFirst.sort(Comparator.comparingLong(order).thenComparing(Retention::namedTime).reversed());
    List<StoredFile> consistent = new ArrayList<>();
    for (StoredFile file : lastFirst) {
      if (consistent.isEmpty() || !namedTime(file).isAfter(namedTime(consistent.getLast()))) {
        consistent.add(file);
      }
    }
    Set<StoredFile> kept = keptByDate(files);
    kept.addAll(keptByDate(consistent));
    return kept;
  }

  private Set<StoredFile> keptByDate(List<StoredFile> files) {
    return kept(files, file -> BackupName.localTime(file.id()), Retention::namedTime);
  }

  /** UTC in a datastore. */
  private static LocalDateTime namedTime(StoredFile file) {
    return file.id()
        .backupId()
        .map(id -> LocalDateTime.ofInstant(id.time(), ZoneOffset.UTC))
        .orElseGet(() -> BackupName.localTime(file.id()));
  }

  /** Whether a backup is certainly dated after a local time. */
  public static boolean isAfter(StoredFile file, LocalDateTime time) {
    return file.id().backupId().isPresent()
        ? file.createdSeconds()
            > time.atZone(ZoneId.systemDefault()).withLaterOffsetAtOverlap().toEpochSecond()
        : namedTime(file).isAfter(time);
  }

  private static Optional<StoredFile> newest(
      List<StoredFile> files, Predicate<BackupDetails> wanted) {
    return files.stream()
        .filter(file -> wanted.test(file.details()))
        .max(Comparator.comparingLong(StoredFile::createdSeconds));
  }
}
