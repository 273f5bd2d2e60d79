package org.quorate.ha.text;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorate.model.Message;

/**
 * Sentences that nodes publish as plain text, because 0.3.0 reads them and their size is limited.
 * One format both writes a sentence and reads it back as a {@link Message}.
 */
public final class TextFormats {
  private static final String VALUE = "\0";
  private static final int VALUES_MAX = 4;

  /** Filled while the class that owns the formats is initialized. */
  private final List<Format> formats = new ArrayList<>();

  /**
   * @param message uses each value once, in their order, with fixed text between them
   */
  public Format add(Function<String[], Message> message) {
    Format format = new Format(message);
    formats.add(format);
    return format;
  }

  /** By the first format that fits, or else verbatim. */
  public Message parse(String text) {
    return formats.stream()
        .flatMap(format -> format.parse(text).stream())
        .findFirst()
        .orElseGet(() -> Message.verbatim(text));
  }

  /** One sentence. */
  public static final class Format {
    private final Function<String[], Message> message;
    private final List<String> fixed;

    private Format(Function<String[], Message> message) {
      this.message = message;
      String[] marks = IntStream.range(0, VALUES_MAX).mapToObj(_ -> VALUE).toArray(String[]::new);
      this.fixed = List.of(message.apply(marks).text().split(VALUE, -1));
    }

    public Message message(@Nullable Object... values) {
      return message.apply(Stream.of(values).map(String::valueOf).toArray(String[]::new));
    }

    public String text(@Nullable Object... values) {
      return message(values).text();
    }

    private Optional<Message> parse(String text) {
      if (!text.startsWith(fixed.getFirst())) {
        return Optional.empty();
      }
      String[] values = new String[fixed.size() - 1];
      int start = fixed.getFirst().length();
      for (int i = 0; i < values.length; i++) {
        String next = fixed.get(i + 1);
        int end = i == values.length - 1 ? text.lastIndexOf(next) : text.indexOf(next, start);
        if (end < start) {
          return Optional.empty();
        }
        values[i] = text.substring(start, end);
        start = end + next.length();
      }
      return start == text.length() ? Optional.of(message.apply(values)) : Optional.empty();
    }
  }
}
