package org.quorate.api.ha;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.quorate.api.AnyCalls;
import org.quorate.testing.Seeds;

/**
 * The HA methods answer arbitrary parameters with a result or an error message, and a refusal
 * changes nothing.
 */
class EveryHaMethodTest extends HaStory {
  @Test
  void noCallIsADefect() throws IOException {
    manage("101");
    assertThat(AnyCalls.defects(table, directory, Seeds.ofRun(), 40))
        .as(Seeds.replay(getClass()))
        .isEmpty();
  }
}
