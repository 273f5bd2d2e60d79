package org.quorate.api.disks;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.host.HostCommands;

/** {@code /nodes/{node}/disks}: a node's own disks, how they are, and emptying them. */
final class LocalDiskMethods implements MethodSet {
  static final String DISKS = "/nodes/{node}/disks";
  static final Type DEVICE = Type.matching("/dev/[A-Za-z0-9/._:+@-]{1,200}");

  /** What the kernel makes itself, such as zram, hangs on no bus; an RBD image is no local disk. */
  private static final Set<String> NOT_LOCAL = Set.of("block", "block:rbd");

  private static final int NO_OSD = -1;

  /** Where ceph-volume(8) writes down whose a logical volume is, and the disk below it. */
  private static final Pattern OSD = Pattern.compile("(/dev/[^(]+)\\(.*ceph\\.osd_id=([0-9]+)");

  private final HostCommands host;
  private final LocalDisks disks;
  private final DiskHealth health;

  LocalDiskMethods(HostCommands host) {
    this.host = host;
    disks = new LocalDisks(host);
    health = new DiskHealth(host);
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.GET,
            DISKS + "/list",
            "A node's own disks, and what they are used for.",
            Parameters.builder()
                .optional("include-partitions", Type.BOOLEAN, "Also their partitions")
                .optional("skipsmart", Type.BOOLEAN, "Do not ask them for their health")
                .optional(
                    "type",
                    Type.oneOf("unused", "journal_disks"),
                    "Only those that nothing uses, or that have room for Ceph's journals")
                .build(),
            Permission.on("/nodes/{node}", "Sys.Audit").or(Permission.on("/", "Sys.Audit")),
            this::list),
        new Method(
            Verb.GET,
            DISKS + "/smart",
            "What a disk says of its own health.",
            Parameters.builder()
                .required("disk", DEVICE, "/dev/sdb")
                .optional("healthonly", Type.BOOLEAN, "Only the verdict")
                .build(),
            Permission.on("/", "Sys.Audit"),
            call ->
                health.wholly(
                    disks.find(call.string("disk")).name(), call.flag("healthonly", false))),
        new Method(
            Verb.POST,
            DISKS + "/initgpt",
            "Give a disk that nothing uses an empty partition table.",
            Parameters.builder()
                .required("disk", DEVICE, "/dev/sdb")
                .optional("uuid", Type.matching("[0-9A-Fa-f-]{36}"), "The table's identity")
                .build(),
            Permission.on("/", "Sys.Modify"),
            this::divide),
        new Method(
            Verb.PUT,
            DISKS + "/wipedisk",
            "Wipe a disk or partition that nothing uses. What was on it is lost.",
            Parameters.builder().required("disk", DEVICE, "/dev/sdb").build(),
            Permission.rootOnly(),
            this::wipe));
  }

  private Object divide(Call call) throws IOException, InterruptedException {
    BlockDevice disk = disks.find(call.string("disk"));
    disks.requireIdle(disk);
    Optional<String> uuid = call.optional("uuid");
    return call.tasks()
        .start(
            "diskinit",
            disk.name().replaceFirst("^/dev/", ""),
            call.user(),
            log -> {
              disks.divide(disk, uuid);
              log.line("'" + disk.name() + "' has an empty partition table");
            })
        .toString();
  }

  private Object wipe(Call call) throws IOException, InterruptedException {
    BlockDevice disk = disks.find(call.string("disk"));
    disks.requireIdle(disk);
    return call.tasks()
        .start(
            "wipedisk",
            disk.name().replaceFirst("^/dev/", ""),
            call.user(),
            log -> {
              disks.wipe(disk);
              log.line("'" + disk.name() + "' is empty");
            })
        .toString();
  }

  private Object list(Call call) throws IOException, InterruptedException {
    List<BlockDevice> devices = BlockDevice.all(host);
    Set<String> divided = devices.stream().map(BlockDevice::parent).collect(Collectors.toSet());
    Map<String, List<Integer>> osds = osds(devices);
    List<Map<String, Object>> rows = new ArrayList<>();
    for (BlockDevice device : devices) {
      boolean wanted =
          device.type().equals("disk")
              || (device.isPartition() && call.flag("include-partitions", false));
      if (wanted && device.bytes() > 0 && !NOT_LOCAL.contains(device.bus())) {
        Map<String, Object> row =
            row(
                device,
                divided.contains(device.name()),
                osds.getOrDefault(device.name(), List.of()));
        if (isMeant(row, call.optional("type").orElse(""))) {
          if (!device.isPartition() && !call.flag("skipsmart", false)) {
            DiskHealth.Short state = health.briefly(device.name());
            row.put("health", state.verdict());
            state.left().ifPresent(left -> row.put("wearout", left));
          }
          rows.add(row);
        }
      }
    }
    return rows;
  }

  private static boolean isMeant(Map<String, Object> row, String type) {
    Object used = row.get("used");
    return type.isEmpty()
        || used == null
        || (type.equals("journal_disks")
            && (used.equals("LVM")
                || (used.equals("partitions") && Integer.valueOf(1).equals(row.get("gpt")))));
  }

  /** The OSDs on each disk. */
  private Map<String, List<Integer>> osds(List<BlockDevice> devices) throws InterruptedException {
    Map<String, List<Integer>> osds = new LinkedHashMap<>();
    if (devices.stream().anyMatch(one -> one.name().startsWith("/dev/mapper/ceph-"))) {
      try {
        for (String line :
            host.run(
                    List.of(
                        "lvs", "--noheadings", "--separator", "|", "--options", "devices,lv_tags"))
                .lines()
                .toList()) {
          Matcher osd = OSD.matcher(line);
          if (osd.find()) {
            osds.computeIfAbsent(osd.group(1), disk -> new ArrayList<>())
                .add(Integer.valueOf(osd.group(2)));
          }
        }
      } catch (IOException silent) {
        return Map.of();
      }
    }
    return osds;
  }

  private static Map<String, Object> row(BlockDevice device, boolean divided, List<Integer> osds) {
    Map<String, Object> row = new LinkedHashMap<>();
    row.put("devpath", device.name());
    row.put("size", device.bytes());
    row.put("type", device.isPartition() ? "partition" : kind(device));
    row.put("gpt", device.table().equals("gpt") ? 1 : 0);
    row.put("mounted", device.isMounted() ? 1 : 0);
    use(device, divided).ifPresent(use -> row.put("used", use));
    Map<String, String> labels = new LinkedHashMap<>();
    labels.put("model", device.model());
    labels.put("serial", device.serial());
    labels.put("vendor", device.vendor());
    labels.put("wwn", device.wwn());
    labels.values().removeIf(String::isEmpty);
    row.putAll(labels);
    if (device.isPartition()) {
      row.put("parent", device.parent());
    }
    row.put("osdid", osds.isEmpty() ? NO_OSD : osds.getFirst());
    if (!osds.isEmpty()) {
      row.put("osdid-list", osds);
    }
    return row;
  }

  private static String kind(BlockDevice device) {
    if (device.bus().contains("nvme")) {
      return "nvme";
    }
    return device.rotates() ? "hdd" : "ssd";
  }

  private static Optional<String> use(BlockDevice device, boolean divided) {
    return switch (device.content()) {
      case "LVM2_member" -> Optional.of("LVM");
      case "zfs_member" -> Optional.of("ZFS");
      case "" ->
          device.isMounted()
              ? Optional.of("mounted")
              : divided ? Optional.of("partitions") : Optional.empty();
      default -> Optional.of(device.isMounted() ? "mounted" : device.content());
    };
  }
}
