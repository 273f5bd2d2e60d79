package org.quorate.fencing.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Answers as Ceph 16 gives them. */
class CephBlocklistTest {
  private final List<String> changed = new ArrayList<>();
  private final Set<String> listed = new TreeSet<>();
  private String client = "10.70.2.2:0/3312487";

  private final CephBlocklist ceph = new CephBlocklist("/etc/pve", this::run);

  private String run(List<String> argv) throws IOException {
    String line = String.join(" ", argv.subList(7, argv.size()));
    assertThat(argv.subList(1, 3)).containsExactly("--conf", "/etc/pve/ceph.conf");
    if (line.startsWith("osd blocklist add ")) {
      changed.add(line);
      listed.add(argv.get(10));
      return "";
    }
    if (line.startsWith("osd blocklist rm ")) {
      changed.add(line);
      listed.remove(argv.get(10));
      return "";
    }
    return switch (line) {
      case "osd metadata --format json" ->
          """
          [{"id":0,"hostname":"node1","front_addr":"[v2:10.70.2.1:6802/11,v1:10.70.2.1:6803/11]"},
           {"id":1,"hostname":"node2","front_addr":"[v2:10.70.2.2:6802/12,v1:10.70.2.2:6803/12]"}]
          """;
      case "mon metadata --format json" ->
          """
          [{"name":"node2","hostname":"node2","addrs":"[v2:10.70.2.2:3300/0,v1:10.70.2.2:6789/0]"}]
          """;
      case "lock ls vm-pool/vm-200-disk-0 --format json" ->
          "[{\"id\":\"auto 1\",\"locker\":\"client.4\",\"address\":\"" + client + "\"}]";
      case "osd dump --format json" ->
          "{\"blocklist\":{"
              + String.join(
                  ",", listed.stream().map(one -> "\"" + one + "\":\"2026-12-24\"").toList())
              + "}}";
      default -> throw new IOException("unknown: " + line);
    };
  }

  @Test
  void allClientsOfTheNodesAddressAreRefusedAndThatIsReadBack() throws IOException {
    assertThat(ceph.refuses("node2")).isFalse();
    ceph.refuse("node2", Set.of("vm-pool/vm-200-disk-0"));
    assertThat(changed).containsExactly("osd blocklist add 10.70.2.2:0/0 31536000");
    assertThat(ceph.refuses("node2")).isTrue();
    listed.clear();
    assertThat(ceph.refuses("node2")).as("somebody took it off").isFalse();
  }

  @Test
  void aHostThatSpeaksFromAnotherAddressIsNotRefused() {
    client = "10.70.9.2:0/77";
    assertThatThrownBy(() -> ceph.refuse("node2", Set.of("vm-pool/vm-200-disk-0")))
        .hasMessageContaining("is in use by a Ceph client at 10.70.9.2, which");
    assertThatThrownBy(() -> ceph.refuse("node9", Set.of()))
        .hasMessageContaining("no OSD or monitor reports the address of node9");
    assertThat(changed).isEmpty();
  }

  @Test
  void anIpv6AddressIsRecognizedInCephsShortForm() {
    Set<InetAddress> own = Set.of(InetAddress.ofLiteral("fd00:0:0:0:0:0:0:2"));
    assertThat(CephBlocklist.among(Set.of("[fd00::2]", "[fd00::20]", "10.0.0.2", "-"), own))
        .containsExactly("[fd00::2]");
  }

  @Test
  void aHostTakesOnlyItsOwnAddressesOffTheList() throws IOException {
    listed.addAll(List.of("127.0.0.1:0/0", "10.70.2.2:0/0", "127.0.0.1:0/4711"));
    assertThat(ceph.refusesThisHost()).isTrue();
    ceph.readmitThisHost();
    assertThat(ceph.refusesThisHost()).isFalse();
    assertThat(changed).containsExactly("osd blocklist rm 127.0.0.1:0/0");
  }
}
