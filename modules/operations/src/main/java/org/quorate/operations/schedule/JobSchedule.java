package org.quorate.operations.schedule;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.quorate.model.CalendarEvent;
import org.quorate.model.InvalidInput;
import org.quorate.model.config.Flag;
import org.quorate.model.config.Section;
import org.quorate.model.config.SectionConfig;

/** The schedules of the jobs in {@code jobs.cfg}, in the host's local time. */
public final class JobSchedule {
  private static final Duration EVERY = Duration.ofSeconds(10);

  /** A run that is older was missed; see {@link #lastMissed}. */
  private static final Duration LATE = Duration.ofMinutes(10);

  private JobSchedule() {}

  /**
   * Schedules the check for jobs that are due.
   *
   * @param run normally {@code /run}
   * @param from the start of the period that the first check covers, unless an earlier daemon has
   *     checked
   * @param check starts the jobs that became due since a time, and returns the start of the next
   *     period
   */
  public static void watch(
      Scheduler scheduler,
      String name,
      Path run,
      LocalDateTime from,
      UnaryOperator<LocalDateTime> check) {
    CheckedPeriod checked = new CheckedPeriod(run.resolve("quorate/schedules", name), from);
    scheduler.after(name, EVERY, EVERY, () -> checked.extend(check));
  }

  /** Whether a job is enabled; false if its {@code enabled} option is unparsable. */
  public static boolean isEnabled(Section job) {
    return Flag.parse(job.get("enabled").orElse("1")).orElse(false);
  }

  /**
   * Whether a job is disabled on purpose, unlike one whose {@code enabled} option is unparsable.
   */
  public static boolean isSwitchedOff(Section job) {
    return Flag.isOff(job.get("enabled").orElse("1"));
  }

  /** The enabled jobs of one type that became due between two checks. */
  public static List<Section> due(
      SectionConfig jobs, String type, LocalDateTime seen, LocalDateTime now) {
    return jobs.sections().stream()
        .filter(job -> job.type().equals(type) && lastDue(job, seen, now).isPresent())
        .toList();
  }

  /** The last time at which a job became due between two checks. */
  public static Optional<LocalDateTime> lastDue(
      Section job, LocalDateTime seen, LocalDateTime now) {
    return lastWithin(job, seen, now, LATE);
  }

  /** As {@link #lastDue}, however long ago that was. */
  public static Optional<LocalDateTime> lastMissed(
      Section job, LocalDateTime seen, LocalDateTime now) {
    if (next(job, seen).filter(first -> !first.isAfter(now)).isEmpty()) {
      return Optional.empty();
    }
    Optional<LocalDateTime> last = Optional.empty();
    // A year has too many minutes to visit each.
    for (Duration past = LATE; last.isEmpty(); past = past.multipliedBy(2)) {
      last = lastWithin(job, seen, now, past);
    }
    return last;
  }

  private static Optional<LocalDateTime> lastWithin(
      Section job, LocalDateTime seen, LocalDateTime now, Duration past) {
    Optional<LocalDateTime> last = Optional.empty();
    LocalDateTime from = seen.isBefore(now.minus(past)) ? now.minus(past) : seen;
    Optional<LocalDateTime> next = next(job, from);
    while (next.isPresent() && !next.get().isAfter(now)) {
      LocalDateTime time = next.get();
      last = next;
      next = next(job, time).filter(time::isBefore);
    }
    return last;
  }

  /** A job's next run; empty when it is disabled, or its schedule is unparsable or has ended. */
  public static Optional<LocalDateTime> next(Section job, LocalDateTime after) {
    return event(job).flatMap(event -> event.after(after));
  }

  /** As {@link #next(Section, LocalDateTime)}, on a node in that time zone. */
  public static Optional<Instant> next(Section job, Instant after, ZoneId zone) {
    return event(job).flatMap(event -> event.after(after, zone));
  }

  /** A job's parsed schedule; empty when it is disabled, or its schedule is unparsable. */
  public static Optional<CalendarEvent> event(Section job) {
    try {
      return isEnabled(job) ? Optional.of(CalendarEvent.parse(schedule(job))) : Optional.empty();
    } catch (InvalidInput wrong) {
      return Optional.empty();
    }
  }

  /** A job's schedule; older jobs have days and a time instead. */
  public static String schedule(Section job) {
    return job.get("schedule")
        .orElseGet(() -> job.get("dow").orElse("") + " " + job.get("starttime").orElse("00:00"));
  }
}
