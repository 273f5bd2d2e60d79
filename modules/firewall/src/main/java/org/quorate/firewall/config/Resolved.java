package org.quorate.firewall.config;

import java.util.List;
import java.util.Optional;

/**
 * What a file means.
 *
 * @param filter empty if a switch is off, and also if the result is not {@link #valid}
 */
public record Resolved<T>(Optional<T> filter, List<FileProblem> problems) {
  public Resolved {
    problems = List.copyOf(problems);
  }

  public boolean valid() {
    return problems.stream().noneMatch(FileProblem::isError);
  }

  public List<FileProblem> errors() {
    return problems.stream().filter(FileProblem::isError).toList();
  }
}
