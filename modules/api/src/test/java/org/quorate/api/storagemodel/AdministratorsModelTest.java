package org.quorate.api.storagemodel;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.quorate.testing.Suite;

/**
 * Random sequences in which two administrators act at once, locks time out and clocks are wrong.
 */
@Tag(Suite.STORAGE)
@ExtendWith(Instrumented.class)
class AdministratorsModelTest {
  /** A run of this many steps must have exercised everything; a replay cannot. */
  private static final int STEPS_FOR_COVERAGE = 600;

  private static final List<String> DONE =
      List.of(
          "BACKUP_OWNER/former",
          "GRANT/acl",
          "GRANT/pool",
          "MEANWHILE/CREATE",
          "MEANWHILE/DESTROY");

  @Test
  void noSequenceBreaksAnInvariant() throws Exception {
    Settings settings = Settings.of(false, 8, 15).withAdministrators();
    ModelRun run = new ModelRun(settings);
    assertThat(run.failures()).isEmpty();
    if (settings.seeds().size() * settings.steps() >= STEPS_FOR_COVERAGE) {
      assertThat(run.statistics().administratorGaps(DONE)).isEmpty();
      assertThat(run.statistics().of("MEANWHILE/FREE_VOLUME", "refused")).isPositive();
    }
  }
}
