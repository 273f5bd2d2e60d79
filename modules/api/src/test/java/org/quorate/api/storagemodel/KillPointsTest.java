package org.quorate.api.storagemodel;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.quorate.testing.Suite;

/** A sample of the kill points of each operation on VMs; bin/test-storage-model tries all. */
@Tag(Suite.STORAGE)
@ExtendWith(Instrumented.class)
class KillPointsTest {
  @Test
  void everyOperationSurvivesAKilledDaemon() throws Exception {
    assertThat(new Enumeration(Settings.of(false, 1, 50), 25).failures()).isEmpty();
  }
}
