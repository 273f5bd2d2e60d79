package org.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.api.Verb;
import org.quorate.model.NodeName;
import org.quorate.model.Upid;

/** Scripts can tell a verified backup from a damaged one and from one without digests. */
class VerifyBackupTest {
  private static final Upid TASK =
      new Upid(new NodeName("node1"), 1, 1, 1, "verifybackup", "100", "root@pam");

  private static Terminal withTaskStatus(String status) {
    return new Terminal(
        List.of(),
        (verb, path, parameters) -> {
          if (verb == Verb.POST) {
            return TASK.toString();
          }
          return path.endsWith("/log")
              ? List.of(Map.of("n", 1, "t", "verifying: 50 %"))
              : Map.of("status", "stopped", "exitstatus", status);
        });
  }

  @ParameterizedTest
  @CsvSource({"OK,0,verified", "WARNINGS: 1,3,unverified", "it is damaged,1,failed"})
  void theResultIsTheExitCodeAndTheJson(String status, int exitCode, String result) {
    Terminal terminal = withTaskStatus(status);
    assertThat(terminal.run("pvesm", "verify-backup", "nas:backup/a", "--output-format", "json"))
        .isEqualTo(exitCode);
    assertThat(terminal.called.getFirst())
        .isEqualTo("POST /nodes/node1/storage/nas/quorate/verify-backup {volume=nas:backup/a}");
    assertThat(terminal.shown()).startsWith("{").contains("\"result\":\"" + result + "\"");
    assertThat(terminal.complained()).contains("50 %");
  }

  @Test
  void aFileIsLookedForWhereTheCommandWasTyped() {
    Terminal terminal = withTaskStatus("OK");
    assertThat(terminal.run("pvesm", "verify-backup", "a.tar")).isZero();
    assertThat(terminal.called.getFirst()).endsWith("/node1/quorate/verify-backup {file=/a.tar}");
    assertThat(terminal.shown()).contains("50 %");
  }
}
