package org.quorate.model.config;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Quoted;

/** Reads the lines of one {@link MappingFile}. */
final class MappingReader {
  private static final KnownOptions OPTIONS =
      KnownOptions.of("description").flags("mdev live-migration-capable");

  private static final KnownOptions MAP =
      KnownOptions.of("")
          .properties("map", "path", "node", "id", "subsystem-id", "iommugroup", "description");

  private record Open(int line, List<String> maps, Map<String, String> properties) {}

  private final Map<String, Open> mappings = new LinkedHashMap<>();
  private final List<LineNotice> notices = new ArrayList<>();

  MappingReader(String text) {
    Open open = null;
    int number = 0;
    for (String line : text.split("\n", -1)) {
      number++;
      String words = Whitespace.strip(line);
      if (OptionLine.isComment(line)) {
        continue;
      } else if (!Whitespace.is(line.charAt(0))) {
        open = header(words, number);
      } else if (open == null) {
        notice(
            number,
            Message.of(
                "option-notice.outside-mapping",
                "'{line}' is outside a mapping",
                Quoted.line(words)));
      } else {
        property(open, words, number);
      }
    }
  }

  private Open header(String words, int number) {
    String name = Whitespace.strip(words.substring(words.indexOf(':') + 1));
    Open open = new Open(number, new ArrayList<>(), new LinkedHashMap<>());
    if (!name.isEmpty() && mappings.putIfAbsent(name, open) != null) {
      notice(
          number,
          Message.of(
              "option-notice.mapping-repeated",
              "mapping '{name}' is defined twice",
              Quoted.of(name)));
    } else if (!name.matches("[\\w.-]+")) {
      notice(
          number,
          Message.of(
              "option-notice.mapping-name",
              "'{line}' is not a mapping's name: indent its options",
              Quoted.line(words)));
    }
    return open;
  }

  private void property(Open open, String words, int number) {
    int end = Whitespace.first(words);
    String key = words.substring(0, end).toLowerCase(Locale.ROOT);
    String given = Whitespace.strip(words.substring(end));
    String value =
        key.equals(MappingFile.DESCRIPTION)
            ? PercentText.decodeComment(given)
            : given.isEmpty() ? "1" : given;
    if (key.equals("map")) {
      open.maps().add(value);
      MAP.problem(key, value).or(() -> withoutNode(value)).ifPresent(why -> notice(number, why));
    } else if (open.properties().putIfAbsent(key, value) != null) {
      notice(
          number,
          Message.of("option-notice.repeated", "option '{key}' is given twice", Quoted.of(key)));
    } else {
      OPTIONS.problem(key, value).ifPresent(why -> notice(number, why));
    }
  }

  private static Optional<Message> withoutNode(String map) {
    return PropertyString.parse(map, "path").get("node").flatMap(NodeName::of).isPresent()
        ? Optional.empty()
        : Optional.of(
            Message.of(
                "option-notice.map-without-node", "option 'map' has no effect: add node=NAME"));
  }

  private void notice(int number, Message reason) {
    notices.add(new LineNotice(number, reason));
  }

  Map<String, MappingFile.Entry> entries() {
    Map<String, MappingFile.Entry> entries = new LinkedHashMap<>();
    mappings.forEach(
        (name, open) -> entries.put(name, new MappingFile.Entry(open.maps(), open.properties())));
    return entries;
  }

  /**
   * @param defined the names that a file of higher precedence defines, with that file
   */
  List<LineNotice> notices(Map<String, String> defined) {
    List<LineNotice> all = new ArrayList<>(notices);
    mappings.forEach((name, open) -> {
      if (defined.containsKey(name)) {
        all.add(
            new LineNotice(
                open.line(),
                Message.of(
                    "option-notice.mapping-overridden",
                    "mapping '{name}' has no effect: {file} defines it too. Remove one of the two",
                    Quoted.of(name),
                    defined.get(name))));
      }
    });
    return all;
  }
}
