package org.quorate.firewall.config;

import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.quorate.firewall.rules.Origin;
import org.quorate.model.Message;

/** Collects the problems of one file. */
final class Problems {
  /** Of each severity, so that a file of garbage fills neither the heap nor a report. */
  static final int MAX = 100;

  private final FirewallFile file;
  private final Set<FileProblem> errors = new LinkedHashSet<>();
  private final Set<FileProblem> notices = new LinkedHashSet<>();

  Problems(FirewallFile file) {
    this.file = file;
  }

  void error(Line line, Message message) {
    add(new FileProblem(FileProblem.Severity.ERROR, file.origin(line), message));
  }

  void notice(Line line, Message message) {
    notice(file.origin(line), message);
  }

  void notice(Origin origin, Message message) {
    add(new FileProblem(FileProblem.Severity.NOTICE, origin, message));
  }

  void overridden(Line line, Line by) {
    notice(
        line,
        Message.of(
            "firewall-file.overridden", "has no effect: line {line} overrides it", by.number()));
  }

  void add(FileProblem problem) {
    Set<FileProblem> found = problem.isError() ? errors : notices;
    if (found.size() < MAX) {
      found.add(problem);
    }
  }

  boolean hasErrors() {
    return !errors.isEmpty();
  }

  List<FileProblem> sorted() {
    return Stream.concat(errors.stream(), notices.stream())
        .sorted(Comparator.comparingInt(problem -> problem.origin().line()))
        .toList();
  }
}
