package org.quorate.cli.hamanager;

import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.quorate.api.local.CommandSession;
import picocli.CommandLine.ParseResult;

/** Explanations and forecasts as text. */
final class InsightText {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT);

  private InsightText() {}

  static int why(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    if (!(answer instanceof Map<?, ?> why)) {
      return 0;
    }
    Object node = why.get("node");
    String place = node == null ? "" : " on " + node;
    Object state = why.get("state");
    session
        .out()
        .println(
            why.get("sid") + place + ("not managed".equals(state) ? ", " : ", state ") + state);
    section(session, "because", list(why, "because"));
    section(session, "rules", list(why, "rules"));
    section(
        session,
        "nodes",
        list(why, "nodes").stream()
            .map(row -> (Map<?, ?>) row)
            .map(
                row ->
                    row.get("node")
                        + " "
                        + row.get("text")
                        + (row.get("current") instanceof Number n && n.intValue() == 1
                            ? "  <- here"
                            : ""))
            .toList());
    section(session, "probe", list(why, "probe"));
    section(session, "waits for", list(why, "waits-for"));
    section(session, "next", list(why, "next"));
    section(
        session,
        "past",
        list(why, "past").stream()
            .map(row -> (Map<?, ?>) row)
            .map(row -> time(row.get("time")) + "  " + row.get("text"))
            .toList());
    return 0;
  }

  private static void section(CommandSession session, String title, List<?> lines) {
    String label = title + ":";
    for (Object line : lines) {
      session.out().printf("  %-11s%s%n", label, line);
      label = "";
    }
  }

  private static String time(@Nullable Object seconds) {
    return seconds instanceof Number number
        ? TIME.format(Instant.ofEpochSecond(number.longValue()).atZone(ZoneId.systemDefault()))
        : "";
  }

  private static List<?> list(Map<?, ?> why, String key) {
    return why.get(key) instanceof List<?> list ? list : List.of();
  }

  static int forecast(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    if (answer instanceof List<?> forecasts) {
      for (Object forecast : forecasts) {
        if (forecast instanceof Map<?, ?> map) {
          list(map, "text").forEach(session.out()::println);
        }
      }
    }
    return 0;
  }

  /** Each line has an ID and its nodes; the completion of {@code --lose} reads them. */
  static int components(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    if (answer instanceof List<?> rows) {
      for (Object row : rows) {
        if (row instanceof Map<?, ?> one) {
          String nodes =
              list(one, "nodes").stream().map(node -> " @" + node).collect(Collectors.joining());
          session.out().println("%-28s%s".formatted(one.get("id"), nodes).strip());
        }
      }
    }
    return 0;
  }
}
