package org.quorate.api.disks;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.host.HostCommands;

/** {@code /nodes/{node}/disks/zfs}: ZFS pools. */
final class ZfsMethods implements MethodSet {
  private static final String ALL = LocalDiskMethods.DISKS + "/zfs";
  private static final String ONE = ALL + "/{name}";
  private static final String NAME = "[A-Za-z][A-Za-z0-9_.:-]*";
  private static final int SHOWN = 3;

  private final HostCommands host;
  private final LocalDisks disks;
  private final DiskStorages storages;

  ZfsMethods(HostCommands host, DiskStorages storages) {
    this.host = host;
    this.storages = storages;
    disks = new LocalDisks(host);
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.GET,
            ALL,
            "The node's ZFS pools.",
            Parameters.none(),
            Permission.on("/", "Sys.Audit"),
            call -> pools()),
        new Method(
            Verb.GET,
            ONE,
            "How a ZFS pool and its disks are.",
            Parameters.none(),
            Permission.on("/", "Sys.Audit"),
            call -> {
              String name = existing(call);
              return ZfsStatus.parse(name, host.run(List.of("zpool", "status", "-P", name)));
            }),
        new Method(
            Verb.POST,
            ALL,
            "Make a ZFS pool of empty disks.",
            DiskOptions.creating()
                .required("devices", Type.LIST, "/dev/sdb,/dev/sdc")
                .required(
                    "raidlevel",
                    Type.oneOf(ZfsLayout.LEVELS.toArray(String[]::new)),
                    "How many disks may fail: mirror, raidz, …")
                .optional("ashift", Type.integer(9, 16), "Sectors of 2^N bytes; 12 by default")
                .optional(
                    "compression",
                    Type.oneOf("on", "off", "gzip", "lz4", "lzjb", "zle", "zstd"),
                    "on by default")
                .optional(
                    "draid-config",
                    Type.matching("(?:data|spares)=[0-9]{1,3}(?:,(?:data|spares)=[0-9]{1,3})?"),
                    "data=DISKS,spares=DISKS of a draid")
                .build(),
            DiskOptions.MAY_CREATE,
            this::create),
        new Method(
            Verb.DELETE,
            ONE,
            "Destroy a ZFS pool that holds nothing.",
            DiskOptions.removing().build(),
            DiskOptions.MAY_REMOVE,
            this::delete));
  }

  private List<Map<String, Object>> pools() throws IOException, InterruptedException {
    String fields = "name,size,alloc,free,frag,dedup,health";
    List<Map<String, Object>> rows = new ArrayList<>();
    for (String line :
        HostReport.of(host, List.of("zpool", "list", "-H", "-p", "-o", fields)).split("\n")) {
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

  /** ZFS writes a dash for what it does not know. */
  private static long number(String text) {
    String digits = text.replaceFirst("%$", "");
    return digits.matches("[0-9]{1,18}") ? Long.parseLong(digits) : 0;
  }

  private String existing(Call call) throws IOException, InterruptedException {
    String name = call.path("name");
    if (!name.matches(NAME) || pools().stream().noneMatch(pool -> name.equals(pool.get("name")))) {
      throw ApiException.failed("this node has no ZFS pool of that name: see 'zpool list'");
    }
    return name;
  }

  private Object create(Call call) throws IOException, InterruptedException {
    String name = call.string("name");
    List<String> given = call.list("devices");
    String level = call.string("raidlevel");
    List<String> layout =
        ZfsLayout.of(level, call.optional("draid-config").orElse(""), given.stream().toList());
    boolean wanted = DiskStorages.isWanted(call);
    Map<String, String> where = Map.of("pool", name);
    if (pools().stream().anyMatch(pool -> name.equals(pool.get("name")))) {
      throw ApiException.failed("this node has a ZFS pool '" + name + "' already");
    }
    if (wanted) {
      storages.requireFree("zfspool", name, where);
    }
    for (String device : given) {
      if (!device.startsWith("/dev/")) {
        throw ApiException.parameter("devices", "Name disks of the node: /dev/sdb,/dev/sdc");
      }
      String same = disks.requireEmpty(device).name();
      if (!same.equals(device) && given.contains(same)) {
        throw ApiException.parameter("devices", "'" + same + "' is named twice.");
      }
    }
    List<String> argv = new ArrayList<>(List.of("zpool", "create"));
    argv.addAll(List.of("-o", "ashift=" + call.integer("ashift", 12)));
    argv.addAll(List.of("-O", "compression=" + call.optional("compression").orElse("on"), name));
    argv.addAll(layout);
    return call.tasks()
        .start(
            "zfscreate",
            name,
            call.user(),
            log -> {
              host.runToEnd(argv);
              log.line("made ZFS pool '" + name + "' of " + String.join(", ", given));
              if (wanted) {
                storages.add("zfspool", name, where, "images,rootdir");
                log.line("defined storage '" + name + "'");
              }
            })
        .toString();
  }

  private Object delete(Call call) throws IOException, InterruptedException {
    String name = existing(call);
    List<String> held =
        host.run(
                List.of(
                    "zfs", "list", "-H", "-r", "-t", "filesystem,volume", "-o", "name", "--", name))
            .lines()
            .filter(one -> !one.equals(name))
            .toList();
    if (!held.isEmpty()) {
      throw ApiException.failed(
          "ZFS pool '"
              + name
              + "' still holds "
              + String.join(", ", held.subList(0, Math.min(SHOWN, held.size())))
              + (held.size() > SHOWN ? ", …" : "")
              + ": move or remove that first");
    }
    boolean unwanted = DiskStorages.isUnwanted(call);
    List<String> members =
        call.flag("cleanup-disks", false)
            ? ZfsStatus.devices(host.run(List.of("zpool", "status", "-L", "-P", name)))
            : List.of();
    return call.tasks()
        .start(
            "zfsremove",
            name,
            call.user(),
            log -> {
              host.runToEnd(List.of("zpool", "destroy", name));
              log.line("destroyed ZFS pool '" + name + "'");
              if (unwanted) {
                storages.remove("zfspool", Map.of("pool", name), log);
              }
              for (String member : members) {
                BlockDevice part = disks.find(member);
                disks.wipe(part.isPartition() ? disks.find(part.parent()) : part);
                log.line("wiped '" + member + "'");
              }
            })
        .toString();
  }
}
