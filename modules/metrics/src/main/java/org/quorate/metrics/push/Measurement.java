package org.quorate.metrics.push;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.quorate.model.GuestType;

/**
 * The metrics of one object at one time, under the names that Proxmox VE's dashboards query.
 *
 * @param name {@code cpustat}, {@code memory}, {@code blockstat} or {@code system}
 * @param tags identify the object
 * @param path identifies the object for Graphite: {@code nodes.node1}, {@code qemu.100}
 * @param values by name, in bytes, seconds, or fractions of 1
 */
public record Measurement(
    String name, Map<String, String> tags, List<String> path, Map<String, Number> values) {
  private static final List<String> GUEST =
      List.of(
          "cpu",
          "maxcpu",
          "mem",
          "maxmem",
          "disk",
          "maxdisk",
          "uptime",
          "netin",
          "netout",
          "diskread",
          "diskwrite");

  /** Converts rows of {@code /cluster/resources}. */
  public static List<Measurement> of(List<Map<String, Object>> rows) {
    List<Measurement> all = new ArrayList<>();
    for (Map<String, Object> row : rows) {
      String node = String.valueOf(row.get("node"));
      switch (String.valueOf(row.get("type"))) {
        case "node" -> node(row, node, all);
        case "storage" -> {
          String storage = String.valueOf(row.get("storage"));
          add(
              all,
              "system",
              Map.of("object", "storages", "nodename", node, "host", storage),
              List.of("storages", node, storage),
              values(row, "maxdisk=total", "disk=used"));
        }
        case "qemu", "lxc" -> {
          GuestType type = GuestType.ofRow(row);
          String vmid = String.valueOf(row.get("vmid"));
          Map<String, String> tags = new LinkedHashMap<>();
          tags.put("object", type.apiName());
          tags.put("vmid", vmid);
          tags.put("nodename", node);
          tags.put("host", String.valueOf(row.getOrDefault("name", type.label() + " " + vmid)));
          add(
              all,
              "system",
              tags,
              List.of(type.apiName(), vmid),
              values(row, GUEST.stream().map(one -> one + "=" + one).toArray(String[]::new)));
        }
        default -> {}
      }
    }
    return all;
  }

  private static void node(Map<String, Object> row, String node, List<Measurement> all) {
    Map<String, String> tags = Map.of("object", "nodes", "host", node);
    List<String> path = List.of("nodes", node);
    add(all, "cpustat", tags, path, values(row, "cpu=cpu", "maxcpu=cpus"));
    add(all, "memory", tags, path, values(row, "maxmem=memtotal", "mem=memused"));
    add(all, "blockstat", tags, path, values(row, "maxdisk=total", "disk=used"));
    add(all, "system", tags, path, values(row, "uptime=uptime"));
  }

  private static void add(
      List<Measurement> all,
      String name,
      Map<String, String> tags,
      List<String> path,
      Map<String, Number> values) {
    if (!values.isEmpty()) {
      all.add(new Measurement(name, tags, path, values));
    }
  }

  private static Map<String, Number> values(Map<String, Object> row, String... names) {
    Map<String, Number> values = new LinkedHashMap<>();
    for (String name : names) {
      String[] pair = name.split("=");
      if (row.get(pair[0]) instanceof Number value) {
        values.put(pair[1], value);
      }
    }
    return values;
  }

  /**
   * Formats it in InfluxDB's line protocol.
   *
   * @param seconds since 1970
   */
  String influx(long seconds) {
    return escaped(name)
        + tags.entrySet().stream()
            .sorted(Map.Entry.comparingByKey())
            .map(tag -> "," + escaped(tag.getKey()) + "=" + escaped(tag.getValue()))
            .collect(Collectors.joining())
        + " "
        + values.entrySet().stream()
            .map(value -> escaped(value.getKey()) + "=" + value.getValue())
            .collect(Collectors.joining(","))
        + " "
        + seconds
        + "000000000\n";
  }

  private static String escaped(String text) {
    return text.replaceAll("[\\p{Cntrl}\\\\]", "_").replaceAll("([,= ])", "\\\\$1");
  }

  /**
   * Formats it in Graphite's plaintext protocol.
   *
   * @param root the prefix of all names
   */
  List<String> graphite(String root, long seconds) {
    String start =
        root
            + "."
            + path.stream()
                .map(part -> part.replaceAll("[^A-Za-z0-9_-]", "_"))
                .collect(Collectors.joining("."));
    return values.entrySet().stream()
        .map(value -> start + "." + value.getKey() + " " + value.getValue() + " " + seconds + "\n")
        .toList();
  }
}
