package org.quorate.host.network;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Editing the text of interfaces(5). */
class InterfacesTextTest {

  @Test
  void anExpressionOfTheAdministratorIsExtendedOnce() {
    String text = "iface br0\n  bridge_ports_condone_regex ^veth\n  bridge-ports none\n";
    assertThat(InterfacesText.parse(text).keepingTaps().keepingTaps().text())
        .isEqualTo(text.replace("^veth", "^veth|^tap[0-9]+i[0-9]+$"));
  }
}
