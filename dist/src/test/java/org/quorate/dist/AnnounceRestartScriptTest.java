package org.quorate.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What quorate-restart@.service runs; bin/test-installation has it with a real systemd. */
class AnnounceRestartScriptTest {
  @TempDir Path directory;
  private Path restarts;

  @BeforeEach
  void skipWaiting() throws IOException {
    restarts = Files.createDirectory(directory.resolve("ha-restarts"));
    program("sleep", "");
  }

  @ParameterizedTest
  @CsvSource({"stop, none, LRM 1", "restart, corosync, LRM 1", "restart, none, TERMS"})
  void aStopACrashAndAnIdleNodeAnnounceNothing(String job, String inactive, String watchdog)
      throws Exception {
    host(job, inactive, watchdog);
    assertThat(run("stopping")).isEmpty();
    assertThat(restarts).isEmptyDirectory();
  }

  @Test
  void theWaitIsLimitedAndTheStartShortensTheAnnouncement() throws Exception {
    host("restart", "none", "LRM 1");
    assertThat(run("stopping")).contains("has not extended its lease");
    long announcedMs = expiryMs();
    Files.createFile(restarts.resolve("corosync.1"));

    assertThat(run("started")).isEmpty();
    assertThat(expiryMs()).isLessThan(announcedMs);
  }

  @Test
  void aManagerThatIsDownIsNotWaitedFor() throws Exception {
    host("restart", "quorate-ha", "LRM 1");
    assertThat(run("stopping")).isEmpty();
    assertThat(expiryMs()).isPositive();
  }

  private long expiryMs() {
    String[] names = restarts.toFile().list();
    assertThat(names).hasSize(1);
    return Long.parseLong(names[0].replace("corosync.", ""));
  }

  private void host(String job, String inactive, String watchdog) throws IOException {
    Files.writeString(directory.resolve("ha-watchdog"), watchdog + "\n");
    program(
        "systemctl",
        "echo '7 corosync.service  %s waiting'; [ $3 != %s.service ]".formatted(job, inactive));
  }

  private void program(String name, String text) throws IOException {
    Path program = Files.writeString(directory.resolve(name), "#!/bin/sh\n" + text + "\n");
    Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
  }

  private String run(String phase) throws Exception {
    Path script = Documents.ROOT.resolve("dist/src/main/announce-restart");
    Path output = directory.resolve("output");
    ProcessBuilder builder =
        new ProcessBuilder("sh", script.toString(), phase, "corosync", directory.toString())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    builder.environment().put("PATH", directory + ":" + System.getenv("PATH"));
    assertThat(builder.start().waitFor()).isZero();
    return Files.readString(output);
  }
}
