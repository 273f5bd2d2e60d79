package org.quorate.api.storagemodel;

import static org.quorate.api.storagemodel.Context.options;

import java.util.LinkedHashMap;
import java.util.Map;
import org.quorate.api.Verb;

/**
 * Gives the commands of VMs to containers, whose {@code rootfs} and {@code mpN} the model calls
 * {@code scsi0} and {@code scsiN}.
 */
final class ContainerCalls {
  private static final Map<String, String> RENAMED =
      Map.of("targetstorage", "target-storage", "target-disk", "target-volume", "idlist", "delete");

  private ContainerCalls() {}

  /** The model's name for an option of a container. */
  static String modelKey(String key) {
    return key.equals("rootfs") ? "scsi0" : key.replaceFirst("^mp(?=[0-9])", "scsi");
  }

  private static String key(String modelKey) {
    return modelKey.equals("scsi0") ? "rootfs" : modelKey.replaceFirst("^scsi(?=[0-9])", "mp");
  }

  /** A path is unique, because a volume keeps it when it is reassigned to another key. */
  private static Map<String, String> translated(
      Context c, String path, Map<String, String> options) {
    Map<String, String> own = new LinkedHashMap<>();
    options.forEach((name, value) -> {
      String key = name.equals("disk") && path.equals("/move_disk") ? "volume" : key(name);
      own.put(
          RENAMED.getOrDefault(key, key),
          key.matches("mp[0-9]")
              ? value + ",mp=/" + key + "-" + c.command().index() + ",backup=1"
              : key(value));
    });
    own.remove("format");
    own.remove("force");
    return own;
  }

  /** As {@link Context#qm}. */
  static Plan pct(
      Context c, String subcommand, Verb verb, String path, Map<String, String> options) {
    String node = c.guest().node;
    String line = "pct " + subcommand.formatted(c.vmid());
    if (path.equals("/quorate/rescan")) {
      return c.call(
          node,
          line,
          verb,
          "/nodes/" + node + "/quorate/container-rescan",
          options("vmid", c.vmid()));
    }
    String own = path.replace("/move_disk", "/move_volume").replace("/unlink", "/config");
    return c.call(
        node,
        line,
        own.equals("/config") ? Verb.PUT : verb,
        "/nodes/" + node + "/lxc/" + c.vmid() + own,
        translated(c, path, options));
  }

  /** The option value that allocates an image or a directory. */
  static String newVolume(Context c) {
    return c.command().storage()
        + ":"
        + (c.command().chance("directory", 30) ? "0" : ContainerData.GIB);
  }

  /** Plans {@code pct create} with these volumes. */
  static Plan create(Context c, String node, Map<String, String> volumes) {
    Map<String, String> options =
        options("vmid", c.vmid(), "ostemplate", c.cluster().template(), "ostype", "unmanaged");
    options.putAll(translated(c, "", volumes));
    return c.call(node, "pct create " + c.vmid(), Verb.POST, "/nodes/" + node + "/lxc", options);
  }
}
