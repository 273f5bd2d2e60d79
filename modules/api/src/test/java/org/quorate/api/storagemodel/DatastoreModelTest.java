package org.quorate.api.storagemodel;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.quorate.testing.Suite;

/** Random sequences in which most commands concern datastores. Needs root. */
@Tag(Suite.DATASTORE)
@ExtendWith(Instrumented.class)
class DatastoreModelTest {
  /** A run of this many steps must have exercised everything; a replay cannot. */
  private static final int STEPS_FOR_COVERAGE = 2500;

  private static final List<String> DONE =
      List.of(
          "STORE/stopped",
          "STORE/incremental",
          "STORE/incremental-after-MIGRATE",
          "STORE/repair",
          "COLLECT/garbage",
          "COPY_OFFSITE/new",
          "RESTORE_STORED/new",
          "RESTORE_STORED/replace",
          "RESTORE_LIVE/STOP",
          "RESTORE_LIVE/KILL",
          "RESTORE_LIVE/POWER_CUT");

  @Test
  void everyListedBackupRestoresBitForBit() throws Exception {
    Settings settings = Settings.of(true, 20, 25).withDatastores();
    ModelRun run = new ModelRun(settings);

    assertThat(run.failures()).isEmpty();
    if (settings.seeds().size() * settings.steps() >= STEPS_FOR_COVERAGE) {
      assertThat(run.statistics().datastoreGaps(DONE)).isEmpty();
      assertThat(run.statistics().of("VERIFY/damaged", "refused")).isPositive();
    }
  }
}
