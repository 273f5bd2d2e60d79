package org.quorate.firewall.connections;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.quorate.firewall.rules.Address;
import org.quorate.model.InvalidInput;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Property;

class ConnectionTest {
  private static final String LINE = "6 2001:db8::1 40000 2001:db8::2 22 3 replied 432000 SERVER";

  private static Connection.End end(String address, int port) {
    return new Connection.End(Address.parse(address).orElseThrow(), port);
  }

  @Property
  void aChangedLineIsRefusedOrKeepsItsMeaning(@ForAll long seed) {
    Random random = new Random(seed);
    StringBuilder line = new StringBuilder(LINE);
    line.setCharAt(random.nextInt(line.length()), "0179f:. }\n".charAt(random.nextInt(10)));
    Connection read;
    try {
      read = Connection.parse(line.toString());
    } catch (InvalidInput refused) {
      assertThat(line.toString()).isNotEqualTo(LINE);
      return;
    }
    assertThat(Connection.parse(read.line())).isEqualTo(read);
    assertThat(read.client().port()).isLessThan(65_536);
  }

  @Test
  void aForwardedPortIsExportedAsTheGuestSeesItAndOnlyIfAnswered() {
    Connection.End client = end("192.0.2.1", 40000);
    Connection.End guest = end("10.0.0.2", 22);
    var original = new ConntrackEntry.Tuple(client, end("192.0.2.9", 2222));
    var reply = new ConntrackEntry.Tuple(guest, client);
    assertThat(
            new ConntrackEntry(6, original, reply, 3, true, 431_990)
                .ofGuest(Set.of(guest.address())))
        .map(Connection::line)
        .contains("6 192.0.2.1 40000 10.0.0.2 22 3 replied 432000 SERVER");
    assertThat(
            new ConntrackEntry(6, original, reply, 1, false, 120).ofGuest(Set.of(guest.address())))
        .isEmpty();
  }
}
