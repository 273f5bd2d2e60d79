package org.quorate.fencing.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.model.NodeName;

/** Entries of fence.cfg that would give a false proof, the settings, and a switch's identity. */
class FenceConfigRulesTest {
  private static final NodeName NODE1 = new NodeName("node1");
  private static final NodeName NODE2 = new NodeName("node2");
  private static final NodeName NODE3 = new NodeName("node3");
  private static final String GOOD =
      """
      device a fence_apc_snmp ip=10.0.0.8
      device b fence_apc_snmp ip=10.0.0.9
      device bmc1 fence_ipmilan ip=10.0.0.101
      connect a node=node1 plug=1
      connect bmc1:2 node=node1
      connect b node=node3 plug=7
      """;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "connect b node=node1 plug=1,2",
        "connect b node=node1 port=1,2",
        "connect b node=node1 plug=1;2 plug_separator=;",
        "connect b node=node1 plug=\"\"",
        "connect b node=node1 plug=1 missing_as_off=1",
        "connect b node=node1 plug=\"1",
        "connect b node=node1 plug 1",
        "conect b node=node1 plug=1",
        "connect b node=node1 plug=1 port=2",
        "connect b node=node1 plug=1 ipaddr=10.0.0.7",
        "device c fence_apc_snmp ip=10.0.0.7 plug=1,2\nconnect c node=node1",
        "device c fence_apc_snmp ip=10.0.0.8\nconnect c node=node1 plug=1"
      })
  void aBadSecondPowerSupplyDisablesOnlyThatPriorityOfThatNode(String bad) {
    FenceConfig config = FenceConfig.parse(GOOD + bad);
    assertThat(config.problems()).isNotEmpty();
    assertThat(config.of(NODE1)).extracting(FenceSwitch::name).containsExactly("bmc1");
    assertThat(config.of(NODE3)).extracting(FenceSwitch::name).containsExactly("b/7");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "connect a node=node2 plug=1",
        "connect a node=node2 port=01",
        "connect bmc1 node=node2",
        "connect bmc1 node=node2 plug=2",
        "device c fence_redfish ip=10.0.0.101 port=443\nconnect c node=node2",
        "device c fence_apc ipaddr=10.0.0.8 login=x password=y\nconnect c node=node2 plug=1",
        "device c fence_idrac ip=10.0.0.101 ipport=623 cipher=17\nconnect c node=node2"
      })
  void anOutletOrBmcOfTwoNodesIsUsedForNeither(String bad) {
    FenceConfig config = FenceConfig.parse(GOOD + bad);
    assertThat(config.problems())
        .hasSize(2)
        .allMatch(p -> p.reason().text().contains("same outlet"));
    assertThat(config.of(NODE1)).hasSize(1);
    assertThat(config.of(NODE2)).isEmpty();
    assertThat(config.of(NODE3)).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "device c fence_redfish ip=10.0.0.101\nconnect c:3 node=node1",
        "device c fence_ipmilan ip=10.0.0.101 ipport=6230\nconnect c node=node2",
        "device c fence_ipmilan ip=10.0.0.101 target=0x82\nconnect c node=node2",
        "device c fence_redfish ip=10.0.0.5\nconnect c node=node2 systems_uri=/s/1\n"
            + "connect c:2 node=node3 systems_uri=/s/2"
      })
  void oneAddressMayServeSeveralSwitches(String more) {
    assertThat(FenceConfig.parse(GOOD + more).problems()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "device b:2 fence_apc ip=\"10.0.0.9\nconnect b node=node1 plug=1",
        "device b:2 fence_ifmib ip=10.0.0.9\nconnect b node=node1 plug=1",
        "devise b:2 fence_apc ip=10.0.0.9\nconnect b node=node1 plug=1",
        "device b:2 fence_apc ip=10.0.0.9\nconnect b nod=node1 plug=1",
        "device b:2 fence_apc ip=10.0.0.9\nconnect b plug=1",
        "device b:2 fence_apc ip=10.0.0.9\nconnect bb:2 plug=1",
        "device b:2 fence_apc ip=10.0.0.9\nconnect bb node=node1 plug=1"
      })
  void aPowerSupplyWhoseNodeOrPriorityIsUnreadableDoesNotLeaveTheOtherAsProof(String bad) {
    FenceConfig config =
        FenceConfig.parse(
            """
            device a:2 fence_apc ip=10.0.0.8
            device bmc:3 fence_ipmilan ip=10.0.0.101
            connect a node=node1 plug=1
            connect bmc node=node1
            """
                + bad);
    assertThat(config.of(NODE1)).extracting(FenceSwitch::name).containsExactly("bmc");
  }

  @Test
  void aBrokenFallbackLeavesTheFirstPriority() {
    FenceConfig config = FenceConfig.parse(GOOD + "device c:3 fence_apc ip\nconnect c node=node1");
    assertThat(config.switches()).isEqualTo(FenceConfig.parse(GOOD).switches());
  }

  @Test
  void anEditThatTakesAnotherNodesOutletIsRefused() {
    FenceEntry entry =
        new FenceFile("device c fence_apc ip=10.0.0.8\nconnect c node=node2 plug=1")
            .entries()
            .getFirst();
    assertThatThrownBy(() -> new FenceFile(GOOD).with(entry))
        .hasMessageContaining("same outlet or BMC as 'a/1' of node 'node1'");
  }

  @Test
  void theDelayIsFourSecondsWithOneLinkUnlessItIsSet() {
    assertThat(FenceOptions.DEFAULTS.delayMs(1)).isEqualTo(4_000);
    assertThat(FenceOptions.DEFAULTS.delayMs(2)).isZero();
    assertThat(FenceOptions.DEFAULTS.powerOn()).isFalse();
    FenceConfig config =
        FenceConfig.parse("options node=node1 delay=9\noptions delay=0 power-on=yes\n");
    assertThat(config.optionsOf(NODE1).delayMs(2)).isEqualTo(9_000);
    assertThat(config.optionsOf(NODE1).powerOn()).isTrue();
    assertThat(config.optionsOf(NODE2).delayMs(1)).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"delay=121", "node=node1 delay=-1", "power-on=perhaps", "dely=1", "a"})
  void aWrongSettingDisablesNoDevice(String words) {
    FenceConfig config = FenceConfig.parse(GOOD + "options " + words);
    assertThat(config.problems()).hasSize(1);
    assertThat(config.optionsOf(NODE1)).isEqualTo(FenceOptions.DEFAULTS);
    assertThat(config.switches()).isEqualTo(FenceConfig.parse(GOOD).switches());
  }

  @Test
  void changingOneSettingKeepsTheOthers() {
    FenceFile file = new FenceFile("options power-on=1\noptions node=node1 delay=9\n");
    assertThat(file.withOptions(Optional.empty(), Map.of("delay", "2")).text())
        .isEqualTo("options node=node1 delay=9\noptions power-on=1 delay=2\n");
  }

  @Test
  void theFingerprintFollowsEveryOptionButTheValuesOfSecrets() {
    FenceSwitch one = new FenceSwitch("a", "fence_apc", Map.of("password", "x"), 1);
    for (String option : new String[] {"ip", "ipport", "plug", "systems_uri", "snmp_version"}) {
      assertThat(one.with(option, "1").fingerprint())
          .isNotEqualTo(one.with(option, "2").fingerprint());
    }
    assertThat(new FenceSwitch("a", "fence_redfish", one.options(), 1).fingerprint())
        .isNotEqualTo(one.fingerprint());
    assertThat(one.with("password", "y").fingerprint()).isEqualTo(one.fingerprint());
  }

  @ParameterizedTest
  @ValueSource(strings = {"fence_ipmilan", "fence_redfish", "fence_ilo"})
  void withPortAsIpThePlugIsTheAddressOfABmc(String agent) {
    String text =
        """
        device bmc %s port_as_ip=1
        connect bmc node=node1 plug=10.0.0.101
        connect bmc node=node2 port=10.0.0.102
        """
            .formatted(agent);
    FenceConfig config = FenceConfig.parse(text);
    assertThat(config.problems()).isEmpty();
    assertThat(config.of(NODE1).getFirst().controllerId())
        .isNotEqualTo(config.of(NODE2).getFirst().controllerId());
    String sameBmc = "device c " + agent + " ip=10.0.0.101\nconnect c node=node3";
    assertThat(FenceConfig.parse(text + sameBmc).switches()).containsOnlyKeys(NODE2);
  }

  @Test
  void anOptionsNameMayHaveADot() {
    FenceConfig config =
        FenceConfig.parse("device a fence_ilo2 ip=10.0.0.1 tls1.0=1\nconnect a node=node1");
    assertThat(config.problems()).isEmpty();
    assertThat(config.of(NODE1).getFirst().options()).containsEntry("tls1.0", "1");
  }
}
