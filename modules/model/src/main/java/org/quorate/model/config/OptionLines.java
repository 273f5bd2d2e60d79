package org.quorate.model.config;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.quorate.model.Message;
import org.quorate.model.Quoted;

/** Finds the lines without effect in a file of {@link OptionLine}s. */
public final class OptionLines {
  private OptionLines() {}

  /** The notices about a file without sections, such as {@code datacenter.cfg}. */
  public static List<FileNotice> notices(String file, String text, KnownOptions options) {
    List<FileNotice> notices = new ArrayList<>();
    Set<String> seen = new HashSet<>();
    String[] lines = text.split("\n", -1);
    for (int i = 0; i < lines.length; i++) {
      OptionLine option = OptionLine.read(lines[i]).orElse(null);
      Optional<Message> problem;
      if (OptionLine.isComment(lines[i])) {
        continue;
      } else if (OptionLine.isHeader(lines[i])) {
        notices.add(
            new FileNotice(
                file,
                i + 1,
                Message.of(
                    "option-notice.no-sections",
                    "this file has no sections, so the lines below may have no effect")));
        break;
      } else if (option == null) {
        problem =
            Optional.of(
                Message.of(
                    "option-notice.malformed",
                    "'{line}' is not an option 'key: value'",
                    Quoted.line(lines[i])));
      } else if (!seen.add(option.key())) {
        problem =
            Optional.of(
                Message.of(
                    "option-notice.repeated",
                    "option '{key}' is given twice",
                    Quoted.of(option.key())));
      } else {
        String line = lines[i];
        problem = options.problem(option.key(), option.value()).or(() -> indentation(line));
      }
      if (problem.isPresent()) {
        notices.add(new FileNotice(file, i + 1, problem.get()));
      }
    }
    return notices;
  }

  /** The notice about an option whose line does not begin with its key. */
  public static Optional<Message> indentation(String line) {
    return OptionLine.read(line)
        .filter(_ -> Whitespace.is(line.charAt(0)))
        .map(option ->
            Message.of(
                "option-notice.indented",
                "option '{key}' is indented. It applies, but other programs may skip it: remove the indentation",
                Quoted.of(option.key())));
  }
}
