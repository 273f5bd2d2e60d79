package org.quorate.api.storagemodel;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.quorate.testing.Suite;

/**
 * A sample of the kill points of each operation on containers; bin/test-storage-model tries all.
 */
@Tag(Suite.CONTAINERS)
@ExtendWith(Instrumented.class)
class ContainerKillPointsTest {
  @Test
  void everyOperationSurvivesAKilledDaemon() throws Exception {
    assertThat(new Enumeration(Settings.of(false, 1, 50).withContainers(), 25).failures())
        .isEmpty();
  }
}
