package org.quorate.model;

import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * When a job runs: {@code mon..fri 02:00}, {@code sat *-1..7 15:00}, {@code *}{@code /15}, {@code
 * daily}. The calendar events of systemd.time(7) as far as jobs use them: weekdays, a date and a
 * time of the day. A time without a colon is minutes. The time zone is the host's, unless the last
 * word is {@code UTC}.
 */
public final class CalendarEvent {
  private static final List<String> DAYS = List.of("mon", "tue", "wed", "thu", "fri", "sat", "sun");
  private static final Map<String, String> WORDS =
      Map.of(
          "minutely", "*:*",
          "hourly", "*:00",
          "daily", "00:00",
          "weekly", "mon 00:00",
          "monthly", "*-01 00:00",
          "quarterly", "*-1,4,7,10-01 00:00",
          "semiannually", "*-1,7-01 00:00",
          "semi-annually", "*-1,7-01 00:00",
          "yearly", "*-01-01 00:00",
          "annually", "*-01-01 00:00");

  private static final Pattern WEEKDAYS = Pattern.compile("[a-z]{3,9}((,|\\.\\.)[a-z]{3,9})*");
  private static final Pattern PART =
      Pattern.compile("(\\*|[0-9]{1,4})(?:\\.\\.([0-9]{1,4}))?(?:/([0-9]{1,4}))?");
  private static final Pattern UTC = Pattern.compile("\\sutc$");
  private static final int SECONDS = 60;
  private static final int MINUTES = 60;
  private static final int HOURS = 24;
  private static final int LAST_YEAR = 2200;

  /** A leap day may be eight years away. */
  private static final int SEARCHED_DAYS = 9 * 366;

  private final String text;
  private final BitSet weekdays;
  private final BitSet years;
  private final BitSet months;
  private final BitSet days;
  private final BitSet hours;
  private final BitSet minutes;
  private final BitSet seconds;
  private final boolean utc;

  private CalendarEvent(String text, String weekdays, String[] date, String[] time, boolean utc) {
    this.text = text;
    this.utc = utc;
    this.weekdays = weekdays(weekdays);
    years = numbers(date[0], 1970, LAST_YEAR);
    months = numbers(date[1], 1, 12);
    days = numbers(date[2], 1, 31);
    hours = numbers(time[0], 0, HOURS - 1);
    minutes = numbers(time[1], 0, MINUTES - 1);
    seconds = numbers(time[2], 0, SECONDS - 1);
  }

  /**
   * Parses a job's schedule.
   *
   * @throws InvalidInput if it is not a calendar event
   */
  public static CalendarEvent parse(String text) {
    Matcher zone = UTC.matcher(text.strip().toLowerCase(Locale.ROOT));
    boolean utc = zone.find();
    String plain = zone.replaceFirst("").strip();
    String[] words = WORDS.getOrDefault(plain, plain).split("\\s+");
    String weekdays = "";
    String[] date = {"*", "*", "*"};
    String[] time = null;
    for (String word : words) {
      if (weekdays.isEmpty() && word == words[0] && WEEKDAYS.matcher(word).matches()) {
        weekdays = word;
      } else if (word.contains("-") && time == null) {
        String[] parts = word.split("-", -1);
        if (parts.length > 3) {
          throw refused(text);
        }
        System.arraycopy(parts, 0, date, 3 - parts.length, parts.length);
      } else if (time == null && !word.isEmpty()) {
        time = time(word, text);
      } else {
        throw refused(text);
      }
    }
    try {
      String[] midnight = {"0", "0", "0"};
      return new CalendarEvent(text, weekdays, date, time == null ? midnight : time, utc);
    } catch (IllegalArgumentException wrong) {
      throw refused(text);
    }
  }

  private static String[] time(String word, String text) {
    String[] parts = word.split(":", -1);
    return switch (parts.length) {
      case 1 -> new String[] {"*", parts[0], "0"};
      case 2 -> new String[] {parts[0], parts[1], "0"};
      case 3 -> parts;
      default -> throw refused(text);
    };
  }

  private static InvalidInput refused(String text) {
    return new InvalidInput(
        Message.of(
            "value.schedule",
            "'{value}' is not a valid schedule: use for example 'mon..fri 02:00', '*/15' or 'daily'",
            Quoted.of(text)));
  }

