package org.quorate.testing.runner;

import java.util.Collections;
import java.util.List;
import java.util.Set;

/** Which suites a change calls for: those that are about its paths, and those of its tests. */
record ChangedSuites(Catalog catalog, TestSources sources) {
  private static final Set<String> CALL_FOR_ALL =
      Set.of("pom.xml", "tools/testing/pom.xml", "tools/laboratory/src/test/own-host");

  List<String> after(List<String> changed) {
    return catalog.suites().stream()
        .filter(SuiteRow::distinct)
        .filter(suite -> isAbout(suite, changed) || hasTestAmong(suite, changed))
        .map(SuiteRow::name)
        .toList();
  }

  private static boolean isAbout(SuiteRow suite, List<String> changed) {
    return changed.stream()
        .anyMatch(file ->
            CALL_FOR_ALL.stream().anyMatch(path -> covers(path, file))
                || suite.paths().stream().anyMatch(path -> covers(path, file)));
  }

  private boolean hasTestAmong(SuiteRow suite, List<String> changed) {
    List<String> tests = changed.stream().filter(TestSources::isInputOnlyIfNamed).toList();
    return !tests.isEmpty()
        && catalog.unitsOf(suite::equals).stream()
            .anyMatch(unit -> !Collections.disjoint(sources.reachedBy(unit), tests));
  }

  /**
   * @param path a file, a directory or {@code MODULE:PACKAGE}
   */
  private static boolean covers(String path, String file) {
    int colon = path.indexOf(':');
    if (colon < 0) {
      return file.equals(path) || file.startsWith(path + "/");
    }
    String module = path.substring(0, colon);
    String name = path.substring(colon + 1);
    return file.matches(
        "(modules|tools)/%s/src/main/java/org/quorate/%s/%s"
            .formatted(
                module,
                module.replace("laboratory", "lab"),
                name.equals(".") ? "[^/]*" : name + "/.*"));
  }
}
