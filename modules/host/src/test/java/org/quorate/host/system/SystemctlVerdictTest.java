package org.quorate.host.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.quorate.testing.ShellScript.sh;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.host.command.HostPrograms;
import org.quorate.testing.Suite;

/** Services under the real systemd. */
@Tag(Suite.VERDICTS)
@EnabledIfSystemProperty(named = "quorate.test.systemd", matches = ".+")
class SystemctlVerdictTest {
  @TempDir Path dir;

  @Test
  void aUnitThatCannotStartIsAnErrorAndIsShownAsFailed() throws Exception {
    Files.writeString(
        Path.of("/etc/systemd/system/cron.service"),
        "[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=test -e " + dir + "/ready\n");
    sh(dir, "systemctl daemon-reload");
    ServiceUnits units = new ServiceUnits(Path.of("/"), new HostPrograms());
    assertThatThrownBy(() -> new Systemctl().start("cron"))
        .hasMessageContaining("exited with error");
    assertThat(units.state("cron").activeState()).isEqualTo("failed");
    sh(dir, "touch ready");
    new Systemctl().start("cron");
    assertThat(units.state("cron").activeState()).isEqualTo("active");
    new Systemctl().stop("cron");
  }

  @Test
  void haIsAbsentOnlyDuringAShutdown() throws Exception {
    HaAbsence absence = new HaAbsence(new HostPrograms());
    assertThat(absence.getAsBoolean()).isFalse();
    sh(dir, "systemctl --no-block start poweroff.target");
    try {
      assertThat(absence.getAsBoolean()).isTrue();
    } finally {
      sh(dir, "systemctl cancel $(systemctl list-jobs | awk '/shutdown.target/ {print $1}')");
    }
  }
}
