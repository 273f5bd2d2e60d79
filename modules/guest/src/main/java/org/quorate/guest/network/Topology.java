package org.quorate.guest.network;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.quorate.model.io.ReadLimit;

/**
 * The host's interfaces as far as guests' connections depend on them. Equal values mean that
 * nothing was created, deleted or replugged in between, and no VLAN interface was given an address.
 */
public record Topology(Map<String, Link> links) {
  /** The alias of the VLAN bridges and VLAN interfaces that were created for guests. */
  static final String ALIAS = "quorate";

  /** {@code vmbr0v50} and {@code eno1.50}. */
  private static final Pattern VLAN = Pattern.compile(".+[v.][0-9]+");

  /**
   * One interface.
   *
   * @param index differs after it was deleted and created again
   * @param master the bridge or bond that it is a port of; empty for none
   * @param aware whether it is a VLAN-aware bridge
   * @param ours whether it has the {@link #ALIAS}
   * @param addressed whether it is named as the interface of a VLAN and has an address of the host
   */
  public record Link(String index, String master, boolean aware, boolean ours, boolean addressed) {}

  public Topology {
    links = Map.copyOf(links);
  }

  /**
   * @param all normally {@code /sys/class/net}
   */
  static Topology of(Path all) throws IOException {
    Map<String, Link> links = new HashMap<>();
    var names = Bridge.names(all);
    Set<String> addressed =
        names.stream().anyMatch(VLAN.asMatchPredicate()) ? HostIsolation.addressed() : Set.of();
    for (String name : names) {
      Path link = all.resolve(name);
      try {
        Path master = link.resolve("master");
        links.put(
            name,
            new Link(
                value(link.resolve("ifindex")),
                Files.isSymbolicLink(master)
                    ? String.valueOf(Files.readSymbolicLink(master).getFileName())
                    : "",
                value(link.resolve("bridge/vlan_filtering")).equals("1"),
                value(link.resolve("ifalias")).equals(ALIAS),
                addressed.contains(name) && VLAN.matcher(name).matches()));
      } catch (IOException beingDeleted) {
        links.remove(name);
      }
    }
    return new Topology(links);
  }

  private static String value(Path file) throws IOException {
    return Files.exists(file) ? ReadLimit.DEFAULT.readString(file).strip() : "";
  }

  Optional<Link> link(String name) {
    return Optional.ofNullable(links.get(name));
  }

  String master(String name) {
    return link(name).map(Link::master).orElse("");
  }

  boolean isAware(String bridge) {
    return link(bridge).filter(Link::aware).isPresent();
  }

  boolean isOurs(String name) {
    return link(name).filter(Link::ours).isPresent();
  }

  /** The ports of a bridge, by name. */
  List<String> ports(String bridge) {
    return links.keySet().stream().filter(name -> master(name).equals(bridge)).sorted().toList();
  }
}
