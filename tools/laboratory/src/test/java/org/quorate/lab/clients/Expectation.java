package org.quorate.lab.clients;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.MissingNode;

/**
 * What a client reads from an answer's {@code data}. Types count, because clients in Go fail on a
 * string where they expect a number.
 *
 * <pre>
 * POINTER = JSON          this value
 * POINTER ~ REGEX         a string in which it is found
 * POINTER numbers A B     an object with these fields; also texts, and lacks
 * POINTER absent          also list
 * </pre>
 *
 * A pointer is {@code .} for all the data, or a series of {@code .field}, {@code .-1} for the last
 * element, and {@code [field=value]} for the first element that has it, in any field for {@code *}.
 */
final class Expectation {
  private static final Pattern PART = Pattern.compile("\\.([^.\\[]*)|\\[([^=]+)=([^]]*)]");

  private Expectation() {}

  /** What was found instead; empty if the expectation holds. */
  static Optional<String> violation(String expectation, JsonNode data) {
    String[] parts = expectation.split(" ", 3);
    JsonNode found = at(parts[0], data);
    String rest = parts.length > 2 ? parts[2] : "";
    boolean holds =
        switch (parts[1]) {
          case "=" -> found.equals(JsonMapper.shared().readTree(rest));
          case "~" -> found.isString() && Pattern.compile(rest).matcher(found.asString()).find();
          case "numbers" -> fields(found, rest, JsonNode::isNumber);
          case "texts" -> fields(found, rest, JsonNode::isString);
          case "lacks" -> fields(found, rest, JsonNode::isMissingNode);
          case "list" -> found.isArray();
          case "absent" -> found.isMissingNode();
          default -> throw new IllegalArgumentException("not an expectation: " + expectation);
        };
    return holds
        ? Optional.empty()
        : Optional.of(
            "expected %s, but found %s"
                .formatted(expectation, found.isMissingNode() ? "nothing in " + data : found));
  }

  private static boolean fields(JsonNode object, String names, Predicate<JsonNode> test) {
    List<String> fields = Step.words(names);
    return object.isObject()
        && !fields.isEmpty()
        && fields.stream().map(object::path).allMatch(test);
  }

  static JsonNode at(String pointer, JsonNode data) {
    JsonNode node = data;
    Matcher part = PART.matcher(pointer);
    for (int from = 0; from < pointer.length(); from = part.end()) {
      if (!part.region(from, pointer.length()).lookingAt()) {
        throw new IllegalArgumentException("not a pointer: " + pointer);
      }
      node =
          part.group(1) == null
              ? first(node, part.group(2), part.group(3))
              : field(node, part.group(1));
    }
    return node;
  }

  private static JsonNode field(JsonNode node, String name) {
    return switch (name) {
      case "" -> node;
      case "-1" -> node.path(node.size() - 1);
      default -> node.path(name);
    };
  }

  private static JsonNode first(JsonNode list, String field, String value) {
    Predicate<JsonNode> equal = found -> found.isValueNode() && found.asString().equals(value);
    return list.valueStream()
        .filter(row ->
            field.equals("*") ? row.valueStream().anyMatch(equal) : equal.test(row.path(field)))
        .findFirst()
        .orElse(MissingNode.getInstance());
  }
}
