package org.quorate.api.disks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.host.HostCommands;
import org.quorate.model.config.FileText;
import org.quorate.model.io.ReadLimit;

/**
 * {@code /nodes/{node}/disks/directory}: disks with a file system at {@code /mnt/pve/NAME}, mounted
 * by a unit of systemd's that says which.
 */
final class DirectoryMethods implements MethodSet {
  private static final String ALL = LocalDiskMethods.DISKS + "/directory";
  private static final String MOUNTS = "/mnt/pve/";
  private static final String CONTENT = "images,rootdir,iso,backup,snippets,vztmpl";

  private final HostCommands host;
  private final LocalDisks disks;
  private final DiskStorages storages;
  private final Path units;

  /**
   * @param root of the host's files
   */
  DirectoryMethods(HostCommands host, DiskStorages storages, Path root) {
    this.host = host;
    this.storages = storages;
    disks = new LocalDisks(host);
    units = root.resolve("etc/systemd/system");
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.GET,
            ALL,
            "The node's disks that are mounted as storages.",
            Parameters.none(),
            Permission.on("/", "Sys.Audit"),
            call -> mounted()),
        new Method(
            Verb.POST,
            ALL,
            "Make a file system on an empty disk and mount it at /mnt/pve/NAME.",
            DiskOptions.creating()
                .required("device", LocalDiskMethods.DEVICE, "/dev/sdb")
                .optional("filesystem", Type.oneOf("ext4", "xfs"), "ext4 by default")
                .build(),
            DiskOptions.MAY_CREATE,
            this::create),
        new Method(
            Verb.DELETE,
            ALL + "/{name}",
            "Unmount such a disk. What is on it stays unless it is wiped.",
            DiskOptions.removing().build(),
            DiskOptions.MAY_REMOVE,
            this::delete));
  }

  /** systemd writes a path's dashes as \x2d, its slashes as dashes. */
  private Path unit(String name) {
    return units.resolve("mnt-pve-" + name.replace("-", "\\x2d") + ".mount");
  }

  private List<Map<String, Object>> mounted() throws IOException {
    List<Map<String, Object>> rows = new ArrayList<>();
    if (Files.isDirectory(units)) {
      try (Stream<Path> all = Files.list(units)) {
        for (Path unit : all.sorted().toList()) {
          if (unit.getFileName().toString().matches("mnt-pve-.+\\.mount")) {
            rows.add(row(unit));
          }
        }
      }
    }
    return rows;
  }

  private static Map<String, Object> row(Path unit) throws IOException {
    Map<String, String> keys = new LinkedHashMap<>();
    FileText.of(ReadLimit.DEFAULT.readBytes(unit))
        .text()
        .lines()
        .map(line -> line.split("=", 2))
        .filter(pair -> pair.length == 2)
        .forEach(pair -> keys.put(pair[0].strip(), pair[1].strip()));
    Map<String, Object> row = new LinkedHashMap<>();
    row.put("unitfile", unit.toString());
    row.put("path", keys.getOrDefault("Where", ""));
    row.put("device", keys.getOrDefault("What", ""));
    row.put("type", keys.getOrDefault("Type", ""));
    row.put("options", keys.getOrDefault("Options", ""));
    return row;
  }

  private Object create(Call call) throws IOException, InterruptedException {
    String name = call.string("name");
    String type = call.optional("filesystem").orElse("ext4");
    Map<String, String> where = Map.of("path", MOUNTS + name);
    boolean wanted = DiskStorages.isWanted(call);
    if (Files.exists(unit(name))) {
      throw ApiException.failed("'" + MOUNTS + name + "' is another disk's place already");
    }
    if (wanted) {
      storages.requireFree("dir", name, where);
    }
    BlockDevice disk = disks.requireEmpty(call.string("device"));
    return call.tasks()
        .start(
            "dircreate",
            name,
            call.user(),
            log -> {
              UUID uuid = UUID.randomUUID();
              log.line("making a file system of type " + type + " on '" + disk.name() + "'");
              host.runToEnd(
                  type.equals("xfs")
                      ? List.of("mkfs.xfs", "-m", "uuid=" + uuid, disk.name())
                      : List.of("mkfs.ext4", "-q", "-U", uuid.toString(), disk.name()));
              Files.createDirectories(units);
              Files.writeString(unit(name), text(name, uuid, type));
              host.run(List.of("systemctl", "daemon-reload"));
              host.run(List.of("udevadm", "settle", "--timeout=30"));
              host.run(
                  List.of("systemctl", "enable", "--now", unit(name).getFileName().toString()));
              log.line("mounted it at '" + MOUNTS + name + "'");
              if (wanted) {
                storages.add("dir", name, where, CONTENT);
                log.line("defined storage '" + name + "'");
              }
            })
        .toString();
  }

  private static String text(String name, UUID uuid, String type) {
    return "[Unit]\nDescription=Storage "
        + name
        + "\n\n[Mount]\nWhat=/dev/disk/by-uuid/"
        + uuid
        + "\nWhere="
        + MOUNTS
        + name
        + "\nType="
        + type
        + "\nOptions=defaults\n\n[Install]\nWantedBy=multi-user.target\n";
  }

  private Object delete(Call call) throws IOException, InterruptedException {
    String name = call.path("name");
    Path unit = unit(name);
    if (!name.matches("[A-Za-z0-9_][A-Za-z0-9_.-]*") || !Files.isRegularFile(unit)) {
      throw ApiException.failed(
          "no disk is mounted at '" + MOUNTS + name + "' by '" + unit.getFileName() + "'");
    }
    boolean unwanted = DiskStorages.isUnwanted(call);
    boolean wipes = call.flag("cleanup-disks", false);
    String device = String.valueOf(row(unit).get("device"));
    return call.tasks()
        .start(
            "dirremove",
            name,
            call.user(),
            log -> {
              // Found while its link is there, and emptied only once nothing has it mounted.
              BlockDevice disk = wipes ? disks.find(device) : null;
              host.run(List.of("systemctl", "stop", unit.getFileName().toString()));
              host.run(List.of("systemctl", "disable", unit.getFileName().toString()));
              Files.delete(unit);
              host.run(List.of("systemctl", "daemon-reload"));
              log.line("unmounted '" + MOUNTS + name + "'");
              if (unwanted) {
                storages.remove("dir", Map.of("path", MOUNTS + name), log);
              }
              if (disk != null) {
                disks.wipe(disk);
                log.line("wiped '" + disk.name() + "'");
              }
            })
        .toString();
  }
}
