package org.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.quorate.api.Method;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Verb;
import org.quorate.guest.liverestore.RestoreStatus;
import org.quorate.model.Message;
import org.quorate.model.VmId;
import org.quorate.model.json.JsonData;

class LiveRestoreCommandsTest {
  private static final String ARCHIVE = "offsite:backup/vm/100/2026-12-19T18:00:00Z";

  @Test
  void theStatusFitsATerminal() {
    RestoreStatus status =
        new RestoreStatus(
            new VmId(100),
            "failed",
            Optional.of(ARCHIVE),
            41,
            Optional.of(Message.verbatim("a chunk is missing")),
            1_800_000_000);
    Method method =
        new Method(
            Verb.GET,
            "/nodes/{node}/qemu/{vmid}/quorate/live-restore",
            "Its state.",
            Parameters.none(),
            Permission.rootOnly(),
            _ -> null);
    Terminal terminal = new Terminal(List.of(method), (_, _, _) -> JsonData.of(status));

    assertThat(terminal.run("qm", "live-restore", "status", "100"))
        .as(terminal::complained)
        .isZero();

    assertThat(terminal.shown().lines())
        .contains(
            "state: failed", "archive: " + ARCHIVE, "percent: 41", "error: a chunk is missing")
        .anyMatch(line -> line.startsWith("last-progress: 2027-01-1"))
        .allMatch(line -> line.length() <= 80);
  }
}
