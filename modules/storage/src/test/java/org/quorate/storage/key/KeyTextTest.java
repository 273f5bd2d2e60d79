package org.quorate.storage.key;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Locale;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.quorate.datastore.format.DatastoreKey;
import org.quorate.model.InvalidInput;
import org.quorate.model.Secret;

class KeyTextTest {
  private static final DatastoreKey KEY =
      new DatastoreKey(Secret.of("0123456789abcdefghijklmnopqrstuv"));
  private static final String TEXT = KeyText.format(KEY).reveal();

  @Test
  void aKeySurvivesMailAndPaper() {
    for (String text :
        List.of(
            TEXT.replace("\n", "\r\n"),
            TEXT.toUpperCase(Locale.ROOT),
            "Our key: " + TEXT.replace('\n', '\u00a0'))) {
      assertThat(KeyText.parse(Secret.of(text)).master()).isEqualTo(KEY.master());
    }
    assertThatThrownBy(() -> KeyText.parse(Secret.of(TEXT + TEXT))).hasMessageContaining("several");
  }

  @Test
  void noChangeYieldsAnotherKeyOrDisclosesThisOne() {
    Random random = new Random(1);
    int refused = 0;
    for (int round = 0; round < 2000; round++) {
      int at = random.nextInt(TEXT.length());
      String text =
          new StringBuilder(TEXT)
              .replace(at, at + random.nextInt(3), Character.toString(random.nextInt(128)))
              .toString();
      try {
        assertThat(KeyText.parse(Secret.of(text)).master()).isEqualTo(KEY.master());
      } catch (InvalidInput invalid) {
        assertThat(invalid.toString()).doesNotContainPattern("[0-9a-f]{8}");
        refused++;
      }
    }
    assertThat(refused).isGreaterThan(1000);
  }
}
