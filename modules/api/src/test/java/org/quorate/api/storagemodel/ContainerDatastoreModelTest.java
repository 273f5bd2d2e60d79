package org.quorate.api.storagemodel;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.quorate.testing.Suite;

/** As {@link DatastoreModelTest}, with containers as most guests. */
@Tag(Suite.DATASTORE)
@ExtendWith(Instrumented.class)
class ContainerDatastoreModelTest {
  @Test
  void everyListedBackupRestoresBitForBit() throws Exception {
    ModelRun run = new ModelRun(Settings.of(true, 6, 25).withContainers().withDatastores());

    assertThat(run.failures()).isEmpty();
    assertThat(run.statistics().of("STORE/container", "done")).isPositive();
  }
}
