package org.quorate.testing.runner;

import java.util.List;

/**
 * A row of {@code suites.tsv}, which explains the columns.
 *
 * @param distinct whether {@code --all} runs it; the other suites repeat cases
 */
record SuiteRow(
    String name, boolean distinct, boolean soaks, Kind kind, String subject, List<String> paths) {

  static SuiteRow parse(String line) {
    String[] column = line.split("\t");
    return new SuiteRow(
        column[0],
        column[1].equals("all"),
        column[2].equals("soak"),
        Kind.parse(column[3]),
        column[4],
        column.length > 5 ? List.of(column[5].split(" ")) : List.of());
  }
}
