package org.quorate.notifications.template;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLEncoder;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.quorate.model.ByteSize;
import tools.jackson.databind.json.JsonMapper;

/** The functions that templates can call. A missing variable counts as empty text. */
public final class TemplateHelpers {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss", Locale.ROOT);

  private TemplateHelpers() {}

  private static String text(@Nullable Object value) {
    return value == null ? "" : value.toString();
  }

  /** RFC 3986: a space is {@code %20}. */
  static String urlEncode(@Nullable Object value) {
    return URLEncoder.encode(text(value), UTF_8).replace("+", "%20").replace("*", "%2A");
  }

  /** For the inside of a JSON string. */
  static String escape(@Nullable Object value) {
    String quoted = json(text(value));
    return quoted.substring(1, quoted.length() - 1);
  }

  static String json(@Nullable Object value) {
    return JsonMapper.shared().writeValueAsString(value);
  }

  static String html(String text) {
    return text.replace("&", "&amp;")
        .replace("<", "&lt;")
        .replace(">", "&gt;")
        .replace("\"", "&quot;")
        .replace("'", "&#39;");
  }

  /** Seconds as {@code 1h 2min 3s}. */
  public static String duration(@Nullable Object seconds) {
    if (!(seconds instanceof Number number)) {
      return text(seconds);
    }
    Duration time = Duration.ofSeconds(number.longValue());
    return (time.toHours() > 0 ? time.toHours() + "h " : "")
        + (time.toMinutes() > 0 ? time.toMinutesPart() + "min " : "")
        + time.toSecondsPart()
        + "s";
  }

  static String bytes(@Nullable Object bytes) {
    return bytes instanceof Number number ? ByteSize.text(number.longValue()) : text(bytes);
  }

  /** Seconds since 1970, in the node's time zone. */
  public static String time(@Nullable Object seconds) {
    return seconds instanceof Number number
        ? TIME.format(Instant.ofEpochSecond(number.longValue()).atZone(ZoneId.systemDefault()))
        : text(seconds);
  }

  /** A table is a list of rows, each a list of cells; the first row is the heading. */
  private static List<List<String>> rows(@Nullable Object table) {
    List<List<String>> rows = new ArrayList<>();
    if (table instanceof List<?> list) {
      for (Object row : list) {
        if (row instanceof List<?> cells) {
          rows.add(cells.stream().map(TemplateHelpers::text).toList());
        }
      }
    }
    return rows;
  }

  public static String textTable(@Nullable Object table) {
    List<List<String>> rows = rows(table);
    Map<Integer, Integer> widths = new HashMap<>();
    for (List<String> row : rows) {
      for (int column = 0; column < row.size(); column++) {
        widths.merge(column, row.get(column).length(), Math::max);
      }
    }
    StringBuilder out = new StringBuilder();
    for (List<String> row : rows) {
      StringBuilder line = new StringBuilder();
      for (int column = 0; column < row.size(); column++) {
        line.append(row.get(column))
            .repeat(' ', widths.getOrDefault(column, 0) - row.get(column).length() + 2);
      }
      out.append(line.toString().stripTrailing()).append('\n');
    }
    return out.toString();
  }

  static String htmlTable(@Nullable Object table) {
    StringBuilder out = new StringBuilder("<table>");
    String tag = "th";
    for (List<String> row : rows(table)) {
      out.append("<tr>");
      for (String cell : row) {
        out.append("<%s align=\"left\">%s</%s>".formatted(tag, html(cell), tag));
      }
      out.append("</tr>");
      tag = "td";
    }
    return out.append("</table>").toString();
  }
}
