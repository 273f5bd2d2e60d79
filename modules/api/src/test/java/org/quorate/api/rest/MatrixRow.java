package org.quorate.api.rest;

import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.quorate.api.Verb;

/**
 * One call of the permission matrix and the rule that it must follow.
 *
 * @param given variables and parameters that differ from the usual ones
 */
record MatrixRow(
    Verb verb, String path, Map<String, String> given, ExpectedRule rule, boolean tokens) {
  private static final Map<String, String> USUAL =
      Map.of(
          "node",
          "node1",
          "vmid",
          "100",
          "storage",
          "store",
          "poolid",
          "shop",
          "userid",
          "anna@pve",
          "groupid",
          "staff",
          "realm",
          "pve",
          "id",
          "any",
          "cputype",
          "any",
          "upid",
          "UPID:node1:00000001:00000001:00000001:qmstart:100:anna@pve:");

  /** Reads the lines {@code VERB PATH [NAME=VALUE...] TAB RULE [TAB no-token]} of a resource. */
  static List<MatrixRow> read(String resource) throws IOException {
    try (InputStream in = MatrixRow.class.getResourceAsStream(resource)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.isEmpty() && !line.startsWith("#"))
          .map(MatrixRow::parse)
          .toList();
    }
  }

  static MatrixRow parse(String line) {
    String[] fields = line.split("\t", -1);
    String[] words = fields[0].split(" ", -1);
    Map<String, String> given = new LinkedHashMap<>();
    for (String word : List.of(words).subList(2, words.length)) {
      given.put(word.split("=", 2)[0], word.split("=", 2)[1]);
    }
    return new MatrixRow(
        Verb.valueOf(words[0]), words[1], given, ExpectedRule.parse(fields[1]), fields.length < 3);
  }

  /** Equal for a row and its method, whatever they call their variables. */
  static String key(Verb verb, String path) {
    return verb + " " + path.replaceAll("\\{[^}]*}", "{}");
  }

  String key() {
    return key(verb, path);
  }

  /** What the rule's templates stand for. */
  Map<String, String> values() {
    Map<String, String> values = new HashMap<>(USUAL);
    values.putAll(given);
    Pattern.compile("\\{([^}]*)}")
        .matcher(path)
        .results()
        .forEach(variable -> values.putIfAbsent(variable.group(1), "any"));
    return values;
  }

  String requestPath() {
    Map<String, String> encoded = new HashMap<>();
    values().forEach((name, value) -> encoded.put(name, encode(value)));
    return ExpectedRule.filled(path, encoded);
  }

  Map<String, String> parameters() {
    Map<String, String> parameters = new LinkedHashMap<>(given);
    parameters.keySet().removeIf(name -> path.contains("{" + name + "}"));
    return parameters;
  }

  String query() {
    return parameters().entrySet().stream()
        .map(one -> one.getKey() + "=" + encode(one.getValue()))
        .collect(Collectors.joining("&"));
  }

  private static String encode(String value) {
    return URLEncoder.encode(value, StandardCharsets.UTF_8);
  }

  @Override
  public String toString() {
    return verb + " " + path + (given.isEmpty() ? "" : " " + given);
  }
}
