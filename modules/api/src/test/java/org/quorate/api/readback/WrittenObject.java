package org.quorate.api.readback;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** One block of {@code objects.txt}, which explains the format. */
record WrittenObject(List<List<String>> lines) {
  static List<WrittenObject> all() throws IOException {
    return Arrays.stream(resource("objects.txt").split("\n\n"))
        .map(block -> new WrittenObject(words(block)))
        .filter(object -> !object.lines.isEmpty())
        .toList();
  }

  static String resource(String name) throws IOException {
    try (InputStream in = Objects.requireNonNull(WrittenObject.class.getResourceAsStream(name))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  /** The lines without comments, split at two or more spaces. */
  static List<List<String>> words(String text) {
    return text.lines()
        .filter(line -> !line.isBlank() && !line.startsWith("#"))
        .map(line -> List.of(line.split(" {2,}")))
        .toList();
  }

  /** A path with parameters. */
  record Address(String path, Map<String, String> parameters) {}

  List<Address> addresses(String keyword) {
    return lines.stream()
        .filter(line -> line.getFirst().equals(keyword))
        .map(line -> new Address(line.get(1), pairs(line.subList(2, line.size()))))
        .toList();
  }

  Optional<Address> address(String keyword) {
    return addresses(keyword).stream().findFirst();
  }

  /** The words of all lines that begin with the keyword. */
  List<String> list(String keyword) {
    List<String> words = new ArrayList<>();
    lines.stream()
        .filter(line -> line.getFirst().equals(keyword))
        .forEach(line -> words.addAll(line.subList(1, line.size())));
    return words;
  }

  Map<String, String> values(String keyword) {
    return pairs(list(keyword));
  }

  private static Map<String, String> pairs(List<String> words) {
    Map<String, String> pairs = new LinkedHashMap<>();
    words.forEach(
        word -> pairs.put(word.split("=", 2)[0], word.split("=", 2)[1].replace("\\n", "\n")));
    return pairs;
  }

  @Override
  public String toString() {
    return String.join(" ", lines.getFirst());
  }
}
