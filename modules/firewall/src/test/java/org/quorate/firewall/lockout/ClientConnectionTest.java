package org.quorate.firewall.lockout;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.quorate.firewall.rules.Address;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Property;

class ClientConnectionTest {
  @Property(tries = 200)
  void onlyAddressesAndPortsAreAConnection(@ForAll String text, @ForAll int port) {
    assertThat(ClientConnection.ofSsh("x" + text + " 1 ::1 22")).isEmpty();
    assertThat(ClientConnection.ofSsh("::1 1 ::1 " + port).isPresent())
        .isEqualTo(port >= 0 && port <= 65535);
  }

  @Test
  void aConnectionWithinThisHostArrivesOnLoopback() throws IOException {
    Address own = Address.parse("127.0.0.1").orElseThrow();
    assertThat(HostAddress.arrivals(HostAddress.ofThisHost(), own, own)).containsExactly("lo");
  }
}
