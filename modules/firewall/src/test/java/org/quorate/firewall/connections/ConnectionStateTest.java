package org.quorate.firewall.connections;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.quorate.testing.Suite;

/** Real sockets, whose guest moves between the bridges of two nodes with both policies DROP. */
@Tag(Suite.FIREWALL)
class ConnectionStateTest {
  /** Far beyond the window that a former node remembers. */
  private static final int BULK_BYTES = 4 << 20;

  /** The guest is the server on even ports, and the upper two use IPv6. */
  private static final List<Integer> PORTS = List.of(7000, 7001, 7002, 7003);

  @AutoClose private final NetworkActor first = new NetworkActor();
  @AutoClose private final NetworkActor second = new NetworkActor();
  @AutoClose private final NetworkActor guest = new NetworkActor();
  @AutoClose private final NetworkActor remote = new NetworkActor();

  ConnectionStateTest() throws IOException {}

  @BeforeEach
  void establishedConnections() throws IOException {
    remote.ask("sh ip link add eth0 address 02:00:00:00:00:02 up type bridge");
    for (NetworkActor node : List.of(first, second)) {
      remote.ask("sh ip link add master eth0 up type veth peer name uplink netns " + node.pid());
      node.ask("sh ip link add vmbr0 up type bridge; ip link set uplink master vmbr0 up");
    }
    guest.ask(
        "sh ip link add eth0 address 02:00:00:00:00:01 up type veth peer name tap100i0 netns "
            + first.pid());
    String addresses =
        "sh ip address add 192.0.2.N/24 dev eth0; ip address add 2001:db8::N/64 dev eth0";
    guest.ask(addresses.replace("N", "1"));
    remote.ask(addresses.replace("N", "2"));
    first.ask("policy ACCEPT");
    plug(first);
    for (int port : PORTS) {
      String network = port + (port < 7002 ? " 192.0.2." : " 2001:db8::");
      boolean incoming = port % 2 == 0;
      NetworkActor server = incoming ? guest : remote;
      NetworkActor client = incoming ? remote : guest;
      server.ask("listen " + network + (incoming ? 2 : 1));
      client.ask("connect " + network + (incoming ? 1 : 2));
      server.ask("accept " + port + " -");
      exchange(port, client, server, 1);
    }
    first.ask("policy DROP");
    second.ask("policy DROP");
  }

  /** The guest announces itself, as QEMU does. */
  private void plug(NetworkActor node) throws IOException {
    node.ask("sh ip link set tap100i0 master vmbr0 up");
    guest.ask(
        "sh until ip link show eth0 | grep -q 'state UP' && busybox arping -q -f -w 1 -I eth0"
            + " 192.0.2.2; do sleep 0.1; done");
  }

  private void move(NetworkActor from, NetworkActor to) throws IOException {
    from.ask("sh ip link set tap100i0 netns " + to.pid());
    plug(to);
  }

  private void migrate(NetworkActor from, NetworkActor to) throws IOException {
    to.ask("adopt " + from.ask("export 100"));
    move(from, to);
  }

  private static void exchange(int port, NetworkActor speaker, NetworkActor other, int bytes)
      throws IOException {
    speaker.ask("send " + port + " " + bytes);
    assertThat(other.ask("receive " + port + " " + bytes)).as("port %s", port).isEqualTo("tcp udp");
    other.ask("send " + port + " " + bytes);
    assertThat(speaker.ask("receive " + port + " " + bytes))
        .as("port %s", port)
        .isEqualTo("tcp udp");
  }

  private void exchangeAll(NetworkActor speaker, NetworkActor other) throws IOException {
    for (int port : PORTS) {
      exchange(port, speaker, other, BULK_BYTES);
    }
  }

  @Test
  void theySurviveWhoeverSpeaksFirstAndAlsoOnTheWayBack() throws IOException {
    assertThat(first.ask("export 101")).isEmpty();
    second.ask("adopt " + first.ask("export 100"));
    assertThat(second.ask("export 100").split(",")).as("before any packet").hasSize(8);
    exchangeAll(guest, remote); // while its memory is copied
    move(first, second);
    exchangeAll(remote, guest);
    migrate(second, first);
    exchangeAll(remote, guest);
    migrate(first, second);
    exchangeAll(guest, remote);
  }

  @Test
  void withoutTheStateTheyStallUntilALateCopy() throws IOException {
    move(first, second);
    for (int port : PORTS) {
      remote.ask("send " + port + " 1");
      assertThat(guest.ask("poll " + port + " 200")).isEqualTo("- -");
    }
    second.ask("adopt " + first.ask("export 100"));
    exchangeAll(remote, guest);
  }

  @Test
  void manyEntriesAreLimitedAndUnknownAddressesLoseNoConnection() throws IOException {
    first.ask("policy ACCEPT");
    guest.ask("flood 192.0.2.2");
    exchange(7000, guest, remote, 1);
    String many = first.ask("export 100");
    second.ask("adopt " + many);
    second.ask("adopt " + many);
    assertThat(second.ask("export 100").split(",").length).isGreaterThan(1000);
    assertThat(Integer.parseInt(first.ask("omitted 8"))).isGreaterThan(1000);

    first.ask("sh nft delete table bridge quorate_addresses");
    assertThat(first.ask("export 100").split(",")).hasSize(8);
    migrate(first, second);
    exchangeAll(remote, guest);
  }

  @Test
  void theAddressesAreCollectedAgainAndASilentGuestLosesNoConnection() throws IOException {
    first.ask("sh ip link set tap100i0 nomaster; nft delete table bridge quorate_addresses");
    first.ask("policy DROP");
    assertThat(first.ask("sh nft list set bridge quorate_addresses ports")).contains("tap100i0");
    migrate(first, second);
    exchangeAll(remote, guest);
  }
}
