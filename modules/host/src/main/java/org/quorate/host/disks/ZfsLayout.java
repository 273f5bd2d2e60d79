package org.quorate.host.disks;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import org.quorate.model.Message;
import org.quorate.model.Refused;

/** The vdev layout of a ZFS pool, as arguments of zpool-create(8). */
public final class ZfsLayout {
  /**
   * The minimum number of disks per level; all but the first tolerate at least one disk failure.
   */
  private static final Map<String, Integer> FEWEST =
      Map.of(
          "single", 1, "mirror", 2, "raid10", 4, "raidz", 3, "raidz2", 4, "raidz3", 5, "draid", 3,
          "draid2", 4, "draid3", 5);

  static final List<String> LEVELS = FEWEST.keySet().stream().sorted().toList();

  private ZfsLayout() {}

  /**
   * The arguments after the pool's name.
   *
   * @param draid {@code data=N,spares=N}; empty for ZFS's defaults
   */
  public static List<String> of(String level, String draid, List<String> devices) {
    int fewest = FEWEST.getOrDefault(level, 1);
    if (devices.size() < fewest) {
      throw Refused.parameter(
          "devices",
          Message.of(
              "host.zfs.too-few-disks",
              "'{level}' requires at least {count} disks.",
              level,
              fewest));
    }
    if (new HashSet<>(devices).size() < devices.size()) {
      throw Refused.parameter(
          "devices", Message.of("host.zfs.repeated-disk", "A disk is listed twice."));
    }
    if (!draid.isEmpty() && !level.startsWith("draid")) {
      throw Refused.parameter(
          "draid-config",
          Message.of("host.zfs.needs-draid", "This option requires a draid 'raidlevel'."));
    }
    List<String> words = new ArrayList<>();
    switch (level) {
      case "single" -> words.addAll(devices);
      case "raid10" -> {
        if (devices.size() % 2 == 1) {
          throw Refused.parameter(
              "devices",
              Message.of("host.zfs.odd-disks", "'raid10' requires an even number of disks."));
        }
        for (int i = 0; i < devices.size(); i += 2) {
          words.add("mirror");
          words.addAll(devices.subList(i, i + 2));
        }
      }
      default -> {
        words.add(level + options(draid));
        words.addAll(devices);
      }
    }
    return words;
  }

  private static String options(String draid) {
    StringBuilder options = new StringBuilder();
    for (String one : draid.isEmpty() ? new String[0] : draid.split(",")) {
      String[] pair = one.split("=", 2);
      options.append(':').append(pair[1]).append(pair[0].equals("data") ? 'd' : 's');
    }
    return options.toString();
  }
}
