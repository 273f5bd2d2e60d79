package org.quorate.firewall.simulate;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.firewall.config.FirewallFile;
import org.quorate.firewall.config.FirewallPath;
import org.quorate.firewall.config.Resolved;
import org.quorate.firewall.config.RuleResolver;
import org.quorate.firewall.rules.Action;
import org.quorate.firewall.rules.Address;
import org.quorate.firewall.rules.AddressRange;
import org.quorate.firewall.rules.AddressSet;
import org.quorate.firewall.rules.Direction;
import org.quorate.firewall.rules.GuestFilter;
import org.quorate.firewall.rules.GuestInterface;
import org.quorate.firewall.rules.NodeRules;
import org.quorate.firewall.rules.PortRange;
import org.quorate.firewall.rules.RequiredTraffic;
import org.quorate.firewall.rules.Service;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;

class FirewallSimulatorTest {
  private static final String CLUSTER =
      """
      [OPTIONS]
      enable: 1
      policy_in: REJECT
      [IPSET blacklist]
      192.0.2.0/24
      !192.0.2.128/25
      192.0.2.200
      [RULES]
      IN DROP -source 10.0.0.9
      IN ACCEPT -p tcp -dport 80:90 -i vmbr+
      IN ACCEPT -p tcp -dport 91 -i vmbr
      FORWARD DROP -p tcp -dport 25
      """;
  private static final String HOST = "[OPTIONS]\nnftables: 1\n[RULES]\nIN DROP -p tcp -dport 85\n";
  private static final String GUEST =
      """
      [OPTIONS]
      enable: 1
      dhcp: 1
      [IPSET ipfilter-net0]
      10.0.0.5
      fd00::5
      [RULES]
      IN SSH(ACCEPT)
      IN ACCEPT -p tcp -dport 23 -i net1
      OUT SMTP(REJECT)
      """;
  private static final String MAC = "02:00:00:00:00:0a";
  private static final PacketEnd.Host NODE = new PacketEnd.Host(nodeWith(100), "vmbr0");
  private static final Map<String, PacketEnd> ENDS =
      Map.of(
          "outside",
          PacketEnd.OUTSIDE,
          "host",
          NODE,
          "vm",
          new PacketEnd.Guest(nodeWith(100), new VmId(100), 0),
          "vm-net1",
          new PacketEnd.Guest(nodeWith(100), new VmId(100), 1),
          "far-vm",
          new PacketEnd.Guest(nodeWith(200), new VmId(200), 0));

  private static NodeRules nodeWith(int guest) {
    AddressSet local = AddressSet.of(List.of(AddressRange.network(address("10.0.0.0"), 24)));
    RuleResolver resolver =
        new RuleResolver(FirewallFile.parse(FirewallPath.CLUSTER, CLUSTER), local);
    VmId vmid = new VmId(guest);
    Service corosync =
        new Service(
            Service.UDP,
            List.of(),
            List.of(PortRange.of(5405)),
            OptionalInt.empty(),
            OptionalInt.empty());
    List<GuestInterface> devices =
        List.of(new GuestInterface(0, "tap" + guest + "i0", MAC, List.of()));
    Resolved<GuestFilter> filter =
        resolver.guest(vmid, FirewallFile.parse(FirewallPath.guest(vmid), GUEST), devices);
    return new NodeRules(
        resolver.host(FirewallFile.parse(FirewallPath.host(new NodeName("node1")), HOST)).filter(),
        List.of(new RequiredTraffic("Corosync link 0", Direction.IN, local, corosync, true)),
        List.of(filter.filter().orElseThrow()),
        resolver.blacklist(),
        Optional.empty());
  }

  private static Address address(String text) {
    return Address.parse(text).orElseThrow();
  }

  private static Packet to(int protocol, String source, int port) {
    return Packet.withPorts(address(source), address("10.0.0.1"), protocol, 68, port);
  }

  private static String summary(PacketVerdict verdict) {
    return verdict.action()
        + verdict.decisions().stream()
            .map(one ->
                " " + one.step() + one.origin().map(origin -> ":" + origin.line()).orElse(""))
            .collect(Collectors.joining());
  }

