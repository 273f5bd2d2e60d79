package org.quorate.host.network;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
  public List<Map<String, Object>> list(String type) throws IOException {
    return all().values().stream()
        .filter(
            one ->
                type.equals("include_sdn")
                    || type.equals(one.get("type"))
                    || type.startsWith("any_") && "bridge".equals(one.get("type")))
        .toList();
  }

  public Map<String, Object> get(String name) throws IOException {

    Map<String, Object> one = all().get(name);
    if (one == null) {
      throw ObjectKind.INTERFACE.missing(name);
    }
    return one;
  }

  private Map<String, Map<String, Object>> all() throws IOException {
    Map<String, Map<String, Object>> all =
        NetworkInterfaces.read(changes.withIncluded(changes.text()));
    Path devices = root.resolve("sys/class/net");
    for (String name : names(devices)) {
      // The interfaces of guests and containers are transient.
      if (!name.matches("(tap|veth|fwbr|fwpr|fwln).*|bonding_masters")) {
        all.computeIfAbsent(name, n -> new LinkedHashMap<>(Map.of("method", "manual")))
            .put("exists", 1);
      }
    }
    all.remove("lo");
    Map<String, Map<String, Object>> out = new TreeMap<>();
    all.forEach(
        (name, one) -> {
          Map<String, Object> row = new LinkedHashMap<>();
          row.put("iface", name);
          row.put("type", type(name, one, devices.resolve(name)));
          row.putAll(one);
          if (text(devices.resolve(name).resolve("operstate")).matches("up|unknown")) {
            row.put("active", 1);
          }
          out.put(name, row);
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
  public List<Map<String, Object>> guestCounters() throws IOException {
    List<Map<String, Object>> rows = new ArrayList<>();
    Path devices = root.resolve("sys/class/net");
    for (String name : names(devices)) {
      if (name.matches("tap[0-9]{3,9}i[0-9]+")) {
        Path counters = devices.resolve(name).resolve("statistics");
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("vmid", name.substring(3, name.indexOf('i')));
        row.put("dev", "net" + name.substring(name.indexOf('i') + 1));
        row.put("in", text(counters.resolve("tx_bytes")));
        row.put("out", text(counters.resolve("rx_bytes")));
        rows.add(row);
      }
    }
    return rows;
  }
}
