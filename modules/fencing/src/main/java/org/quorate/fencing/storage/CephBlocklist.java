package org.quorate.fencing.storage;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Ceph's blocklist (ceph(8), "osd blocklist"): OSDs refuse clients from a listed address. The whole
 * address is listed rather than single clients, so that a guest that is just starting on the lost
 * node is refused too. The OSDs and monitors on that host are not clients and keep running.
 */
public final class CephBlocklist implements StorageFence {
  /** Longer than any node stays offline; the entry is removed when the node returns. */
  private static final String FOR_SECONDS = Integer.toString(365 * 86_400);

  /** Each sample costs a program start, and a fence agent's time is limited. */
  private static final int SAMPLES = 2;

  /** {@code [v2:10.0.3.1:6800/77,v1:10.0.3.1:6801/77]}, {@code 10.0.3.1:0/1234}. */
  private static final Pattern ADDRESS =
      Pattern.compile("(?:v[12]:)?(\\[[0-9a-fA-F:.]+]|[0-9]+(?:\\.[0-9]+){3}):[0-9]+/[0-9]+");

  private final CephCommands ceph;

  /** The addresses blocklisted for each node; required for the read-back. */
  private final Map<String, Set<String>> refused = new ConcurrentHashMap<>();

  /**
   * @param etcPve where ceph.conf is, with the administrator's key in {@code priv}
   */
  public CephBlocklist(String etcPve, StoragePrograms programs) {
    this.ceph = new CephCommands(etcPve, programs);
  }

  @Override
  public void refuse(String node, Set<String> volumes) throws IOException {
    Map<String, Set<String>> hosts = addresses(ceph.json("ceph", "osd", "metadata"));
    Set<String> addresses = hosts.getOrDefault(node, Set.of());
    if (addresses.isEmpty()) {
      throw new IOException("no OSD or monitor reports the address of " + node);
    }
    // A host connects to Ceph from one address, so a few disks suffice to show whether it is a
    // known one.
    for (String volume : volumes.stream().sorted().limit(SAMPLES).toList()) {
      Set<String> users = new TreeSet<>();
      for (JsonNode lock : ceph.json("rbd", "lock", "ls", volume)) {
        collect(lock.path("address").asString(""), users);
      }
      hosts.values().forEach(users::removeAll);
      if (!users.isEmpty()) {
        throw new IOException(
            volume
                + " is in use by a Ceph client at "
                + String.join(", ", users)
                + ", which is not the address of any node");
      }
    }
    for (String address : addresses) {
      ceph.run("ceph", "osd", "blocklist", "add", address + ":0/0", FOR_SECONDS);
    }
    refused.put(node, Set.copyOf(addresses));
  }

  /**
   * Each host's addresses in Ceph's network, from the metadata that its daemons reported at
   * startup.
   */
  private Map<String, Set<String>> addresses(JsonNode osds) throws IOException {
    Map<String, Set<String>> hosts = new HashMap<>();
    collect(osds, "front_addr", hosts);
    collect(ceph.json("ceph", "mon", "metadata"), "addrs", hosts);
    return hosts;
  }

  private static void collect(JsonNode daemons, String told, Map<String, Set<String>> hosts) {
    for (JsonNode daemon : daemons) {
      collect(
          daemon.path(told).asString(""),
          hosts.computeIfAbsent(daemon.path("hostname").asString(""), same -> new TreeSet<>()));
    }
  }

  private static void collect(String text, Set<String> addresses) {
    for (Matcher m = ADDRESS.matcher(text); m.find(); ) {
      addresses.add(m.group(1));
    }
  }

  @Override
  public boolean refuses(String node) throws IOException {
    @Nullable Set<String> addresses = refused.get(node);
    return addresses != null && blocked().containsAll(addresses);
  }

  /** The addresses whose clients are all blocklisted. */
  private Set<String> blocked() throws IOException {
    Set<String> blocked = new TreeSet<>();
    // 'osd blocklist ls' of Ceph 16 prints two values for JSON.
    JsonNode map = ceph.json("ceph", "osd", "dump");
    for (String client : map.path("blocklist").propertyNames()) {
      if (client.endsWith(":0/0")) {
        blocked.add(client.substring(0, client.length() - ":0/0".length()));
      }
    }
    return blocked;
  }

  @Override
  public boolean refusesThisHost() throws IOException {
    return !ownBlocked().isEmpty();
  }

  private Set<String> ownBlocked() throws IOException {
    return among(blocked(), ownAddresses());
  }

  @Override
  public void readmitThisHost() throws IOException {
    for (String address : ownBlocked()) {
      ceph.run("ceph", "osd", "blocklist", "rm", address + ":0/0");
    }
  }

  /**
   * Those of Ceph's addresses that are in {@code own}. Texts cannot be compared: Ceph writes {@code
   * [::1]}, and Java {@code 0:0:0:0:0:0:0:1}.
   */
  static Set<String> among(Set<String> addresses, Set<InetAddress> own) {
    Set<String> found = new TreeSet<>();
    for (String address : addresses) {
      try {
        if (own.contains(InetAddress.ofLiteral(address))) {
          found.add(address);
        }
      } catch (IllegalArgumentException notAnAddress) {
        // An entry that is not an IP address is not this host's.
      }
    }
    return found;
  }

  private static Set<InetAddress> ownAddresses() throws IOException {
    return NetworkInterface.networkInterfaces()
        .flatMap(NetworkInterface::inetAddresses)
        .collect(Collectors.toSet());
  }
}
