package org.quorate.notifications.match;

import java.time.DayOfWeek;
import java.time.LocalDateTime;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;

/**
 * A value of {@code match-calendar}: {@code 8-12}, {@code 8:00-15:30}, {@code sun,tue-wed 9-17}.
 *
 * @param fromMinute inclusive, in minutes since midnight
 * @param toMinute exclusive; a span that ends before it begins continues past midnight
 */
public record CalendarRule(Set<DayOfWeek> days, int fromMinute, int toMinute) {
  private static final int DAY_MINUTES = 24 * 60;
  private static final Pattern SPAN =
      Pattern.compile(
          "(?:([a-z,. -]*[a-z]) +)?([0-9]{1,2})(?::([0-9]{2}))? *- *([0-9]{1,2})(?::([0-9]{2}))?");

  /**
   * @throws InvalidInput if the text is no such span
   */
  public static CalendarRule parse(String text) {
    Matcher span = SPAN.matcher(text.strip().toLowerCase(Locale.ROOT));
    if (text.length() > 200 || !span.matches()) {
      throw invalid(text);
    }
    int from = minute(span.group(2), span.group(3), text);
    int to = minute(span.group(4), span.group(5), text);
    if (from == to) {
      throw invalid(text);
    }
    return new CalendarRule(
        span.group(1) == null ? EnumSet.allOf(DayOfWeek.class) : days(span.group(1), text),
        from,
        to);
  }

  private static int minute(String hours, @Nullable String minutes, String text) {
    int ofHour = minutes == null ? 0 : Integer.parseInt(minutes);
    int ofDay = Integer.parseInt(hours) * 60 + ofHour;
    if (ofHour > 59 || ofDay > DAY_MINUTES) {
      throw invalid(text);
    }
    return ofDay;
  }

  private static Set<DayOfWeek> days(String list, String text) {
    Set<DayOfWeek> days = EnumSet.noneOf(DayOfWeek.class);
    for (String range : list.split(",", -1)) {
      String[] ends = range.split("-|\\.\\.", 2);
      DayOfWeek last = day(ends[ends.length - 1], text);
      for (DayOfWeek day = day(ends[0], text); day != last; day = day.plus(1)) {
        days.add(day);
      }
      days.add(last);
    }
    return days;
  }

  private static DayOfWeek day(String word, String text) {
    String name = word.strip().toUpperCase(Locale.ROOT);
    return Stream.of(DayOfWeek.values())
        .filter(day -> name.length() >= 3 && day.name().startsWith(name))
        .findFirst()
        .orElseThrow(() -> invalid(text));
  }

  private static InvalidInput invalid(String text) {
    return new InvalidInput(
        Message.of(
            "notification.invalid-time-span",
            "'{value}' is not a time span: use a form such as 8-12, 8:00-15:30 or 'mon-fri 9-17'",
            Quoted.of(text)));
  }

  public boolean matches(LocalDateTime time) {
    int minute = time.getHour() * 60 + time.getMinute();
    if (fromMinute < toMinute) {
      return days.contains(time.getDayOfWeek()) && minute >= fromMinute && minute < toMinute;
    }
    return (minute >= fromMinute && days.contains(time.getDayOfWeek()))
        || (minute < toMinute && days.contains(time.getDayOfWeek().minus(1)));
  }
}
