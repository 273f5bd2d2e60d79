package org.quorate.host.disks;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.quorate.host.command.HostCommands;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.storage.config.StorageFile;

/** The node's LVM volume groups and their thin pools. */
public final class VolumeGroups {
  private static final String CONTENT = "images,rootdir";

  private static final double PERCENT = 100;

  private final HostCommands host;
  private final LocalDisks disks;
  private final DiskStorages storages;

  VolumeGroups(HostCommands host, StorageFile definitions, NodeName node) {
    this.host = host;
    storages = new DiskStorages(definitions, node);
    disks = new LocalDisks(host);
  }

  private List<String[]> report(String program, String fields)
      throws IOException, InterruptedException {
    List<String> argv = new ArrayList<>(List.of(program, "--noheadings", "--units", "b"));
    argv.addAll(List.of("--nosuffix", "--separator", "|", "--options", fields));
    return OptionalProgram.output(host, argv)
        .lines()
        .map(line -> line.strip().split("\\|", -1))
        .filter(words -> words.length == fields.split(",").length)
        .toList();
  }

  /** The volume groups with their physical volumes, as a tree. */
  public Map<String, Object> list() throws IOException, InterruptedException {
    Map<String, Map<String, Object>> groups = new LinkedHashMap<>();
    for (String[] words : report("vgs", "vg_name,vg_size,vg_free,lv_count")) {
      Map<String, Object> row = node(words[0], words[1], words[2]);
      row.put("lvcount", Long.valueOf(words[3]));
      row.put("children", new ArrayList<>());
      row.put("leaf", 0);
      groups.put(words[0], row);
    }
    for (String[] words : report("pvs", "vg_name,pv_name,pv_size,pv_free")) {
      Map<String, Object> group = groups.get(words[0]);
      if (group != null) {
        Map<String, Object> disk = node(words[1], words[2], words[3]);
        disk.put("leaf", 1);
        List<Object> children =
            new ArrayList<>((List<?>) group.getOrDefault("children", List.of()));
        children.add(disk);
        group.put("children", children);
      }
    }
    return Map.of("leaf", 0, "children", List.copyOf(groups.values()));
  }

  private static Map<String, Object> node(String name, String size, String free) {
    Map<String, Object> row = new LinkedHashMap<>();
    row.put("name", name);
    row.put("size", Long.valueOf(size));
    row.put("free", Long.valueOf(free));
    return row;
  }

