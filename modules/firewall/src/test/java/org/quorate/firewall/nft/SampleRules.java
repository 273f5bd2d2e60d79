package org.quorate.firewall.nft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.quorate.firewall.config.FirewallFile;
import org.quorate.firewall.config.FirewallPath;
import org.quorate.firewall.config.RuleResolver;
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

/** Rules from the text of files. Guest N has the port tapNi0, and N as the end of its MAC. */
public final class SampleRules {
  private static final String ENABLED = "[OPTIONS]\nenable: 1\n";

  private SampleRules() {}

  public static AddressSet addresses(String... ranges) {
    return AddressSet.of(
        Stream.of(ranges).map(range -> AddressRange.parse(range).orElseThrow()).toList());
  }

  public static String mac(int vmid) {
    return "02:00:00:00:%02x:%02x".formatted(vmid >> 8, vmid & 0xff);
  }

  /** Each text continues the options of its file. The guests are numbered from 100. */
  public static NodeRules of(String host, String... guests) {
    return of(_ -> "vmbr0", host, guests);
  }

  /** The same, with each guest's segment. */
  public static NodeRules of(IntFunction<String> segments, String host, String... guests) {
    var resolver =
        new RuleResolver(
            FirewallFile.parse(
                FirewallPath.CLUSTER, ENABLED + "log_ratelimit: enable=1,burst=3,rate=1/day\n"),
            addresses("198.51.100.0/24"));
    List<GuestFilter> filters = new ArrayList<>();
    for (String text : guests) {
      VmId vmid = new VmId(100 + filters.size());
      var guest =
          resolver.guest(
              vmid,
              FirewallFile.parse(FirewallPath.guest(vmid), ENABLED + text),
              List.of(
                  new GuestInterface(
                      0,
                      "tap" + vmid + "i0",
                      mac(vmid.value()),
                      List.of(),
                      segments.apply(vmid.value()))));
      filters.add(guest.filter().orElseThrow(() -> new AssertionError(guest.errors())));
    }
    var own =
        resolver.host(
            FirewallFile.parse(FirewallPath.host(new NodeName("node1")), "[OPTIONS]\n" + host));
    assertThat(own.errors()).isEmpty();
    Service corosync =
        new Service(
            Service.UDP,
            List.of(),
            List.of(PortRange.of(5405)),
            OptionalInt.empty(),
            OptionalInt.empty());
    return new NodeRules(
        own.filter(),
        Stream.of(Direction.IN, Direction.OUT)
            .map(way ->
                new RequiredTraffic(
                    "Corosync", way, addresses("192.0.2.101", "2001:db8::101"), corosync, true))
            .toList(),
        filters,
        addresses("203.0.113.0/24"),
        resolver.logLimit());
  }
}
