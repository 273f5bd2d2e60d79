package org.quorate.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ClientTest {
  @Test
  void everyProgramTellsTheVersion() {
    assertThat(Client.meant(List.of("quorate", "--version"))).containsExactly("pveversion");
    assertThat(Client.meant(List.of("qm", "--version"))).containsExactly("pveversion");
  }

  @Test
  void anOptionOfACommandIsLeftToIt() {
    List<String> join = List.of("pveceph", "install", "--version", "reef");
    assertThat(Client.meant(join)).isEqualTo(join);
  }
}
