package org.quorate.backup.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Property;

/** A damaged progress file stops no backup. */
class RunFilesTest {
  private static final String FILE =
      """
      {"jobs":{"a":{"localTime":"x","due":1,"until":2,"busy":true,"owed":{"100":"n"},"active":[100],"done":[101]}}}
      """;

  @Property(tries = 200)
  void anyDamageIsTolerated(@ForAll String text, @ForAll int position) {
    int at = Math.floorMod(position, FILE.length());
    assertThat(RunFiles.parse(FILE.substring(0, at) + text + FILE.substring(at + 1)))
        .hasSizeLessThan(2);
  }

  @Test
  void missingValuesCountAsDamage() {
    assertThat(RunFiles.parse(FILE)).containsKey("a");
    for (String text : List.of("", "null", "{}", FILE.replace("101", "null"))) {
      assertThat(RunFiles.parse(text)).isEmpty();
    }
  }
}
