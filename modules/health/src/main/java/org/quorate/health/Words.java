package org.quorate.health;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Collection;
import java.util.Locale;
import java.util.stream.Collectors;

/** Numbers and lists in messages. */
public final class Words {
  private static final int LISTED_MAX = 8;

  private Words() {}

  /** {@code 1 node}, {@code 2 nodes}. */
  public static String count(long number, String noun) {
    return number + " " + noun + (number == 1 ? "" : "s");
  }

  /** The first few items, separated by commas. */
  public static String list(Collection<?> items) {
    String listed =
        items.stream().limit(LISTED_MAX).map(String::valueOf).collect(Collectors.joining(", "));
    return items.size() > LISTED_MAX
        ? listed + " and " + (items.size() - LISTED_MAX) + " more"
        : listed;
  }

  /** A duration in its largest unit that occurs at least twice. */
  public static String duration(Duration time) {
    if (time.toDays() >= 2) {
      return time.toDays() + " days";
    }
    return time.toHours() >= 2
        ? time.toHours() + " h"
        : time.toMinutes() >= 2 ? time.toMinutes() + " min" : time.toSeconds() + " s";
  }

  /** {@code 2026-12-27 14:03:22} in a time zone. */
  public static String time(long epochMs, ZoneId zone) {
    return DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss", Locale.ROOT)
        .format(Instant.ofEpochMilli(epochMs).atZone(zone));
  }

  /** The text with a capital letter and a full stop. */
  public static String sentence(String text) {
    return text.isEmpty()
        ? text
        : Character.toUpperCase(text.charAt(0))
            + text.substring(1)
            + (text.endsWith(".") ? "" : ".");
  }
}
