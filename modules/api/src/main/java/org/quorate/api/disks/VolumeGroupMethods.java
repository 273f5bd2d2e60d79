package org.quorate.api.disks;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.host.HostCommands;

/** {@code /nodes/{node}/disks/lvm} and {@code …/lvmthin}: volume groups and their thin pools. */
final class VolumeGroupMethods implements MethodSet {
  private static final String GROUPS = LocalDiskMethods.DISKS + "/lvm";
  private static final String POOLS = LocalDiskMethods.DISKS + "/lvmthin";
  private static final Type GROUP = Type.matching("[A-Za-z0-9+_.][A-Za-z0-9+_.-]{0,126}");
  private static final String CONTENT = "images,rootdir";
  private static final double PERCENT = 100;

  private final HostCommands host;
  private final LocalDisks disks;
  private final DiskStorages storages;

  VolumeGroupMethods(HostCommands host, DiskStorages storages) {
    this.host = host;
    this.storages = storages;
    disks = new LocalDisks(host);
  }

  @Override
  public List<Method> methods() {
    Permission look = Permission.on("/", "Sys.Audit");
    Parameters device =
        DiskOptions.creating().required("device", LocalDiskMethods.DEVICE, "/dev/sdb").build();
    return List.of(
        new Method(
            Verb.GET,
            GROUPS,
            "The node's volume groups and the disks that they are made of.",
            Parameters.none(),
            look,
            call -> groups()),
        new Method(
            Verb.POST,
            GROUPS,
            "Make a volume group of an empty disk.",
            device,
            DiskOptions.MAY_CREATE,
            call -> create(call, false)),
        new Method(
            Verb.DELETE,
            GROUPS + "/{name}",
            "Remove a volume group that holds nothing.",
            DiskOptions.removing().build(),
            DiskOptions.MAY_REMOVE,
            this::deleteGroup),
        new Method(
            Verb.GET,
            POOLS,
            "The node's thin pools and how full they are.",
            Parameters.none(),
            look,
            call -> pools()),
        new Method(
            Verb.POST,
            POOLS,
            "Make a volume group of an empty disk, and a thin pool of nearly all of it.",
            device,
            DiskOptions.MAY_CREATE,
            call -> create(call, true)),
        new Method(
            Verb.DELETE,
            POOLS + "/{name}",
            "Remove a thin pool that holds nothing; wiping its disks ends its volume group too.",
            DiskOptions.removing()
                .required("volume-group", GROUP, "The group that it is in")
                .build(),
            DiskOptions.MAY_REMOVE,
            this::deletePool));
  }

  private List<String[]> report(String program, String fields)
      throws IOException, InterruptedException {
    List<String> argv = new ArrayList<>(List.of(program, "--noheadings", "--units", "b"));
    argv.addAll(List.of("--nosuffix", "--separator", "|", "--options", fields));
    return HostReport.of(host, argv)
        .lines()
        .map(line -> line.strip().split("\\|", -1))
        .filter(words -> words.length == fields.split(",").length)
        .toList();
  }

