package org.quorate.cluster.link;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.cluster.FakeHost;
import org.quorate.corosync.conf.CorosyncConf;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.net.Cidr;

class LinkAdviceTest {
  private final SortedMap<NodeName, List<LinkInterface>> nodes = new TreeMap<>();

  private void on(int node, String address, String device, Integer... links) {
    nodes
        .computeIfAbsent(new NodeName("node" + node), _ -> new ArrayList<>())
        .add(
            new LinkInterface(
                Cidr.parse(address.replace("N", "" + node)), Set.of(device), Set.of(links)));
  }

  private void onBoth(String address, String device, Integer... links) {
    on(1, address, device, links);
    on(2, address, device, links);
  }

  private List<String> proposals() {
    return new LinkAdvice(nodes).proposals(nodes.keySet()).stream().map(Message::text).toList();
  }

  @Test
  void eachFurtherNetworkGetsAFreeNumber() {
    onBoth("10.0.0.N/24", "eno1", 1);
    onBoth("10.0.7.N/22", "eno2");
    onBoth("10.0.8.N/24", "eno2");
    onBoth("fd00::N/64", "eno3");

    assertThat(proposals())
        .map(text -> text.split("'", -1)[1])
        .containsExactly(
            "pvecm link add 0 --network 10.0.4.0/22",
            "pvecm link add 2 --network fd00:0:0:0:0:0:0:0/64");
  }

  @Test
  void aLinkThatWouldBeRefusedOrFailWithAnotherIsNotProposed() {
    onBoth("10.0.0.N/24", "bond0", 0);
    on(1, "10.0.1.N/24", "eno1");
    on(2, "10.0.1.N/24", "bond0");
    on(1, "10.0.2.N/24", "eno2");
    onBoth("10.0.3.1/24", "usb0");
    onBoth("10.0.4.N/24", "eno4");
    on(2, "10.0.4.9/24", "eno4");

    assertThat(proposals()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"knet, 1", "udpu, 0", "udp, 0"})
  void onlyKnetHasFurtherLinks(String transport, int proposed) throws IOException {
    NodeName self = new NodeName("node1");
    CorosyncConf conf =
        CorosyncConf.parse(
            """
            totem {
              transport: %s
            }
            nodelist {
              node {
                name: node1
                nodeid: 1
                ring0_addr: 10.0.0.1
              }
            }
            """
                .formatted(transport));
    var devices =
        Map.of(
            Cidr.parse("10.0.0.1/24"), Set.of("eno1"), Cidr.parse("10.0.1.1/24"), Set.of("eno2"));
    nodes.put(self, LinkInterface.of(conf, self, devices));
    assertThat(nodes.get(self)).flatMap(LinkInterface::links).containsExactly(0);
    assertThat(proposals()).hasSize(proposed);
  }

  @Test
  void aHostAddressIsNoNetworkAndLinksAreLimited() {
    on(1, "10.0.0.1/32", "wg0");
    assertThat(proposals()).isEmpty();
    for (int network = 1; network < 10; network++) {
      on(1, "10.0." + network + ".1/24", "eno" + network);
    }
    assertThat(proposals()).hasSize(8);
  }

  @Test
  void aNewMemberComparesItsNetworksWithThoseOfTheOthers() throws IOException {
    on(1, "10.0.0.1/24", "bond0", 0);
    on(1, "10.0.1.1/24", "bond0", 1);
    on(1, "10.0.2.1/24", "eno2");
    on(1, "10.0.3.1/24", "eno3");
    NodeName self = nodes.firstKey();
    LinkReport other =
        new LinkReport(
            List.of(Cidr.parse("10.0.0.2/24"), Cidr.parse("10.0.3.2/24")),
            1,
            new TreeMap<>(),
            new TreeMap<>());
    FakeHost host = new FakeHost();

    new ClusterLinks(null, _ -> other.answer(), self, null)
        .advise(List.of(self, new NodeName("node2")), nodes.get(self), host);

    assertThat(host.log).hasSize(2);
    assertThat(host.log.getFirst()).startsWith("WARN cluster links 0, 1 use the same interface");
    assertThat(host.log.getLast()).endsWith("'pvecm link add 2 --network 10.0.3.0/24'");
  }

  @Test
  void vlansAndBridgesLeadToTheirBondOrInterface(@TempDir Path net) throws IOException {
    String entries =
        """
        vmbr0.5/lower_vmbr0 vmbr0/bridge vmbr0/lower_tap100i0 vmbr0/lower_bond0 bond0/bonding
        bond0/lower_eno1 eno2.7/lower_eno2 eno2 lxcbr0/bridge\
        """;
    for (String entry : entries.split("\\s", -1)) {
      Files.createDirectories(net.resolve(entry));
    }

    assertThat(LinkInterface.devicesBelow(net, "vmbr0.5")).containsExactly("bond0");
    assertThat(LinkInterface.devicesBelow(net, "eno2.7")).containsExactly("eno2");
    assertThat(LinkInterface.devicesBelow(net, "lxcbr0")).isEmpty();
    for (var mark :
        Map.of("type", "65534", "tun_flags", "0x1002", "uevent", "DEVTYPE=vxlan").entrySet()) {
      Path tunnel = Files.createDirectory(net.resolve(mark.getKey()));
      Files.writeString(tunnel.resolve(mark.getKey()), mark.getValue() + "\n");
      assertThat(LinkInterface.devicesBelow(net, mark.getKey()))
          .as("a tunnel with %s", mark)
          .isEmpty();
    }
  }

  @Test
  void aBondIsAsFastAsItsSlowestConnectedPort(@TempDir Path net) throws IOException {
    for (var speed : Map.of("bond0", "11000", "a", "10000", "b", "1000", "c", "-1").entrySet()) {
      Files.writeString(
          Files.createDirectory(net.resolve(speed.getKey())).resolve("speed"), speed.getValue());
    }
    Files.writeString(
        Files.createDirectory(net.resolve("bond0/bonding")).resolve("slaves"), "a b c\n");
    assertThat(LinkInterface.slowestMbit(net, Set.of("bond0"))).isEqualTo(1000);
    assertThat(LinkInterface.slowestMbit(net, Set.of("c"))).isZero();
  }
}
