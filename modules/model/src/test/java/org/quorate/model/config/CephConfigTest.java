package org.quorate.model.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.quorate.model.InvalidInput;

class CephConfigTest {
  private static final CephConfig CONFIG =
      CephConfig.parse(
          """
          # ours
          [global]
          \t fsid = 7d7c5458-0bf6-441a-bfea-dfad62209e82
          mon host = 10.0.3.1 10.0.3.2 ; two
          mon-host = "10.0.3.1,10.0.3.2"

          [mon.node1]
          public_addr = 10.0.3.1
          """);

  @Test
  void keysAreReadHoweverTheirWordsAreSeparated() {
    assertThat(CONFIG.global("mon_host")).contains("10.0.3.1,10.0.3.2");
    assertThat(CONFIG.get("mon.node1", "public addr")).contains("10.0.3.1");
    assertThat(CONFIG.get("mon.node2", "public_addr")).isEmpty();
    assertThat(CONFIG.sections()).containsExactly("global", "mon.node1");
    assertThat(CephConfig.parse("").sections()).isEmpty();
  }

  @Test
  void aChangeLeavesTheOtherLinesAlone() {
    CephConfig changed =
        CONFIG
            .without("global", "mon_host")
            .withGlobal("public_network", "10.0.3.0/24")
            .with("mon.node1", "public_addr", "10.0.3.9")
            .with("mon.node2", "public_addr", "10.0.3.2");
    assertThat(changed.text())
        .isEqualTo(
            """
            # ours
            [global]
            \t fsid = 7d7c5458-0bf6-441a-bfea-dfad62209e82
            \tpublic_network = 10.0.3.0/24

            [mon.node1]
            \tpublic_addr = 10.0.3.9

            [mon.node2]
            \tpublic_addr = 10.0.3.2
            """);
    assertThat(changed.without("mon.node1").sections()).containsExactly("global", "mon.node2");
    assertThat(CONFIG.without("mon.node9")).isEqualTo(CONFIG);
  }

  @Test
  void aValueIsOneLine() {
    assertThatThrownBy(() -> CONFIG.withGlobal("fsid", "a\nb")).isInstanceOf(InvalidInput.class);
  }
}
