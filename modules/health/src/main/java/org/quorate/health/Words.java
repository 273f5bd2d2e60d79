package org.quorate.health;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Collection;
import java.util.Locale;
import java.util.Map;
import org.quorate.model.Message;

/** Numbers and lists in messages. */
public final class Words {
  private static final int LISTED_MAX = 8;

  private Words() {}

  /** The first few items, separated by commas. */
  public static String list(Collection<?> items) {
    return listed(items).text();
  }

  /** As {@link #list}, for a message's argument. */
  public static Message listed(Collection<?> items) {
    return items.size() > LISTED_MAX
        ? Message.of(
            "health.list.shortened",
            "{items} and {more} more",
            items.stream().limit(LISTED_MAX).toList(),
            items.size() - LISTED_MAX)
        : Message.of("health.list", "{items}", items);
  }

  /** A duration in its largest unit that occurs at least twice. */
  public static String duration(Duration time) {
    return period(time).text();
  }

  /** As {@link #duration}, for a message's argument. */
  public static Message period(Duration time) {
    if (time.toDays() >= 2) {
      return Message.of("health.duration.days", "{count} days", time.toDays());
    }
    return time.toHours() >= 2
        ? Message.of("health.duration.hours", "{count} h", time.toHours())
        : time.toMinutes() >= 2
            ? Message.of("health.duration.minutes", "{count} min", time.toMinutes())
            : Message.of("health.duration.seconds", "{count} s", time.toSeconds());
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

  /** As {@link #sentence}; the console does the same to the clause's translation. */
  public static Message asSentence(Message clause) {
    return new Message("sentence", Map.of("clause", clause), sentence(clause.text()));
  }
}
