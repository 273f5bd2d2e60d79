package org.quorate.testing.runner;

import java.util.List;
import java.util.Optional;

/** Units for tests of the runner. */
final class Units {
  private Units() {}

  static Unit script(Kind kind, String name, String command) {
    return new Unit(new Step(suite(kind), 1, name, command), Optional.empty());
  }

  static Unit testClass(Kind kind, String source) {
    return new Unit(new Step(suite(kind), 1, "", "junit"), Optional.of(source));
  }

  private static SuiteRow suite(Kind kind) {
    return new SuiteRow(kind.text(), true, false, kind, "", List.of());
  }
}