  private static BitSet weekdays(String text) {
    BitSet set = new BitSet();
    if (text.isEmpty()) {
      set.set(0, DAYS.size());
      return set;
    }
    for (String part : text.split(",")) {
      String[] ends = part.split("\\.\\.", 2);
      int last = weekday(ends[ends.length - 1]);
      int day = weekday(ends[0]);
      for (; day != last; day = (day + 1) % DAYS.size()) {
        set.set(day);
      }
      set.set(last);
    }
    return set;
  }

  private static int weekday(String word) {
    int day = DAYS.indexOf(word.substring(0, 3));
    String whole = day < 0 ? "" : DayOfWeek.of(day + 1).name().toLowerCase(Locale.ROOT);
    if (!whole.startsWith(word)) {
      throw new IllegalArgumentException(word);
    }
    return day;
  }

  private static BitSet numbers(String text, int least, int most) {
    BitSet set = new BitSet();
    for (String part : text.split(",", -1)) {
      Matcher m = PART.matcher(part);
      if (!m.matches()) {
        throw new IllegalArgumentException(part);
      }
      boolean all = m.group(1).equals("*");
      int first = all ? least : Integer.parseInt(m.group(1));
      boolean open = all || m.group(3) != null;
      int last = m.group(2) != null ? Integer.parseInt(m.group(2)) : open ? most : first;
      int step = m.group(3) != null ? Integer.parseInt(m.group(3)) : 1;
      if (first < least || last > most || first > last || step < 1) {
        throw new IllegalArgumentException(part);
      }
      for (int number = first; number <= last; number += step) {
        set.set(number);
      }
    }
    return set;
  }

  /** As {@link #after(Instant, ZoneId)}, in the host's local time. */
  public Optional<LocalDateTime> after(LocalDateTime time) {
    return after(time, ZoneId.systemDefault());
  }

  /** The result is later than the argument, also in the hour that a clock change repeats. */
  Optional<LocalDateTime> after(LocalDateTime time, ZoneId host) {
    if (!utc) {
      return next(time);
    }
    Optional<Instant> next = after(time.atZone(host).toInstant(), host);
    while (next.isPresent() && !LocalDateTime.ofInstant(next.get(), host).isAfter(time)) {
      next = after(next.get(), host);
    }
    return next.map(instant -> LocalDateTime.ofInstant(instant, host));
  }

  /** The first occurrence after that time; empty when there is none in the next years. */
  public Optional<Instant> after(Instant time, ZoneId host) {
    ZoneId zone = utc ? ZoneOffset.UTC : host;
    ZoneOffset offset = zone.getRules().getOffset(time);
    return next(LocalDateTime.ofInstant(time, zone))
        .map(next -> ZonedDateTime.ofLocal(next, zone, offset).toInstant());
  }

  private Optional<LocalDateTime> next(LocalDateTime time) {
    LocalDate day = time.toLocalDate();
    LocalTime from = time.toLocalTime().withNano(0).plusSeconds(1);
    if (from.equals(LocalTime.MIDNIGHT)) {
      day = day.plusDays(1);
    }
    for (int i = 0; i < SEARCHED_DAYS; i++) {
      if (isOn(day)) {
        Optional<LocalTime> found = from(from);
        if (found.isPresent()) {
          return Optional.of(day.atTime(found.get()));
        }
      }
      day = day.plusDays(1);
      from = LocalTime.MIDNIGHT;
    }
    return Optional.empty();
  }

  private boolean isOn(LocalDate day) {
    return years.get(day.getYear())
        && months.get(day.getMonthValue())
        && days.get(day.getDayOfMonth())
        && weekdays.get(day.getDayOfWeek().getValue() - 1);
  }

  private Optional<LocalTime> from(LocalTime time) {
    for (int hour = hours.nextSetBit(time.getHour());
        hour >= 0;
        hour = hours.nextSetBit(hour + 1)) {
      boolean sameHour = hour == time.getHour();
      for (int minute = minutes.nextSetBit(sameHour ? time.getMinute() : 0);
          minute >= 0;
          minute = minutes.nextSetBit(minute + 1)) {
        int second =
            seconds.nextSetBit(sameHour && minute == time.getMinute() ? time.getSecond() : 0);
        if (second >= 0) {
          return Optional.of(LocalTime.of(hour, minute, second));
        }
      }
    }
    return Optional.empty();
  }

  /** As it was written. */
  @Override
  public String toString() {
    return text;
  }
}
