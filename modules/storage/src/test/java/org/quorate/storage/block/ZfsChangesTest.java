package org.quorate.storage.block;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.StringReader;
import java.util.BitSet;
import org.junit.jupiter.api.Test;
import org.quorate.storage.DiskSize;

class ZfsChangesTest {
  private static final String DUMP =
      """
      BEGIN record
      OBJECT object = 1 type = 23 bonustype = 0 blksz = 8192 bonuslen = 0 dn_slots = 1
      FREE object = 1 offset = 9437184 length = -1
      WRITE object = 1 type = 23 checksum type = 2 compression type = 0 flags = 0 offset = 1048576 logical_size = 8192 compressed_size = 0
      FREE object = 1 offset = 4186112 length = 16384
      FREE object = 2 offset = 512 length = -1
      END checksum = 1/2/3/4
      """;

  private static BitSet parts(String dump) throws IOException {
    return ZfsChanges.parts(new BufferedReader(new StringReader(dump)), DiskSize.parse("11M"));
  }

  @Test
  void whatWasWrittenOrFreedHasChanged() throws IOException {
    assertThat(parts(DUMP)).hasToString("{1, 3, 4, 9, 10}");
  }

  @Test
  void aRecordThatIsNotUnderstoodIsNotPassedOver() {
    assertThatThrownBy(() -> parts(DUMP.replace("WRITE ", "WRITE_EMBEDDED ")))
        .hasMessageContaining("WRITE_EMBEDDED");
  }

  @Test
  void aDumpThatBreaksOffAnywhereTellsNothing() {
    for (int end = 0; end < DUMP.indexOf("END"); end++) {
      String part = DUMP.substring(0, end);
      assertThatThrownBy(() -> parts(part)).isInstanceOf(IOException.class);
    }
  }
}
