package org.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.quorate.api.beside.BesideProxmoxVe;
import org.quorate.cli.beside.BesideCommands;

/** Tests {@code quorate ha} on a host that keeps Proxmox VE. */
class BesideCommandsTest {
  private final Terminal terminal =
      new Terminal(
          BesideProxmoxVe.ofThisHost(note -> {}).methods(), (verb, path, parameters) -> null);

  @Test
  void aShellCompletesItsCommands() {
    int code = Programs.run(BesideCommands.ofThisHost(), List.of("completion"), terminal);
    assertThat(code).isZero();
    assertThat(terminal.shown())
        .contains(
            "complete -F", "default quorate", "takeover", "giveback", "fence", "--force", "why");
  }
}
