package org.quorate.api.storagemodel;

import static org.assertj.core.api.Assertions.assertThat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Tag;
import org.quorate.testing.Suite;
/** Many random sequences, with full and failing storages, on one storage type. Needs root. */
@Tag(Suite.STORAGE)
class StorageModelLongTest {
  @Test
  void noSequenceBreaksAnInvariant() throws Exception {
    ModelRun run = new ModelRun(Settings.of(true, 200, 50));

    assertThat(run.failures()).isEmpty();
  }
}
