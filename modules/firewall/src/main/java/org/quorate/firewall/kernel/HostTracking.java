package org.quorate.firewall.kernel;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;
import org.quorate.firewall.rules.GuestInterface;
import org.quorate.firewall.rules.NodeRules;
import org.quorate.firewall.rules.TrackingFacts;
import org.quorate.linux.kernel.AddressedInterfaces;
import org.quorate.model.io.ReadLimit;

/** Reads this host's {@link TrackingFacts}. */
public final class HostTracking {
  private static final Path TABLE_SIZE = Path.of("/proc/sys/net/netfilter/nf_conntrack_max");

  /** Has the lines {@code NAME | TAG | PARENT}, once a VLAN has existed. */
  private static final Path VLANS = Path.of("/proc/net/vlan/config");

  private HostTracking() {}

  /** Only those that matter to these rules. */
  public static TrackingFacts of(NodeRules rules) throws IOException {
    if (rules.guests().isEmpty()) {
      return TrackingFacts.DEFAULT;
    }
    Set<String> segments =
        rules.guests().stream()
            .flatMap(guest -> guest.ports().stream())
            .map(port -> port.device().segment())
            .collect(Collectors.toCollection(HashSet::new));
    segments.retainAll(hostSegments());
    return new TrackingFacts(
        Files.exists(TABLE_SIZE) // it appears with the first rules
            ? Long.parseLong(ReadLimit.DEFAULT.readString(TABLE_SIZE).strip())
            : TrackingFacts.DEFAULT.tableSize(),
        segments);
  }

  private static Set<String> hostSegments() throws IOException {
    Set<String> addressed = AddressedInterfaces.names();
    Set<String> segments = new HashSet<>();
    addressed.forEach(name -> segments.add(GuestInterface.normalized(name)));
    if (Files.exists(VLANS)) {
      for (String line : ReadLimit.DEFAULT.readLines(VLANS)) {
        String[] fields = line.strip().split("\\s*\\|\\s*", -1);
        if (fields.length == 3 && addressed.contains(fields[0])) {
          segments.add(fields[2] + "." + fields[1]);
        }
      }
    }
    return segments;
  }
}
