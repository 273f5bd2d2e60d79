package org.quorate.api.storagemodel;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * A guest's configuration file, parsed without the product's code.
 *
 * @param values the current options
 * @param named the volumes of all sections, snapshots included
 */
record GuestFile(
    int vmid,
    String node,
    boolean container,
    Map<String, String> values,
    Set<String> snapshots,
    Set<Volume> named) {
  private static final Pattern VOLUME_KEY = Pattern.compile("(scsi|ide|unused)[0-9]+|vmstate");

  static GuestFile parse(int vmid, String node, boolean container, List<String> lines) {
    GuestFile file =
        new GuestFile(vmid, node, container, new TreeMap<>(), new TreeSet<>(), new HashSet<>());
    boolean current = true;
    for (String line : lines) {
      String[] option = line.split(": ", 2);
      if (line.startsWith("[")) {
        current = false;
        file.snapshots.add(line.substring(1, line.length() - 1));
      } else if (option.length == 2) {
        option[0] = container ? ContainerCalls.modelKey(option[0]) : option[0];
        if (current) {
          file.values.put(option[0], option[1]);
        }
        if (VOLUME_KEY.matcher(option[0]).matches()) {
          file.named.add(volume(option[1]));
        }
      }
    }
    return file;
  }

  private static Volume volume(String drive) {
    return Volume.parse(drive.split(",", 2)[0]);
  }

  private Map<String, Volume> volumes(String prefix) {
    Map<String, Volume> volumes = new TreeMap<>();
    values.forEach((key, value) -> {
      if (key.startsWith(prefix) && VOLUME_KEY.matcher(key).matches()) {
        volumes.put(key, volume(value));
      }
    });
    return volumes;
  }

  /** The attached disks by their option; the cloud-init drive is none. */
  Map<String, Volume> disks() {
    return volumes("scsi");
  }

  Map<String, Volume> unused() {
    return volumes("unused");
  }

  /** Disks, unused disks and the cloud-init drive. */
  Map<String, Volume> volumes() {
    return volumes("");
  }

  boolean excludesFromReplication(String disk) {
    return values.get(disk).contains("replicate=0");
  }

  boolean uses(Storage storage) {
    return named.stream().anyMatch(volume -> volume.storage() == storage);
  }

  /** The templates' volumes that its own are based on. */
  List<Volume> bases() {
    return volumes().keySet().stream()
        .flatMap(key -> Volume.baseOf(values.get(key).split(",", 2)[0]).stream())
        .toList();
  }

  boolean isLinkedClone() {
    return values.values().stream().anyMatch(value -> value.matches(".*base-[^,/]+/.*"));
  }

  boolean isSet(String flag) {
    return values.getOrDefault(flag, "").matches("1|yes|on|true");
  }

  /** Whether the next start would load saved memory. */
  boolean isHibernated() {
    return "suspended".equals(values.get("lock")) && values.containsKey("vmstate");
  }

  /** Whether a live restore is unfinished. */
  boolean isRestoring() {
    return values.containsKey("restoring");
  }

  boolean isTemplate() {
    return isSet("template");
  }
}
