package org.quorate.firewall.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.quorate.firewall.rules.AddressRange;
import org.quorate.firewall.rules.AddressSet;
import org.quorate.firewall.rules.GuestFilter;
import org.quorate.firewall.rules.GuestInterface;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;

/** Files for the tests. In their texts, {@code ;;} stands for a line break. */
final class Samples {
  static final VmId VM = new VmId(100);
  static final GuestInterface NET0 =
      new GuestInterface(0, "tap100i0", "BC:24:11:00:00:01", List.of());
  static final String ON = "[OPTIONS]\nenable: 1\n";

  static final String CLUSTER =
      """
      # Zürich
      [OPTIONS]
      enable: 1 # since May

      [ALIASES]
      Gateway 192.0.2.1 # the router

      [IPSET admins] # the office
      198.51.100.0/24
      !198.51.100.7
      dc/gateway

      [RULES]
      GROUP web -i vmbr0
      # about SSH
      in  ssh(accept)\t--source +dc/admins -log nolog # café
      |OUT REJECT -p tcp -dport 25,6000:6010 -dest gateway

      [group web]
      IN ACCEPT -p tcp -dport 443
      """;

  private Samples() {}

  static FirewallFile file(FileKind kind, String text) {
    FirewallPath path =
        switch (kind) {
          case CLUSTER -> FirewallPath.CLUSTER;
          case HOST -> FirewallPath.host(new NodeName("node1"));
          case GUEST -> FirewallPath.guest(VM);
        };
    return FirewallFile.parse(path, text.replace(";;", "\n"));
  }

  static RuleResolver resolver(String cluster) {
    return new RuleResolver(file(FileKind.CLUSTER, cluster), set("10.0.0.0/24"));
  }

  static AddressSet set(String... ranges) {
    return AddressSet.of(
        Stream.of(ranges).map(text -> AddressRange.parse(text).orElseThrow()).toList());
  }

  static RuleEntry rule(String line) {
    return RuleEntry.parse(new Line(1, line));
  }

  /** The filter of an enabled guest, which must be valid. */
  static GuestFilter guest(RuleResolver resolver, String text) {
    Resolved<GuestFilter> resolved =
        resolver.guest(VM, file(FileKind.GUEST, ON + text), List.of(NET0));
    assertThat(resolved.errors()).isEmpty();
    return resolved.filter().orElseThrow();
  }
}
