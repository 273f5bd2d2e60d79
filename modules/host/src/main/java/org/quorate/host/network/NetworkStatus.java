package org.quorate.host.network;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.quorate.model.ObjectKind;
import org.quorate.model.config.FileText;
import org.quorate.model.io.ReadLimit;

/** The host's network interfaces as configured and as the kernel reports them. */
public final class NetworkStatus {

  private static final int FILES_MAX = 200;

  private final Path root;
  private final NetworkFiles changes;

  /**
   * @param root the host's {@code /}
   */
  public NetworkStatus(Path root, NetworkFiles changes) {
    this.root = root;
    this.changes = changes;
  }

  /** The interfaces of a type; {@code include_sdn} selects all, {@code any_bridge} the bridges. */
  public List<HostInterface> list(String type) throws IOException {
    return all().values().stream()
        .filter(one ->
            type.equals("include_sdn")
                || type.equals(one.type())
                || type.startsWith("any_") && "bridge".equals(one.type()))
        .toList();
  }

  public HostInterface get(String name) throws IOException {

    HostInterface one = all().get(name);
    if (one == null) {
      throw ObjectKind.INTERFACE.missing(name);
    }
    return one;
  }

  private Map<String, HostInterface> all() throws IOException {
    Map<String, Map<String, Object>> all =
        NetworkInterfaces.read(changes.withIncluded(changes.text()));
    Path devices = root.resolve("sys/class/net");
    Set<String> existing = new HashSet<>();
    for (String name : names(devices)) {
      // The interfaces of guests and containers are transient.
      if (!name.matches("(tap|veth|fwbr|fwpr|fwln).*|bonding_masters")) {
        all.putIfAbsent(name, Map.of("method", "manual"));
        existing.add(name);
      }
    }
    all.remove("lo");
    Map<String, HostInterface> out = new TreeMap<>();
    all.forEach((name, one) -> {
      Path device = devices.resolve(name);
      boolean active = text(device.resolve("operstate")).matches("up|unknown");
      out.put(
          name,
          HostInterface.of(name, type(name, one, device), one, existing.contains(name), active));
    });
    return out;
  }

  private static String type(String name, Map<String, Object> one, Path device) {
    if (one.containsKey("bridge_ports") || Files.exists(device.resolve("bridge"))) {
      return "bridge";
    }
    if (one.containsKey("slaves") || Files.exists(device.resolve("bonding"))) {
      return "bond";
    }
    if (one.containsKey("vlan-raw-device") || name.matches(".+\\.[0-9]{1,4}|vlan[0-9]+")) {
      return "vlan";
    }
    if (name.contains(":")) {
      return "alias";
    }
    boolean physical = Files.exists(device.resolve("device")) || name.matches("(eth|en|wl).*");
    return physical ? "eth" : "unknown";
  }

  private static List<String> names(Path directory) throws IOException {
    List<String> names = new ArrayList<>();
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
      for (Path entry : entries) {
        if (names.size() < FILES_MAX) {
          names.add(String.valueOf(entry.getFileName()));
        }
      }
    } catch (NoSuchFileException none) {
      return List.of();
    }
    names.sort(String::compareTo);
    return names;
  }

  private static String text(Path file) {
    try {
      return FileText.of(ReadLimit.DEFAULT.readBytes(file)).text().strip();
    } catch (IOException unreadable) {
      return "";
    }
  }

  /** A guest's NIC is the host's {@code tap100i0}, which receives what the guest sends. */
  public List<GuestNicCounters> guestCounters() throws IOException {
    List<GuestNicCounters> rows = new ArrayList<>();
    Path devices = root.resolve("sys/class/net");
    for (String name : names(devices)) {
      if (name.matches("tap[0-9]{3,9}i[0-9]+")) {
        Path counters = devices.resolve(name).resolve("statistics");
        rows.add(
            new GuestNicCounters(
                name.substring(3, name.indexOf('i')),
                "net" + name.substring(name.indexOf('i') + 1),
                text(counters.resolve("tx_bytes")),
                text(counters.resolve("rx_bytes"))));
      }
    }
    return rows;
  }
}
