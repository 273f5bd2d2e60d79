package org.quorate.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What quorate-guests.service runs, with a pvesh that hangs or is slow. */
class StopGuestsScriptTest {
  @TempDir Path directory;

  private int run(String pvesh) throws Exception {
    Path program = Files.writeString(directory.resolve("pvesh"), "#!/bin/sh\n" + pvesh + "\n");
    Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
    Path script = Documents.ROOT.resolve("dist/src/main/package/stop-guests");
    ProcessBuilder builder =
        new ProcessBuilder("sh", script.toString(), "0.5", "2")
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("output").toFile());
    builder.environment().put("PATH", directory + ":" + System.getenv("PATH"));
    return builder.start().waitFor();
  }

  @Test
  void aDaemonThatHangsIsGivenUp() throws Exception {
    assertThat(run("exec sleep 60")).isNotZero();
    assertThat(directory.resolve("output")).content().contains("quorate-api does not respond");
  }

  @Test
  void guestsMayOutlastTheLimitWhileTheDaemonAnswers() throws Exception {
    String endsAfterFiveProbes =
        """
        echo "$*" >>calls
        while [ "$1" = create ] && [ "$(wc -l <calls)" -le 5 ]; do sleep 0.1; done\
        """;
    assertThat(run(endsAfterFiveProbes)).isZero();
    assertThat(directory.resolve("calls")).content().contains("create /nodes/localhost/stopall");
  }
}
