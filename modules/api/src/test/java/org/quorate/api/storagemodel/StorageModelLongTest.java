package org.quorate.api.storagemodel;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.quorate.testing.Suite;

/**
 * Many random sequences, also with full and failing storages. Needs root; bin/test-storage-model
 * runs it on the other storage types.
 */
@Tag(Suite.STORAGE)
@ExtendWith(Instrumented.class)
class StorageModelLongTest {
  /** A run of this many steps must have exercised everything; a replay cannot. */
  private static final int STEPS_FOR_COVERAGE = 2500;

  private static final List<String> VARIANTS =
      List.of(
          "WRITE/live",
          "WRITE/stopped",
          "MIGRATE/live",
          "MIGRATE/live-local",
          "MIGRATE/live-replica",
          "MIGRATE/stopped",
          "MIGRATE/stopped-local",
          "MIGRATE/stopped-replica",
          "ADD_DISK/live",
          "REMOVE_DISK/live",
          "MOVE_DISK/live",
          "MOVE_DISK/stopped",
          "SNAPSHOT/live",
          "SNAPSHOT/stopped",
          "CLONE/full",
          "CLONE/linked",
          "BACKUP/live",
          "BACKUP/stopped",
          "RESTORE/new",
          "RESTORE/replace",
          "SYNC/live",
          "SYNC/stopped",
          "FAIL_OVER/replica",
          "FAIL_OVER/shared");

  @Test
  void noSequenceBreaksAnInvariant() throws Exception {
    Settings settings = Settings.of(true, 60, 50);
    ModelRun run = new ModelRun(settings);

    assertThat(run.failures()).isEmpty();

    if (settings.kind() == StorageKind.DIR
        && settings.seeds().size() * settings.steps() >= STEPS_FOR_COVERAGE) {
      assertThat(run.statistics().gaps(VARIANTS)).isEmpty();
    }
  }
}
