package org.quorate.api.storagemodel;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** A few random sequences on directories, without the faults that need root. */
class StorageModelTest {
  @Test
  void noSequenceBreaksAnInvariant() throws Exception {
    ModelRun run = new ModelRun(Settings.of(false, 4, 30));

    assertThat(run.failures()).isEmpty();
    assertThat(run.statistics().of(Invariant.DISK_CONTENT, "checked")).isPositive();
  }
}
