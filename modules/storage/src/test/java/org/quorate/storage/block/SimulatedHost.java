package org.quorate.storage.block;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * A host with the volume group {@code node1}, its thin pool {@code data} and the ZFS dataset {@code
 * rpool/data}: it takes the commands that lvmthin(7), lvcreate(8) and zfs(8) describe, answers as
 * these programs do, and refuses what they refuse.
 */
public final class SimulatedHost implements TestedDevices {
  private static final String GROUP = "node1/";
  private static final String DATASET = "rpool/data/";
  private static final Set<String> FLAGS =
      Set.of(
          "--ignoreactivationskip",
          "--refresh",
          "-c",
          "--yes",
          "--noheadings",
          "--nosuffix",
          "-H",
          "-p",
          "-s",
          "-r",
          "--snapshot");

  /** Logical volumes, ZFS volumes and their snapshots by full name; changed by every command. */
  private final Map<String, Device> devices = new LinkedHashMap<>();

  /** Every command; it grows. */
  private final List<String> called = new ArrayList<>();

  /** LVM's additional metadata, by full name; changed by LVM's commands. */
  private final Map<String, Metadata> metadata = new HashMap<>();

  /** How many logical volumes were ever created. */
  private int serial;

  /** Whether the thin pool zeroes chunks; changed by {@code lvchange --zero}. */
  private boolean zeroing = true;

  private static final class Metadata {
    private final Set<String> tags = new TreeSet<>();
    private String uuid = "";
    private boolean autoactivation = true;
    private boolean active = true;
  }

  /**
   * @param pool the thin pool that it is in; empty for others
   */
  private record Device(long bytes, String origin, String content, String pool) {
    Device holding(String other) {
      return new Device(bytes, origin, other, pool);
    }

    Device from(String other) {
      return new Device(bytes, other, content, pool);
    }
  }

  /** Every command so far. */
  public List<String> called() {
    return List.copyOf(called);
  }

  @Override
  public String readAt(String address) throws IOException {
    return read(address.replaceFirst("^/dev/(zvol/)?", ""));
  }

  @Override
  public List<String> devices() {
    return List.copyOf(devices.keySet());
  }

  @Override
  public void write(String name, String content) throws IOException {
    Device device = device(name);
    devices.put(name, device.holding(content));
  }

  @Override
  public String read(String name) throws IOException {
    return device(name).content;
  }

  @Override
  public String run(List<String> argv) throws IOException {
    called.add(String.join(" ", argv));
    if (argv.getFirst().equals("blkdiscard")) {
      write(argv.getLast().substring("/dev/".length()), "pattern 0");
      return "";
    }
    Map<String, String> options = new LinkedHashMap<>();
    List<String> names = new ArrayList<>();
    for (int i = 1; i < argv.size(); i++) {
      String word = argv.get(i);
      if (!word.startsWith("-")) {
        names.add(word);
      } else {
        boolean sorted = word.equals("-s") && argv.contains("list");
        options.put(word, FLAGS.contains(word) && !sorted ? "" : argv.get(++i));
      }
    }
    return switch (argv.getFirst()) {
      case "lvs" -> volumes(String.valueOf(options.get("--options")), names.getFirst());
      case "vgs" -> groupUuid(options.get("--options"), names.getFirst());
      case "lvextend" -> resized(names.getFirst(), String.valueOf(options.get("--size")));
      case "dmsetup" -> mappings();
      case "lvcreate" -> create(options, names.getFirst());
      case "lvrename" -> renamed(GROUP + names.get(1), GROUP + names.get(2));
      case "lvremove" -> removed(names.getFirst());
      case "lvchange" -> changed(options, names);
      case "udevadm", "sync" -> "";
      case "zfs" -> zfs(names.removeFirst(), options, names);
      default -> throw new IOException(argv.getFirst() + " failed: command not found");
    };
  }

  private static String groupUuid(String fields, String group) throws IOException {
    if (!"vg_uuid".equals(fields) || !GROUP.equals(group + "/")) {
      throw new IOException("vgs failed: no " + fields + " of '" + group + "'");
    }
    return "  group\n";
  }

  private String volumes(String fields, String what) {
    if (fields.equals("lv_uuid") && what.equals(GROUP + "data")) {
      return "  pool\n";
    }
    if (fields.equals("zero")) {
      return zeroing ? "  zero\n" : "  \n";
    }
    StringBuilder rows = new StringBuilder();
    metadata.forEach((name, more) -> {
      if (what.contains("/") && !what.equals(name)) {
        return;
      }
      Device device = Objects.requireNonNull(devices.get(name));
      String origin = devices.containsKey(device.origin) ? device.origin : GROUP;
      Map<String, String> row = new HashMap<>();
      row.put("lv_name", name.substring(GROUP.length()));
      row.put("lv_size", Long.toString(device.bytes));
      row.put("pool_lv", device.pool);
      row.put("origin", origin.substring(GROUP.length()));
      row.put("lv_uuid", more.uuid);
      row.put("vg_uuid", "group");
      row.put("autoactivation", more.autoactivation ? "enabled" : "");
      row.put("lv_active", more.active ? "active" : "");
      row.put("lv_tags", String.join(",", more.tags));
      rows.append(Stream.of(fields.split(",", -1)).map(row::get).collect(joining(":", "  ", "\n")));
    });
    return rows.toString();
  }

  private String mappings() {
    return metadata.entrySet().stream()
        .filter(one -> one.getValue().active)
        .map(one ->
            one.getKey().replace("-", "--").replace('/', '-')
                + ":0:LVM-group"
                + one.getValue().uuid)
        .collect(joining("\n"));
  }

