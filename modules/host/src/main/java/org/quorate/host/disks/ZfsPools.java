package org.quorate.host.disks;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.quorate.host.command.HostCommands;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.storage.config.StorageFile;

/** The node's ZFS pools. */
public final class ZfsPools {
  /** The RAID levels that a new pool can have. */
  public static final List<String> RAID_LEVELS = ZfsLayout.LEVELS;

  private static final String NAME = "[A-Za-z][A-Za-z0-9_.:-]*";

  private static final int SHOWN = 3;

  /**
   * The layout and properties of a new pool.
   *
   * @param draid {@code data=N,spares=N}; empty for ZFS's defaults
   */
  public record NewPool(
      String name,
      List<String> devices,
      String raidLevel,
      String draid,
      int ashift,
      String compression) {}

  private final HostCommands host;
  private final LocalDisks disks;
  private final DiskStorages storages;

  ZfsPools(HostCommands host, StorageFile definitions, NodeName node) {
    this.host = host;
    storages = new DiskStorages(definitions, node);
    disks = new LocalDisks(host);
  }

  public List<Map<String, Object>> list() throws IOException, InterruptedException {
    String fields = "name,size,alloc,free,frag,dedup,health";
    List<Map<String, Object>> rows = new ArrayList<>();
    for (String line :
        OptionalProgram.output(host, List.of("zpool", "list", "-H", "-p", "-o", fields))
            .split("\n")) {
      String[] words = line.split("\t", -1);
      if (words.length == fields.split(",").length) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("name", words[0]);
        row.put("size", number(words[1]));
        row.put("alloc", number(words[2]));
        row.put("free", number(words[3]));
        row.put("frag", number(words[4]));
        row.put("dedup", words[5]);
        row.put("health", words[6]);
        rows.add(row);
      }
    }
    return rows;
  }

  /** ZFS prints a dash for unknown values. */
  private static long number(String text) {
    String digits = text.replaceFirst("%$", "");
    return digits.matches("[0-9]{1,18}") ? Long.parseLong(digits) : 0;
  }

  private void requireExisting(String name) throws IOException, InterruptedException {
    if (!name.matches(NAME) || list().stream().noneMatch(pool -> name.equals(pool.get("name")))) {
      throw new Refused("this node has no ZFS pool of that name: see 'zpool list'");
    }
  }

  public DiskOperation create(NewPool wanted, boolean addStorage)
      throws IOException, InterruptedException {
    String name = wanted.name();
    List<String> given = wanted.devices();
    List<String> layout = ZfsLayout.of(wanted.raidLevel(), wanted.draid(), given);
    Map<String, String> where = Map.of("pool", name);
    if (list().stream().anyMatch(pool -> name.equals(pool.get("name")))) {
      throw new Refused("ZFS pool '" + name + "' already exists on this node");
    }
    if (addStorage) {
      storages.requireFree("zfspool", name, where);
    }
    for (String device : given) {
      if (!device.startsWith("/dev/")) {
        throw Refused.parameter("devices", "Specify disks of the node, such as /dev/sdb,/dev/sdc");
      }
      String same = disks.requireEmpty(device).name();
      if (!same.equals(device) && given.contains(same)) {
        throw Refused.parameter("devices", "'" + same + "' is listed twice.");
      }
    }
    List<String> argv = new ArrayList<>(List.of("zpool", "create"));
    argv.addAll(List.of("-o", "ashift=" + wanted.ashift()));
    argv.addAll(List.of("-O", "compression=" + wanted.compression(), name));
    argv.addAll(layout);
    return new DiskOperation(
        "zfscreate",
        name,
        log -> {
          host.runToEnd(argv);
          log.line("created ZFS pool '" + name + "' on " + String.join(", ", given));
          if (addStorage) {
            storages.add("zfspool", name, where, "images,rootdir");
            log.line("added storage '" + name + "'");
          }
        });
  }

  public DiskOperation destroy(String name, DiskCleanup cleanup)
      throws IOException, InterruptedException {
    requireExisting(name);
    List<String> held =
        host.run(
                List.of(
                    "zfs", "list", "-H", "-r", "-t", "filesystem,volume", "-o", "name", "--", name))
            .lines()
            .filter(one -> !one.equals(name))
            .toList();
    if (!held.isEmpty()) {
      throw new Refused(
          "ZFS pool '"
              + name
              + "' still contains "
              + String.join(", ", held.subList(0, Math.min(SHOWN, held.size())))
              + (held.size() > SHOWN ? ", …" : "")
              + ": move or remove those volumes first");
    }
    List<String> members =
        cleanup.disks()
            ? ZfsStatus.devices(host.run(List.of("zpool", "status", "-L", "-P", name)))
            : List.of();
    return new DiskOperation(
        "zfsremove",
        name,
        log -> {
          host.runToEnd(List.of("zpool", "destroy", name));
          log.line("destroyed ZFS pool '" + name + "'");
          if (cleanup.storage()) {
            storages.remove("zfspool", Map.of("pool", name), log);
          }
          for (String member : members) {
            BlockDevice part = disks.find(member);
            disks.wipe(part.isPartition() ? disks.find(part.parent()) : part);
            log.line("wiped '" + member + "'");
          }
        });
  }

  /** The pool's state and its devices, as a tree. */
  public Map<String, Object> status(String name) throws IOException, InterruptedException {
    requireExisting(name);
    return ZfsStatus.parse(name, host.run(List.of("zpool", "status", "-P", name)));
  }
}
