package org.quorate.api.storagemodel;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.quorate.testing.Suite;

/** A few random sequences on directories, without the faults that need root. */
@Tag(Suite.SLOW)
class StorageModelTest {
  @Test
  void noSequenceBreaksAnInvariant() throws Exception {
    ModelRun run = new ModelRun(Settings.of(false, 4, 30));

    assertThat(run.failures()).isEmpty();
    assertThat(run.statistics().of(Invariant.DISK_CONTENT, "checked")).isPositive();
  }
}