  private static PacketVerdict simulate(String from, String to, Packet packet) {
    return FirewallSimulator.simulate(ENDS.get(from), ENDS.get(to), packet);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          outside, host,    10.0.0.9,    17, 5405, NEW,         ACCEPT REQUIRED
          outside, host,    10.0.0.9,    17, 5406, NEW,         DROP RULE:9
          outside, host,    10.0.0.8,    17, 5406, NEW,         ACCEPT LOCAL_NETWORK
          outside, host,    10.0.0.9,    6,  8006, NEW,         DROP RULE:9
          outside, host,    10.0.0.9,    6,  8006, ESTABLISHED, ACCEPT ESTABLISHED
          outside, host,    10.0.0.8,    6,  8006, NEW,         ACCEPT MANAGEMENT
          outside, host,    10.0.0.8,    6,  8006, INVALID,     DROP INVALID
          outside, host,    10.0.1.0,    6,  8006, NEW,         REJECT POLICY:3
          outside, host,    10.0.1.0,    6,  445,  NEW,         DROP NOISE
          outside, host,    10.0.1.0,    6,  85,   NEW,         DROP RULE:4
          outside, host,    10.0.1.0,    6,  90,   NEW,         ACCEPT RULE:10
          outside, host,    10.0.1.0,    6,  91,   NEW,         REJECT POLICY:3
          outside, host,    224.0.0.1,   6,  80,   NEW,         DROP SMURFS
          outside, vm,      192.0.2.127, 6,  22,   NEW,         DROP BLACKLIST
          outside, vm,      192.0.2.128, 6,  22,   NEW,         ACCEPT RULE:8
          outside, vm,      192.0.2.200, 6,  22,   NEW,         DROP BLACKLIST
          outside, vm,      10.0.0.8,    6,  23,   NEW,         DROP POLICY
          outside, vm-net1, 10.0.0.8,    6,  24,   NEW,         ACCEPT UNFILTERED
          host,    vm,      10.0.0.8,    6,  80,   NEW,         DROP POLICY POLICY
          vm,      far-vm,  10.0.0.5,    6,  22,   NEW,         ACCEPT POLICY RULE:8
          vm,      far-vm,  10.0.0.5,    6,  25,   NEW,         DROP RULE:10
          vm,      far-vm,  10.0.0.6,    6,  22,   ESTABLISHED, DROP IP_FILTER
          vm,      outside, 0.0.0.0,     17, 67,   NEW,         ACCEPT DHCP
          """)
  void theFirstMatchingStepOfEachFilterDecides(
      String from,
      String to,
      String source,
      int protocol,
      int port,
      Packet.State state,
      String expected) {
    assertThat(summary(simulate(from, to, to(protocol, source, port).in(state))))
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          ::,      135, ACCEPT NDP NDP
          ::,      136, DROP IP_FILTER
          fd00::6, 135, DROP IP_FILTER
          fd00::5, 134, DROP ROUTER_ADVERTISEMENT
          fd00::5, 128, DROP POLICY NOISE
          """)
  void aGuestMayDiscoverNeighborsButNotPoseAsOne(String source, int type, String expected) {
    assertThat(
            summary(
                simulate(
                    "vm", "far-vm", Packet.icmp(address(source), address("ff02::1"), type, 0))))
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          02:00:00:00:00:0A, 10.0.0.5, 1, ACCEPT ARP
          02:00:00:00:00:0a, 0.0.0.0,  0, ACCEPT ARP
          02:00:00:00:00:0b, 10.0.0.5, 0, DROP MAC_FILTER
          02:00:00:00:00:0a, 10.0.0.6, 0, DROP IP_FILTER
          02:00:00:00:00:0a, 10.0.0.5, 2, DROP NOT_IP
          """)
  void arpMustNameTheGuestsOwnAddresses(String mac, String sender, int tags, String expected) {
    Frame frame = new Frame(new Payload.Arp(mac, address(sender)), Optional.empty(), tags, true);
    assertThat(
            summary(
                FirewallSimulator.simulate(
                    ENDS.get("vm"), Optional.empty(), PacketEnd.OUTSIDE, frame)))
        .isEqualTo(expected);
  }

  @Test
  void forwardRulesApplyOnlyToRoutedPackets() {
    Packet mail = to(Service.TCP, "10.0.0.8", 25);
    assertThat(simulate("outside", "vm-net1", mail).action()).isEqualTo(Action.ACCEPT);
    assertThat(
            summary(
                FirewallSimulator.simulate(
                    PacketEnd.OUTSIDE, Optional.of(NODE), ENDS.get("vm-net1"), Frame.of(mail))))
        .isEqualTo("DROP RULE:12");
  }

  @Test
  void theReasonNamesTheLineOrTheBuiltInStep() {
    assertThat(
            simulate("far-vm", "vm", to(Service.TCP, "10.0.0.5", 25))
                .decisions()
                .getLast()
                .reason())
        .hasToString(
            "rule: firewall/200.fw, line 10: OUT SMTP(REJECT); REJECT drops this packet without an"
                + " answer");
    assertThat(
            simulate("outside", "host", to(Service.UDP, "10.0.0.9", 5405))
                .decisions()
                .getLast()
                .reason())
        .hasToString("traffic that the cluster requires: Corosync link 0");
  }
}