  private Object groups() throws IOException, InterruptedException {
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

  private Object pools() throws IOException, InterruptedException {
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

  private Object create(Call call, boolean thin) throws IOException, InterruptedException {
    String name = call.string("name");
    String type = thin ? "lvmthin" : "lvm";
    Map<String, String> where =
        thin ? Map.of("vgname", name, "thinpool", name) : Map.of("vgname", name);
    boolean wanted = DiskStorages.isWanted(call);
    if (report("vgs", "vg_name").stream().anyMatch(words -> words[0].equals(name))) {
      throw ApiException.failed("this node has a volume group '" + name + "' already");
    }
    if (wanted) {
      storages.requireFree(type, name, where);
    }
    BlockDevice disk = disks.requireEmpty(call.string("device"));
    return call.tasks()
        .start(
            type + "create",
            name,
            call.user(),
            log -> {
              host.run(List.of("pvcreate", "--yes", disk.name()));
              host.run(List.of("vgcreate", name, disk.name()));
              log.line("made volume group '" + name + "' of '" + disk.name() + "'");
              if (thin) {
                // What is left lets the pool's metadata grow, and be repaired.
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
                log.line("made thin pool '" + name + "'");
              }
              if (wanted) {
                storages.add(type, name, where, CONTENT);
                log.line("defined storage '" + name + "'");
              }
            })
        .toString();
  }

  /** Refuses to remove what still has volumes, by their names. */
  private static void requireNone(String what, List<String[]> volumes) {
    if (!volumes.isEmpty()) {
      throw ApiException.failed(
          what
              + " still holds "
              + volumes.stream()
                  .limit(3)
                  .map(words -> words[1])
                  .collect(Collectors.joining(", ", "", volumes.size() > 3 ? ", …" : ""))
              + ": move or remove that first");
    }
  }

  private Object deleteGroup(Call call) throws IOException, InterruptedException {
    String name = call.path("name");
    requireNone(
        "volume group '" + name + "'",
        report("lvs", "vg_name,lv_name").stream().filter(words -> words[0].equals(name)).toList());
    List<String> members = members(name);
    if (members.isEmpty()) {
      throw ApiException.failed("this node has no volume group '" + name + "'");
    }
    boolean unwanted = DiskStorages.isUnwanted(call);
    boolean wipes = call.flag("cleanup-disks", false);
    return call.tasks()
        .start(
            "lvmremove",
            name,
            call.user(),
            log -> {
              removeGroup(name, members, wipes);
              log.line("removed volume group '" + name + "'");
              if (unwanted) {
                storages.remove("lvm", Map.of("vgname", name), log);
              }
            })
        .toString();
  }

  private List<String> members(String group) throws IOException, InterruptedException {
    return report("pvs", "vg_name,pv_name").stream()
        .filter(words -> words[0].equals(group))
        .map(words -> words[1])
        .toList();
  }

  private void removeGroup(String name, List<String> members, boolean wipes)
      throws IOException, InterruptedException {
    // Without '--force' and an answer it stops at a volume that was made in the meantime.
    host.run(List.of("vgremove", name));
    for (String member : members) {
      host.run(List.of("pvremove", member));
      if (wipes) {
        disks.wipe(disks.find(member));
      }
    }
  }

  private Object deletePool(Call call) throws IOException, InterruptedException {
    String name = call.path("name");
    String group = call.string("volume-group");
    List<String[]> all =
        report("lvs", "vg_name,lv_name,lv_layout,pool_lv").stream()
            .filter(words -> words[0].equals(group))
            .toList();
    if (all.stream().noneMatch(one -> one[1].equals(name) && one[2].equals("thin,pool"))) {
      throw ApiException.failed("volume group '" + group + "' has no thin pool '" + name + "'");
    }
    requireNone(
        "thin pool '" + name + "'", all.stream().filter(one -> one[3].equals(name)).toList());
    List<String> members = members(group);
    boolean unwanted = DiskStorages.isUnwanted(call);
    boolean wipes = call.flag("cleanup-disks", false);
    if (wipes && all.size() > 1) {
      throw ApiException.parameter(
          "cleanup-disks", "The disks of '" + group + "' hold other volumes as well.");
    }
    return call.tasks()
        .start(
            "lvmthinremove",
            group + "-" + name,
            call.user(),
            log -> {
              // Fails for one that is in use again.
              host.runToEnd(List.of("lvchange", "--activate", "n", group + "/" + name));
              host.runToEnd(List.of("lvremove", "--yes", group + "/" + name));
              log.line("removed thin pool '" + group + "/" + name + "'");
              if (wipes) {
                removeGroup(group, members, true);
                log.line("removed volume group '" + group + "'");
              }
              if (unwanted) {
                storages.remove("lvmthin", Map.of("vgname", group, "thinpool", name), log);
              }
            })
        .toString();
  }
}
