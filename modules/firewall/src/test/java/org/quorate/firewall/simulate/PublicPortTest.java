package org.quorate.firewall.simulate;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.quorate.firewall.config.FirewallFile;
import org.quorate.firewall.config.FirewallPath;
import org.quorate.firewall.config.RuleResolver;
import org.quorate.firewall.rules.AddressSet;
import org.quorate.firewall.rules.NodeRules;
import org.quorate.model.Message;
import org.quorate.model.NodeName;

class PublicPortTest {
  private static Optional<String> obstacle(String rule) {
    RuleResolver resolver =
        new RuleResolver(
            FirewallFile.parse(FirewallPath.CLUSTER, "[OPTIONS]\nenable: 1\n"), AddressSet.EMPTY);
    var host =
        resolver
            .host(
                FirewallFile.parse(
                    FirewallPath.host(new NodeName("n1")), "[RULES]\n" + rule + "\n"))
            .filter()
            .orElseThrow();
    return PublicPort.obstacle(
            new NodeRules(
                Optional.of(host), List.of(), List.of(), AddressSet.EMPTY, Optional.empty()),
            Map.of(
                InetAddress.ofLiteral("192.0.2.1"),
                "vmbr0",
                InetAddress.ofLiteral("2001:db8::1"),
                "vmbr1"),
            80)
        .map(Message::text);
  }

  @Test
  void aClosedPortIsReportedWithTheRuleThatOpensIt() {
    String remedy = "IN ACCEPT -p tcp -dport 80";
    assertThat(obstacle("").orElseThrow()).contains("policy", remedy);
    assertThat(obstacle("IN HTTP(DROP)").orElseThrow()).contains("nodes/n1/host.fw");
    assertThat(obstacle(remedy + " -source 192.0.2.0/24")).isPresent();
    assertThat(obstacle(remedy)).isEmpty();
    assertThat(obstacle(remedy + " -i vmbr1")).isEmpty();
  }
}
