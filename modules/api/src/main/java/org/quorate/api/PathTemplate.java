package org.quorate.api;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.model.Message;

/** A method's path, cut into literal segments and {@code {variables}}. */
record PathTemplate(List<String> segments) {
  /** Volume names and networks contain slashes, which many clients do not encode. */
  private static final Set<String> REST = Set.of("{volume}", "{cidr}");

  private static final Pattern VARIABLE = Pattern.compile("\\{[^}]*}");

  static PathTemplate of(String template) {
    return new PathTemplate(cut(template));
  }

  /** The segments of a request path, each percent-decoded once. */
  static List<String> decoded(String path) {
    List<String> out = new ArrayList<>();
    for (String segment : cut(path)) {
      out.add(decode(segment));
    }
    return out;
  }

  /** The variables' values when the path fits; empty when it does not. */
  Optional<Map<String, String>> match(List<String> asked) {
    List<String> path = asked;
    int last = segments.size() - 1;
    if (last >= 0 && path.size() > segments.size() && REST.contains(segments.get(last))) {
      path = new ArrayList<>(asked.subList(0, last));
      path.add(String.join("/", asked.subList(last, asked.size())));
    }
    if (path.size() != segments.size()) {
      return Optional.empty();
    }
    Map<String, String> variables = new LinkedHashMap<>();
    for (int i = 0; i < segments.size(); i++) {
      String wanted = segments.get(i);
      if (isVariable(wanted)) {
        variables.put(wanted.substring(1, wanted.length() - 1), path.get(i));
      } else if (!wanted.equals(path.get(i))) {
        return Optional.empty();
      }
    }
    return Optional.of(variables);
  }

  /**
   * Fewer variables means more specific: {@code /nodes/{node}/qemu/new} goes before {@code
   * …/{vmid}}.
   */
  long variables() {
    long variables = 0;
    for (String segment : segments) {
      variables += isVariable(segment) ? 1 : 0;
    }
    return variables;
  }

  /** The template without its variables' names. */
  static String shape(String template) {
    return VARIABLE.matcher(template).replaceAll("{}");
  }

  /** The template with its variables filled in; empty if one has no value. */
  static Optional<String> fill(String template, Map<?, ?> values) {
    StringBuilder out = new StringBuilder();
    Matcher variable = VARIABLE.matcher(template);
    while (variable.find()) {
      Object value = values.get(template.substring(variable.start() + 1, variable.end() - 1));
      if (value == null) {
        return Optional.empty();
      }
      variable.appendReplacement(out, Matcher.quoteReplacement(value.toString()));
    }
    return Optional.of(variable.appendTail(out).toString());
  }

  private static boolean isVariable(String segment) {
    return segment.startsWith("{") && segment.endsWith("}");
  }

  private static List<String> cut(String path) {
    List<String> out = new ArrayList<>();
    for (String segment : path.split("/", -1)) {
      if (!segment.isEmpty()) {
        out.add(segment);
      }
    }
    return out;
  }

  private static String decode(String segment) {
    try {
      // URLDecoder reads '+' as a space, which is right for forms only.
      return URLDecoder.decode(segment.replace("+", "%2B"), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException malformed) {
      throw new ApiException(
          400,
          Message.of(
              "request.path-encoding",
              "The path is not percent-encoded correctly: write % as %25"));
    }
  }
}
