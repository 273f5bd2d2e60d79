package org.quorate.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A program that a client runs does not see the locale that the launcher gave the JVM. */
class CallersLocaleTest {
  private static Map<String, String> restored(String callers) {
    Map<String, String> environment =
        new HashMap<>(Map.of("LC_ALL", "C.UTF-8", "QUORATE_CALLER_LC_ALL", callers));
    Foreground.restoreLocale(environment);
    return environment;
  }

  @Test
  void theCallersValueOrItsAbsenceIsRestored() {
    assertThat(restored("de_DE.UTF-8")).isEqualTo(Map.of("LC_ALL", "de_DE.UTF-8"));
    assertThat(restored("")).isEmpty();
  }
}
