package org.quorate.model.config;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.quorate.model.Message;
import org.quorate.model.Quoted;

/** Reads the lines of one {@link SectionConfig}; used once. */
final class SectionReader {
  private final List<SectionConfig.Item> items = new ArrayList<>();
  private final List<LineNotice> problems = new ArrayList<>();
  private final Set<String> ids = new HashSet<>();

  /** The section being read; null between sections and after an unreadable header. */
  private @Nullable Open open;

  private boolean skipping;

  private record Open(
      int number,
      String type,
      String id,
      String header,
      List<Section.Line> lines,
      Set<String> keys) {}

  SectionConfig read(String file) {
    int number = 0;
    for (String raw : file.isEmpty() ? new String[0] : file.split("\n", -1)) {
      number++;
      String text = Whitespace.strip(raw);
      if (text.isEmpty()) {
        close();
        items.add(new SectionConfig.Item.Loose(raw));
      } else if (text.startsWith("#")) {
        keep(raw);
      } else if (Whitespace.is(raw.charAt(0)) && !(between() && Header.of(text).isPresent())) {
        property(raw, text, number);
      } else {
        header(raw, text, number);
      }
    }
    close();
    return new SectionConfig(items, problems);
  }

  /** A file that was pasted with indentation has indented headers too, each after a blank line. */
  private boolean between() {
    return open == null && !skipping;
  }

  /** {@code type: id}, whatever the blanks and the type's letter case. */
  private record Header(String type, String id) {
    static Optional<Header> of(String text) {
      int colon = text.indexOf(':');
      String type = text.substring(0, Math.max(0, colon));
      String id = Whitespace.strip(text.substring(colon + 1));
      return Section.TYPE.matcher(type).matches()
              && Section.ID.matcher(id).matches()
              && Whitespace.first(id) == id.length()
          ? Optional.of(new Header(type.toLowerCase(Locale.ROOT), id))
          : Optional.empty();
    }
  }

  private void header(String raw, String text, int number) {
    close();
    Header header = Header.of(text).orElse(null);
    if (header == null) {
      skip(
          raw,
          number,
          Message.of(
              "section-file.bad-header",
              "'{line}' is not a section header 'type: id'",
              Quoted.line(text)));
      skipping = true;
    } else if (!ids.add(header.id())) {
      skip(
          raw,
          number,
          Message.of(
              "section-file.duplicate-section",
              "section '{id}' is defined twice",
              Quoted.of(header.id())));
      skipping = true;
    } else {
      open = new Open(number, header.type(), header.id(), raw, new ArrayList<>(), new HashSet<>());
    }
  }

  private void property(String raw, String text, int number) {
    Section.Line line = Section.Line.read(raw);
    String key = line.key();
    if (skipping) {
      keep(raw);
    } else if (open == null) {
      skip(
          raw,
          number,
          Message.of(
              "section-file.outside-section",
              "'{line}' is outside a section (a blank line ends a section)",
              Quoted.line(text)));
    } else if (key == null) {
      skip(
          raw,
          number,
          Message.of(
              "section-file.bad-line",
              "'{line}' is not a property 'key value'",
              Quoted.line(text)));
    } else if (!open.keys().add(key)) {
      skip(
          raw,
          number,
          Message.of(
              "section-file.duplicate-property",
              "'{key}' of '{id}' is given twice",
              key,
              Quoted.of(open.id())));
    } else {
      open.lines().add(line);
    }
  }

  private void skip(String raw, int number, Message reason) {
    problems.add(new LineNotice(number, reason));
    keep(raw);
  }

  private void keep(String raw) {
    if (open != null) {
      open.lines().add(new Section.Line(raw, null, ""));
    } else {
      items.add(new SectionConfig.Item.Loose(raw));
    }
  }

  private void close() {
    if (open != null) {
      items.add(
          new SectionConfig.Item.Sections(
              new Section(open.number(), open.type(), open.id(), open.header(), open.lines())));
    }
    open = null;
    skipping = false;
  }
}
