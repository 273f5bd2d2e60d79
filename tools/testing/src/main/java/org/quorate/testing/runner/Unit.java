package org.quorate.testing.runner;

import java.util.Optional;

/**
 * What has a verdict: a test class in one step, or a script.
 *
 * @param source of the class, relative to the checkout; empty for a script
 */
record Unit(Step step, Optional<String> source) {
  private static final String TESTS = "/src/test/java/";

  SuiteRow suite() {
    return step.suite();
  }

  boolean isScript() {
    return source.isEmpty();
  }

  String className() {
    String path = source.orElseThrow();
    return path.substring(path.indexOf(TESTS) + TESTS.length(), path.length() - ".java".length())
        .replace('/', '.');
  }

  /** The directory of the class's module; empty text for a script. */
  String module() {
    return source.map(path -> path.substring(0, path.indexOf(TESTS))).orElse("");
  }

  /** Unique within its suite. */
  String name() {
    if (isScript()) {
      return step.label();
    }
    String name = className().replace("org.quorate.", "");
    return step.label().isEmpty() ? name : name + " " + step.label();
  }

  /** Unique among all units. */
  String key() {
    return Verdict.key(suite().name(), name());
  }
}
