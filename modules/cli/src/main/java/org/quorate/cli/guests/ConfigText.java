package org.quorate.cli.guests;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.quorate.api.guests.PendingOption;
import org.quorate.api.local.CommandSession;
import org.quorate.model.config.Flag;
import org.quorate.model.config.PercentText;
import org.quorate.model.json.CodedText;
import org.quorate.model.json.JsonData;
import org.quorate.model.json.OptionValue;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** A guest's configuration and status fields, in the lines that scripts parse. */
public final class ConfigText {
  private static final String VERBOSE = "--verbose";

  private ConfigText() {}

  public static int config(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    if (answer instanceof Map<?, ?> config) {
      Map<String, String> sorted = new TreeMap<>();
      config.forEach((key, value) -> sorted.put(text(key), text(value)));
      sorted.remove("digest");
      sorted.forEach((key, value) -> session.out().println(line(key, value)));
    }
    return 0;
  }

  /**
   * One line for each current, pending and deleted value: {@code cur}, {@code new}, {@code del}.
   */
  public static int pending(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    for (PendingOption row : JsonData.readList(answer, PendingOption.class)) {
      String key = row.key();
      Object current = row.value().map(OptionValue::plain).orElse(null);
      if (current instanceof List<?> rawLines) {
        for (Object line : rawLines) {
          List<?> pair = (List<?>) line;
          value(session, "cur", text(pair.getFirst()), pair.getLast());
        }
      } else if (!key.equals("digest")) {
        value(session, "cur", key, current);
      }
      value(session, "new", key, row.pending().orElse(null));
      if (row.delete() != 0) {
        session.out().println("del " + key);
      }
    }
    return 0;
  }

  private static void value(
      CommandSession session, String word, String key, @Nullable Object value) {
    if (value != null) {
      session.out().println(word + " " + line(key, text(value)));
    }
  }

  /** One line per key, for scripts: notes are percent-encoded. */
  private static String line(String key, String value) {
    return key
        + ": "
        + (key.equals("description") ? PercentText.encode(value) : value.replace("\n", "%0A"));
  }

  /** For the command {@code status}, if it is there. */
  public static void offerVerbose(CommandSpec program) {
    CommandLine command = program.subcommands().get("status");
    if (command != null) {
      command
          .getCommandSpec()
          .addOption(
              OptionSpec.builder(VERBOSE, "-verbose")
                  .type(String.class)
                  .arity("0..1")
                  .fallbackValue("1")
                  .paramLabel("<0|1>")
                  .description("Show all status fields.")
                  .build());
    }
  }

  /** One value per line, sorted by name, with nested values indented. */
  private static void values(CommandSession session, String indent, Map<?, ?> values) {
    SortedMap<String, Object> sorted = new TreeMap<>();
    values.forEach((key, value) -> sorted.put(text(key), value == null ? "" : value));
    sorted.forEach((key, value) -> {
      if (value instanceof Map<?, ?> parts) {
        session.out().println(indent + key + ":");
        values(session, indent + "\t", parts);
      } else {
        session.out().println(indent + key + ": " + text(value).replace("\n", "%0A"));
      }
    });
  }

  /** Whether the option of {@link #offerVerbose} is on. */
  public static boolean isVerbose(ParseResult parsed) {
    return Flag.parse(parsed.matchedOptionValue(VERBOSE, "0")).orElse(false);
  }

  /** Prints every field of a status. */
  public static void fields(CommandSession session, @Nullable Object answer) {
    if (CodedText.omit(answer) instanceof Map<?, ?> status) {
      values(session, "", status);
    }
  }

  private static String text(@Nullable Object value) {
    return value == null ? "" : value.toString();
  }
}
