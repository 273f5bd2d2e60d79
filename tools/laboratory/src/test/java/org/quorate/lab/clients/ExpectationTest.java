package org.quorate.lab.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The checks of a recorded sequence can fail, and a mistyped one is not skipped. */
class ExpectationTest {
  private static final JsonNode DATA =
      JsonMapper.shared().readTree("[{\"id\":\"qemu/100\",\"cores\":2},{\"subdir\":\"config\"}]");

  @ParameterizedTest
  @CsvSource({
    "[id=qemu/100].cores = 2, [id=qemu/100].cores = \"2\"",
    "[cores=2].id ~ ^qemu/, [cores=2].cores ~ 2",
    "[cores=2] numbers cores, [cores=2] numbers cores id",
    "[*=config] texts subdir, [*=status] texts subdir",
    ".-1 lacks id, [cores=3] lacks id",
    "[cores=3] absent, [cores=2] absent",
    ". list, .-1 list"
  })
  void eachKindHoldsAndFails(String holding, String failing) {
    assertThat(Expectation.violation(holding, DATA)).isEmpty();
    assertThat(Expectation.violation(failing, DATA)).isPresent();
  }

  @Test
  void aMistypedLineIsAnError() {
    assertThatThrownBy(() -> Step.parse("GET /version\n  fail 500")).hasMessageContaining("line 2");
    assertThatThrownBy(() -> Expectation.violation("cores absent", DATA))
        .hasMessageContaining("not a pointer");
    assertThatThrownBy(() -> Expectation.violation(". missing", DATA))
        .hasMessageContaining("not an expectation");
  }
}
