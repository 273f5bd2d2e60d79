package org.quorate.dist.answers;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * What a script relies on in an answer, as facts of the form {@code SUBJECT = VALUE}: {@code status
 * = 200}, {@code data[qemu].vmid = integer}, {@code column 3 = STATUS}.
 */
final class Shape {
  static final String IS = " = ";

  private Shape() {}

  /**
   * The status, and the JSON type of every key. The elements of an array count as one, except that
   * objects are kept apart by their {@code type}: a guest's row cannot stand in for a storage's.
   */
  static List<String> ofJson(JsonNode answer) {
    Set<String> facts = new TreeSet<>();
    for (var member : answer.properties()) {
      if (!member.getKey().equals("status")) {
        collect(member.getKey(), member.getValue(), facts);
      }
    }
    return Stream.concat(Stream.of("status" + IS + answer.path("status")), facts.stream()).toList();
  }

  private static void collect(String path, JsonNode value, Set<String> facts) {
    facts.add(path + IS + type(value));
    if (value.isArray()) {
      for (JsonNode element : value) {
        JsonNode type = element.path("type");
        collect(path + "[" + (type.isString() ? type.asString() : "") + "]", element, facts);
      }
    } else if (!(path.contains("-coded") && path.endsWith(".args"))) {
      // Arguments depend on the message, and which messages appear depends on the host.
      value.properties().forEach(one -> collect(path + "." + one.getKey(), one.getValue(), facts));
    }
  }

  private static String type(JsonNode value) {
    return switch (value.getNodeType()) {
      case NUMBER -> value.isIntegralNumber() ? "integer" : "number";
      case STRING -> "string";
      case BOOLEAN -> "boolean";
      case ARRAY -> "array";
      case OBJECT -> "object";
      case NULL -> "null";
      case BINARY, MISSING, POJO -> throw new IllegalArgumentException("not JSON: " + value);
    };
  }

  /** The headings of the first table: its cells if it has borders, otherwise its words. */
  static List<String> ofTable(String output) {
    String line =
        output.lines().filter(one -> one.matches(".*\\p{Alnum}.*")).findFirst().orElse("");
    List<String> headings =
        Stream.of(line.split(line.contains("│") ? "│" : " "))
            .map(String::strip)
            .filter(heading -> !heading.isEmpty())
            .toList();
    return IntStream.range(0, headings.size())
        .mapToObj(index -> "column " + (index + 1) + IS + headings.get(index))
        .toList();
  }

  /** The text before the first colon or wide gap of each line that has one. */
  static List<String> ofLabels(String output) {
    return output
        .lines()
        .map(line -> line.strip().split(":( |$)|  ", 2))
        .filter(parts -> parts.length == 2)
        .map(parts -> "label " + parts[0] + IS + "shown")
        .distinct()
        .toList();
  }

  /** Whole lines, for output that does not vary. */
  static List<String> ofLines(String output) {
    return output
        .lines()
        .filter(line -> !line.isBlank())
        .map(line -> "line " + line.strip() + IS + "shown")
        .distinct()
        .toList();
  }

  /**
   * The recorded facts that no longer hold, and the subjects that have a further type now. New
   * subjects are no difference, and an integer is a number.
   */
  static List<String> differences(List<String> recorded, List<String> now) {
    var before = bySubject(recorded);
    var after = bySubject(now);
    List<String> differences = new ArrayList<>();
    before.forEach((subject, was) -> {
      Set<String> is = after.getOrDefault(subject, Set.of());
      if (is.isEmpty()) {
        differences.add(subject + " is gone");
      } else if (!is.stream()
          .allMatch(
              one -> was.contains(one) || (one.equals("integer") && was.contains("number")))) {
        differences.add(
            "%s was %s, is %s".formatted(subject, String.join("|", was), String.join("|", is)));
      }
    });
    return differences;
  }

  private static Map<String, Set<String>> bySubject(List<String> facts) {
    return facts.stream()
        .collect(
            Collectors.groupingBy(
                fact -> fact.substring(0, fact.lastIndexOf(IS)),
                LinkedHashMap::new,
                Collectors.mapping(
                    fact -> fact.substring(fact.lastIndexOf(IS) + IS.length()),
                    Collectors.toCollection(TreeSet::new))));
  }
}
