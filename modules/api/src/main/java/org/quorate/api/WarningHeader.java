package org.quorate.api;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.stream.Stream;
import org.quorate.model.Message;
import org.quorate.model.config.PercentText;
import org.quorate.model.json.CodedText;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * The response header with a call's warnings: percent-encoded sentences, separated by commas.
 * Clients that do not know it are not affected.
 */
public final class WarningHeader {
  public static final String NAME = "Quorate-Warnings";

  /** By default, nginx refuses a response with more than 4 KiB of headers. */
  private static final int LENGTH_MAX = 3000;

  /** A JSON list of the same warnings with their codes, in Base64; absent if it does not fit. */
  private static final String CODED = NAME + "-Coded";

  private WarningHeader() {}

  /** The headers, by name. */
  public static Map<String, String> of(List<Message> warnings) {
    String texts = encode(warnings.stream().map(Message::text).toList());
    String coded =
        Base64.getEncoder()
            .encodeToString(JsonMapper.shared().writeValueAsBytes(CodedText.write(warnings)));
    return texts.length() + coded.length() > LENGTH_MAX
        ? Map.of(NAME, texts)
        : Map.of(NAME, texts, CODED, coded);
  }

  /** Undoes {@link #of}. */
  public static List<Message> read(Function<String, Optional<String>> headers) {
    List<Message> texts =
        decode(headers.apply(NAME).orElse("")).stream().map(Message::verbatim).toList();
    try {
      Object coded =
          headers
              .apply(CODED)
              .map(json ->
                  JsonMapper.shared().readValue(Base64.getDecoder().decode(json), Object.class))
              .map(CodedText::read)
              .orElse(null);
      return coded instanceof List<?> all
          ? all.stream().filter(Message.class::isInstance).map(Message.class::cast).toList()
          : texts;
    } catch (IllegalArgumentException | JacksonException damaged) {
      return texts;
    }
  }

  public static String encode(List<String> warnings) {
    StringJoiner header = new StringJoiner(",");
    for (String warning : warnings) {
      String encoded = encode(warning);
      if (header.length() + encoded.length() > LENGTH_MAX) {
        return header
            .add(encode("more settings have no effect: see 'pvesh get /cluster/quorate/notices'"))
            .toString();
      }
      header.add(encoded);
    }
    return header.toString();
  }

  private static String encode(String warning) {
    return URLEncoder.encode(warning, StandardCharsets.UTF_8).replace("+", "%20");
  }

  /** Reads any text. */
  public static List<String> decode(String header) {
    return Stream.of(header.split(","))
        .filter(part -> !part.isEmpty())
        .map(PercentText::decode)
        .toList();
  }
}
