package org.quorate.cli.schema;

import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.output.DataText;
import org.quorate.cli.output.TextStyle;
import org.quorate.cli.output.YamlText;
import picocli.CommandLine;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** The output format: text for people, or data for scripts. */
public enum OutputFormat {
  TEXT,
  /** One line. */
  JSON,
  JSON_PRETTY,
  YAML;

  /** Output for other programs is never truncated. */
  private static final int NO_WIDTH = 1 << 20;

  private static final JsonMapper LINE = JsonMapper.builder().build();
  private static final JsonMapper PRETTY =
      JsonMapper.builder()
          .enable(SerializationFeature.INDENT_OUTPUT)
          .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
          .build();

  public static List<String> names() {
    return List.of("text", "json", "json-pretty", "yaml");
  }

  public static OutputFormat of(String name) {
    if (!names().contains(name)) {
      throw new CommandLine.TypeConversionException(
          "'" + name + "' is not an output format: use text, json, json-pretty or yaml");
    }
    return valueOf(name.toUpperCase(Locale.ROOT).replace('-', '_'));
  }

  /** Shows any answer in this format. */
  public ApiCommand.Renderer renderer() {
    return renderer(TextStyle.USUAL);
  }

  /** Shows any answer in this format, text in this style. */
  public ApiCommand.Renderer renderer(TextStyle style) {
    return (session, answer, parsed) -> {
      if (answer != null || this != TEXT) {
        session.out().println(text(session, answer, style));
      }
      return 0;
    };
  }

  private String text(CommandSession session, @Nullable Object answer, TextStyle style) {
    return switch (this) {
      case TEXT -> DataText.of(answer, session.tty() ? session.columns() : NO_WIDTH, style);
      case YAML, JSON, JSON_PRETTY -> data(answer);
    };
  }

  /** An answer for scripts, where there is no session; as YAML unless JSON is asked for. */
  public String data(@Nullable Object answer) {
    return switch (this) {
      case TEXT, YAML -> YamlText.of(answer);
      case JSON -> LINE.writeValueAsString(answer);
      case JSON_PRETTY -> PRETTY.writeValueAsString(answer);
    };
  }
}
