package org.quorate.bench.firewall;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.quorate.firewall.config.FirewallFile;
import org.quorate.firewall.config.FirewallPath;
import org.quorate.firewall.config.RuleResolver;
import org.quorate.firewall.rules.AddressRange;
import org.quorate.firewall.rules.AddressSet;
import org.quorate.firewall.rules.GuestFilter;
import org.quorate.firewall.rules.GuestInterface;
import org.quorate.firewall.rules.NodeRules;
import org.quorate.model.VmId;

/** The firewall files of guests from VMID 100 on. No two guests have a rule in common. */
final class GuestFiles {
  static final String CLUSTER =
      "[OPTIONS]\nenable: 1\n[IPSET admins]\n198.51.100.0/25\n203.0.113.7\n";
  static final AddressSet NETWORK =
      AddressSet.of(List.of(AddressRange.parse("192.0.2.0/24").orElseThrow()));
  static final int RULES = 20;

  private GuestFiles() {}

  static GuestInterface device(int vmid) {
    return new GuestInterface(
        0,
        "tap" + vmid + "i0",
        "02:00:00:00:%02x:%02x".formatted(vmid >> 8, vmid & 0xff),
        List.of());
  }

  /** The last two rules open the port. */
  static String text(int vmid, int port) {
    StringBuilder text = new StringBuilder("[OPTIONS]\nenable: 1\n[RULES]\n");
    for (int rule = 0; rule < RULES - 2; rule++) {
      String address = "10." + (vmid >> 8) + "." + (vmid & 0xff) + "." + rule;
      int number = 10_000 + vmid * RULES + rule;
      text.append(
              switch (rule % 6) {
                case 0 -> "IN Web(ACCEPT) -source " + address;
                case 1 -> "IN ACCEPT -source +dc/admins -p tcp -dport " + number;
                case 2 -> "OUT DROP -dest " + address;
                case 3 -> "IN ACCEPT -p udp -dport " + number + ":" + (number + 5);
                case 4 -> "IN SSH(ACCEPT) -source 2001:db8:" + vmid + ":" + rule + "::/64";
                default -> "IN ACCEPT -p tcp -dport " + number;
              })
          .append('\n');
    }
    return text + "IN ACCEPT -p tcp -dport " + port + "\nIN ACCEPT -p udp -dport " + port + "\n";
  }

  static List<String> texts(int guests) {
    return IntStream.range(0, guests)
        .mapToObj(i -> text(VmId.MIN + i, BridgeTraffic.PORT + i))
        .toList();
  }

  static NodeRules parse(List<String> texts) {
    RuleResolver resolver =
        new RuleResolver(FirewallFile.parse(FirewallPath.CLUSTER, CLUSTER), NETWORK);
    List<GuestFilter> guests = new ArrayList<>();
    for (String text : texts) {
      VmId vmid = new VmId(VmId.MIN + guests.size());
      guests.add(
          resolver
              .guest(
                  vmid,
                  FirewallFile.parse(FirewallPath.guest(vmid), text),
                  List.of(device(vmid.value())))
              .filter()
              .orElseThrow());
    }
    return new NodeRules(
        Optional.empty(), List.of(), guests, resolver.blacklist(), resolver.logLimit());
  }
}