  private String create(Map<String, String> options, String place) throws IOException {
    String name = GROUP + options.get("--name");
    if (options.containsKey("--snapshot")) {
      cloned(place, name, place);
    } else {
      boolean thin = options.containsKey("--thinpool");
      String bytes = options.get(thin ? "--virtualsize" : "--size").replace("b", "");
      made(name, new Device(Long.parseLong(bytes), "", "", thin ? "data" : ""));
    }
    Metadata fresh = new Metadata();
    fresh.uuid = "uuid" + ++serial;
    metadata.put(name, fresh);
    return changed(options, List.of(name));
  }

  private String changed(Map<String, String> options, List<String> names) throws IOException {
    if (options.containsKey("--zero")) {
      zeroing = "y".equals(options.get("--zero"));
      return "";
    }
    for (String name : names) {
      device(name);
      Metadata more = Objects.requireNonNull(metadata.get(name));
      options.forEach((option, value) -> {
        switch (option) {
          case "--addtag" -> more.tags.add(value);
          case "--deltag" -> more.tags.remove(value);
          case "--setautoactivation" -> more.autoactivation = value.equals("y");
          case "--activate" -> more.active = value.equals("y");
          default -> {}
        }
      });
    }
    return "";
  }

  private String resized(String name, String bytes) throws IOException {
    Device old = device(name);
    long size = Long.parseLong(bytes.replace("b", ""));
    devices.put(name, new Device(size, old.origin, old.content, old.pool));
    return "";
  }

  private Device device(String name) throws IOException {
    Device device = devices.get(name);
    if (device == null) {
      throw new IOException("Failed to find '" + name + "'");
    }
    return device;
  }

  private String made(String name, Device device) throws IOException {
    if (devices.putIfAbsent(name, device) != null) {
      throw new IOException("'" + name + "' already exists");
    }
    return "";
  }

  private String cloned(String from, String name, String origin) throws IOException {
    Device device = device(from);
    return made(name, device.from(origin));
  }

  /** Snapshots keep their volume, and clones their origin. */
  private String renamed(String from, String to) throws IOException {
    device(from);
    if (devices.containsKey(to)) {
      throw new IOException("'" + to + "' already exists");
    }
    if (metadata.containsKey(from)) {
      metadata.put(to, metadata.remove(from));
    }
    Map<String, Device> before = new LinkedHashMap<>(devices);
    devices.clear();
    before.forEach((name, device) ->
        devices.put(follow(name, from, to), device.from(follow(device.origin, from, to))));
    return "";
  }

  private static String follow(String name, String from, String to) {
    boolean same = name.equals(from) || name.startsWith(from + "@");
    return same ? to + name.substring(from.length()) : name;
  }

  private String removed(String name) throws IOException {
    device(name);
    devices.remove(name);
    metadata.remove(name);
    return "";
  }

  private String zfs(String verb, Map<String, String> options, List<String> names)
      throws IOException {
    String name = names.getFirst();
    return switch (verb) {
      case "list" -> "snapshot".equals(options.get("-t")) ? snapshots(name) : datasets();
      case "get" ->
          names.equals(List.of("guid", "rpool/data"))
              ? "17429312850331960271\n"
              : device(names.getLast()).bytes + "\n";
      case "set" ->
          name.startsWith("volsize=") ? resized(names.getLast(), name.replace("volsize=", "")) : "";
      case "inherit" -> "";
      case "create" ->
          made(name, new Device(Long.parseLong(String.valueOf(options.get("-V"))), "", "", ""));
      case "snapshot" -> cloned(name.replaceFirst("@.*", ""), name, "");
      case "clone" -> cloned(name, names.get(1), name);
      case "rename" -> renamed(name, names.get(1));
      case "destroy" -> destroyed(name, options.containsKey("-r"));
      case "rollback" -> rolledBack(name);
      default -> throw new IOException("unrecognized command '" + verb + "'");
    };
  }

  private String datasets() {
    StringBuilder rows = new StringBuilder();
    devices.forEach((name, device) -> {
      if (name.startsWith(DATASET) && !name.contains("@")) {
        rows.append(name).append('\t').append(device.bytes).append('\t');
        rows.append(device.origin.isEmpty() ? "-" : device.origin).append('\n');
      }
    });
    return rows.toString();
  }

  /** In the order in which they were taken. */
  private String snapshots(String volume) throws IOException {
    device(volume);
    StringBuilder rows = new StringBuilder();
    devices.keySet().stream()
        .filter(name -> name.startsWith(volume + "@"))
        .forEach(name -> rows.append(name).append('\n'));
    return rows.toString();
  }

  private String destroyed(String name, boolean snapshots) throws IOException {
    device(name);
    List<String> gone = new ArrayList<>(List.of(name));
    devices.keySet().stream().filter(one -> one.startsWith(name + "@")).forEach(gone::add);
    if (gone.size() > 1 && !snapshots) {
      throw new IOException("cannot destroy '" + name + "': volume has children");
    }
    if (devices.values().stream().anyMatch(device -> gone.contains(device.origin))) {
      throw new IOException("cannot destroy '" + name + "': it has dependent clones");
    }
    gone.forEach(devices::remove);
    return "";
  }

  private String rolledBack(String snapshot) throws IOException {
    Device then = device(snapshot);
    String volume = snapshot.replaceFirst("@.*", "");
    if (!snapshots(volume).endsWith(snapshot + "\n")) {
      throw new IOException("cannot rollback to '" + snapshot + "': more recent snapshots exist");
    }
    devices.put(volume, then.from(device(volume).origin));
    return "";
  }
}
