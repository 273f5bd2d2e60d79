package org.quorate.operations.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.model.config.Section;
import org.quorate.model.config.SectionConfig;

class CheckedPeriodTest {
  private static final LocalDateTime DUE = LocalDateTime.of(2026, 3, 2, 21, 0);
  private static final Section JOB =
      SectionConfig.parse("vzdump: nightly\n\tschedule 21:00\n").sections().getFirst();

  @TempDir Path run;
  private final List<LocalDateTime> started = new ArrayList<>();

  private void runDaemonAt(LocalDateTime now) throws IOException {
    new CheckedPeriod(run.resolve("checked"), now)
        .extend(seen -> {
          JobSchedule.lastDue(JOB, seen, now).ifPresent(started::add);
          return now;
        });
  }

  @Test
  void aJobThatIsDueDuringARestartRunsOnce() throws IOException {
    for (int seconds : List.of(-8, 4, 20, 70)) {
      runDaemonAt(DUE.plusSeconds(seconds));
    }
    assertThat(started).containsExactly(DUE);
  }

  @Test
  void nothingIsRepeatedAfterABootALongStopOrADamagedRecord() throws IOException {
    runDaemonAt(DUE.plusSeconds(4));
    runDaemonAt(DUE.plusDays(1).plusMinutes(11));
    Files.writeString(run.resolve("checked"), "2026");
    runDaemonAt(DUE.plusDays(2).plusSeconds(4));
    assertThat(started).isEmpty();
  }
}
