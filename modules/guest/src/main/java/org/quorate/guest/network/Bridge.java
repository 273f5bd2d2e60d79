package org.quorate.guest.network;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.quorate.model.io.ReadLimit;

/**
 * A host bridge and its VLAN-related state.
 *
 * @param aware whether it is VLAN-aware
 * @param uplinks its ports that lead out of the host
 * @param interfaces all interfaces of the host
 * @param masters the bridge or bond of each VLAN interface ({@code eno1.5}) that is a port of one
 * @param addressed the interfaces on which the host has an address; may be empty without VLANs
 */
record Bridge(
    boolean aware,
    List<String> uplinks,
    Set<String> interfaces,
    Map<String, String> masters,
    Set<String> addressed) {
  Bridge {
    uplinks = List.copyOf(uplinks);
    interfaces = Set.copyOf(interfaces);
    masters = Map.copyOf(masters);
    addressed = Set.copyOf(addressed);
  }

  /**
   * @param all normally {@code /sys/class/net}
   */
  static Bridge of(Path all, String bridge) throws IOException {
    Path filtering = all.resolve(bridge).resolve("bridge/vlan_filtering");
    boolean aware =
        Files.isReadable(filtering) && ReadLimit.DEFAULT.readString(filtering).strip().equals("1");
    List<String> uplinks =
        names(all.resolve(bridge).resolve("brif")).stream()
            .filter(port -> !Topology.isGuestPort(port) && leadsOut(all.resolve(port)))
            .toList();
    Set<String> interfaces = names(all);
    List<String> vlans = interfaces.stream().filter(name -> name.contains(".")).toList();
    Map<String, String> masters = new HashMap<>();
    for (String vlan : vlans) {
      Path master = all.resolve(vlan).resolve("master");
      if (Files.isSymbolicLink(master)) {
        masters.put(vlan, String.valueOf(Files.readSymbolicLink(master).getFileName()));
      }
    }
    return new Bridge(
        aware,
        uplinks,
        interfaces,
        masters,
        vlans.isEmpty() ? Set.of() : HostIsolation.addressed());
  }

  /**
   * Whether it is a physical NIC, a bond or a VLAN on one, rather than a guest's or container's
   * interface.
   */
  private static boolean leadsOut(Path port) {
    return Files.exists(port.resolve("device"))
        || Files.exists(port.resolve("bonding"))
        || String.valueOf(port.getFileName()).contains(".");
  }

  static Set<String> names(Path directory) throws IOException {
    Set<String> names = new TreeSet<>();
    String[] found = directory.toFile().list(); // one native call, where a stream makes hundreds
    if (found != null) {
      names.addAll(Arrays.asList(found));
    } else if (Files.isDirectory(directory)) {
      throw new IOException("cannot list " + directory);
    }
    return names;
  }
}