  public List<Map<String, Object>> thinPools() throws IOException, InterruptedException {
    List<Map<String, Object>> rows = new ArrayList<>();
    for (String[] words :
        report(
            "lvs",
            "vg_name,lv_name,lv_layout,lv_size,data_percent,lv_metadata_size,metadata_percent")) {
      if (words[2].equals("thin,pool")) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("vg", words[0]);
        row.put("lv", words[1]);
        row.put("lv_size", Long.valueOf(words[3]));
        row.put("used", part(words[3], words[4]));
        row.put("metadata_size", Long.valueOf(words[5]));
        row.put("metadata_used", part(words[5], words[6]));
        rows.add(row);
      }
    }
    return rows;
  }

  private static long part(String bytes, String percent) {
    return percent.isEmpty()
        ? 0
        : Math.round(Long.parseLong(bytes) * Double.parseDouble(percent) / PERCENT);
  }

  /** Creates a volume group on an empty disk, and if {@code thin} a thin pool of the same name. */
  public DiskOperation create(String name, String device, boolean thin, boolean addStorage)
      throws IOException, InterruptedException {
    String type = thin ? "lvmthin" : "lvm";
    Map<String, String> where =
        thin ? Map.of("vgname", name, "thinpool", name) : Map.of("vgname", name);
    if (report("vgs", "vg_name").stream().anyMatch(words -> words[0].equals(name))) {
      throw new Refused("volume group '" + name + "' already exists on this node");
    }
    if (addStorage) {
      storages.requireFree(type, name, where);
    }
    BlockDevice disk = disks.requireEmpty(device);
    return new DiskOperation(
        type + "create",
        name,
        log -> {
          host.run(List.of("pvcreate", "--yes", disk.name()));
          host.run(List.of("vgcreate", name, disk.name()));
          log.line("created volume group '" + name + "' on '" + disk.name() + "'");
          if (thin) {
            // The remaining space lets the pool's metadata grow and be repaired.
            host.runToEnd(
                List.of(
                    "lvcreate",
                    "--yes",
                    "--type",
                    "thin-pool",
                    "--extents",
                    "98%FREE",
                    "--name",
                    name,
                    name));
            log.line("created thin pool '" + name + "'");
          }
          if (addStorage) {
            storages.add(type, name, where, CONTENT);
            log.line("added storage '" + name + "'");
          }
        });
  }

  /** Refuses to remove a group or pool that still has volumes, and names them. */
  private static void requireNone(String what, List<String[]> volumes) {
    if (!volumes.isEmpty()) {
      throw new Refused(
          what
              + " still contains "
              + volumes.stream()
                  .limit(3)
                  .map(words -> words[1])
                  .collect(Collectors.joining(", ", "", volumes.size() > 3 ? ", …" : ""))
              + ": move or remove those volumes first");
    }
  }

  public DiskOperation remove(String name, DiskCleanup cleanup)
      throws IOException, InterruptedException {
    requireNone(
        "volume group '" + name + "'",
        report("lvs", "vg_name,lv_name").stream().filter(words -> words[0].equals(name)).toList());
    List<String> members = members(name);
    if (members.isEmpty()) {
      throw new Refused("this node has no volume group '" + name + "'");
    }
    return new DiskOperation(
        "lvmremove",
        name,
        log -> {
          removeGroup(name, members, cleanup.disks());
          log.line("removed volume group '" + name + "'");
          if (cleanup.storage()) {
            storages.remove("lvm", Map.of("vgname", name), log);
          }
        });
  }

  private List<String> members(String group) throws IOException, InterruptedException {
    return report("pvs", "vg_name,pv_name").stream()
        .filter(words -> words[0].equals(group))
        .map(words -> words[1])
        .toList();
  }

  private void removeGroup(String name, List<String> members, boolean wipes)
      throws IOException, InterruptedException {
    // Without '--force' or a confirmation it stops at a volume that was created in the meantime.
    host.run(List.of("vgremove", name));
    for (String member : members) {
      host.run(List.of("pvremove", member));
      if (wipes) {
        disks.wipe(disks.find(member));
      }
    }
  }

  public DiskOperation removeThinPool(String group, String name, DiskCleanup cleanup)
      throws IOException, InterruptedException {

    List<String[]> all =
        report("lvs", "vg_name,lv_name,lv_layout,pool_lv").stream()
            .filter(words -> words[0].equals(group))
            .toList();
    if (all.stream().noneMatch(one -> one[1].equals(name) && one[2].equals("thin,pool"))) {
      throw new Refused("volume group '" + group + "' has no thin pool '" + name + "'");
    }
    requireNone(
        "thin pool '" + name + "'", all.stream().filter(one -> one[3].equals(name)).toList());
    List<String> members = members(group);
    if (cleanup.disks() && all.size() > 1) {
      throw Refused.parameter(
          "cleanup-disks",
          "Cannot wipe the disks of volume group '"
              + group
              + "': they also contain other volumes.");
    }
    return new DiskOperation(
        "lvmthinremove",
        group + "-" + name,
        log -> {
          // Fails for one that is in use again.
          host.runToEnd(List.of("lvchange", "--activate", "n", group + "/" + name));
          host.runToEnd(List.of("lvremove", "--yes", group + "/" + name));
          log.line("removed thin pool '" + group + "/" + name + "'");
          if (cleanup.disks()) {
            removeGroup(group, members, true);
            log.line("removed volume group '" + group + "'");
          }
          if (cleanup.storage()) {
            storages.remove("lvmthin", Map.of("vgname", group, "thinpool", name), log);
          }
        });
  }
}
