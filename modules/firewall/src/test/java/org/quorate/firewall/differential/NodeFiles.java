package org.quorate.firewall.differential;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.quorate.firewall.config.FirewallFile;
import org.quorate.firewall.config.FirewallPath;
import org.quorate.firewall.config.Resolved;
import org.quorate.firewall.config.RuleResolver;
import org.quorate.firewall.rules.AddressSet;
import org.quorate.firewall.rules.GuestFilter;
import org.quorate.firewall.rules.GuestInterface;
import org.quorate.firewall.rules.NodeRules;
import org.quorate.firewall.rules.RequiredTraffic;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;

/**
 * The inputs of one rule set.
 *
 * @param guests the files by VMID
 * @param filtered the interfaces with {@code firewall=1}
 */
record NodeFiles(
    String cluster,
    String host,
    Map<Integer, String> guests,
    List<Station> filtered,
    List<RequiredTraffic> required,
    AddressSet localNetwork) {
  NodeRules resolve() {
    RuleResolver resolver =
        new RuleResolver(FirewallFile.parse(FirewallPath.CLUSTER, cluster), localNetwork);
    List<GuestFilter> filters = new ArrayList<>();
    for (int number : new TreeSet<>(guests.keySet())) {
      VmId vmid = new VmId(number);
      List<GuestInterface> devices =
          filtered.stream()
              .filter(station -> station.vmid == number)
              .map(Station::guestInterface)
              .toList();
      valid(
              resolver.guest(
                  vmid, FirewallFile.parse(FirewallPath.guest(vmid), guests.get(number)), devices))
          .ifPresent(filters::add);
    }
    FirewallFile own = FirewallFile.parse(FirewallPath.host(new NodeName("node1")), host);
    return new NodeRules(
        valid(resolver.host(own)), required, filters, resolver.blacklist(), resolver.logLimit());
  }

  private <T> Optional<T> valid(Resolved<T> resolved) {
    assertThat(resolved.errors()).as("errors in the generated files").isEmpty();
    return resolved.filter();
  }

  NodeFiles replacing(String pattern, String replacement) {
    Map<Integer, String> changed = new TreeMap<>(guests);
    changed.replaceAll((_, text) -> text.replaceAll(pattern, replacement));
    return new NodeFiles(
        cluster.replaceAll(pattern, replacement),
        host.replaceAll(pattern, replacement),
        changed,
        filtered,
        required,
        localNetwork);
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder("# cluster.fw\n" + cluster + "# host.fw\n" + host);
    guests.forEach((vmid, file) -> text.append("# " + vmid + ".fw\n" + file));
    return text
        + "# filtered: %s\n# required: %s\n# detected network: %s"
            .formatted(filtered, required, localNetwork);
  }
}
