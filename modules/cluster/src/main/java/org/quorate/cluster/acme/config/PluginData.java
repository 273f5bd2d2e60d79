package org.quorate.cluster.acme.config;

import java.util.Base64;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Secret;

/** The variables of a DNS plugin: lines {@code KEY=value}. No message quotes any part of them. */
public record PluginData(Secret text) {
  private static final Pattern LINE =
      Pattern.compile("(?:export\\s+)?([A-Za-z_][A-Za-z0-9_]*)\\s*=\\s*([^\\x00]*)");

  /** Masking a shorter value would garble a text, and thereby reveal the value. */
  private static final int MASKED_MIN = 4;

  /**
   * Reads the base64 form of plugins.cfg and the API.
   *
   * @throws InvalidInput if that or one of its lines is invalid
   */
  public static PluginData decode(String base64) {
    PluginData data;
    try {
      data = new PluginData(Secret.of(Base64.getDecoder().decode(base64.replaceAll("\\s", ""))));
    } catch (IllegalArgumentException invalid) {
      throw new InvalidInput(
          Message.of(
              "acme.data-encoding",
              "the plugin data is not valid: encode its KEY=value lines in base64"));
    }
    var unused = data.variables();
    return data;
  }

  String encoded() {
    return Base64.getEncoder().encodeToString(text.revealBytes());
  }

  /** Quotes around a value are removed; nothing is expanded. */
  public Map<String, String> variables() {
    Map<String, String> variables = new LinkedHashMap<>();
    List<String> lines = text.reveal().lines().map(String::strip).toList();
    for (int i = 0; i < lines.size(); i++) {
      Matcher line = LINE.matcher(lines.get(i));
      if (line.matches()) {
        variables.put(line.group(1), line.group(2).replaceFirst("^([\"'])(.*)\\1$", "$2"));
      } else if (!lines.get(i).isEmpty() && !lines.get(i).startsWith("#")) {
        throw new InvalidInput(
            Message.of(
                "acme.data-line",
                "line {line} of the plugin data is not valid: use KEY=value",
                i + 1));
      }
    }
    return variables;
  }

  /** The lines with a mask for each value. */
  String masked() {
    return variables().keySet().stream()
        .map(key -> key + "=" + Secret.MASK + "\n")
        .collect(Collectors.joining());
  }

  /** A program's output without the values. */
  public String maskIn(String output) {
    String masked = output;
    for (String value :
        variables().values().stream()
            .sorted(Comparator.comparingInt(String::length).reversed())
            .toList()) {
      if (value.length() >= MASKED_MIN) {
        masked = masked.replace(value, Secret.MASK);
      }
    }
    return masked;
  }
}
