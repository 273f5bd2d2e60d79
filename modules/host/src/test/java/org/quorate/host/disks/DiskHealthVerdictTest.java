package org.quorate.host.disks;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.host.command.HostCommands;
import org.quorate.host.command.HostPrograms;
import org.quorate.testing.ReplayedDisk;
import org.quorate.testing.Suite;

/** The health column of the disk list with the real smartctl. */
@Tag(Suite.VERDICTS)
class DiskHealthVerdictTest {
  @TempDir Path dir;

  @ParameterizedTest
  @CsvSource({"true, FAILED", "false, PASSED"})
  void theStatusIsShown(boolean failing, String verdict) throws Exception {
    Path smartctl = dir.resolve("smartctl");
    ReplayedDisk.install(smartctl, failing);
    HostCommands host =
        argv ->
            new HostPrograms()
                .output(
                    Stream.concat(Stream.of(smartctl.toString()), argv.stream().skip(1)).toList());
    assertThat(new DiskHealth(host).summary("disk").verdict()).isEqualTo(verdict);
  }

  @Test
  void noStatusIsUnknown() throws Exception {
    String disk = Files.createFile(dir.resolve("disk")).toString();
    assertThat(new DiskHealth(new HostPrograms()).details(disk, true).health())
        .isEqualTo(DiskHealth.UNKNOWN);
  }
}
