package org.quorate.storage;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/**
 * The names of snapshots that are separate volumes, as in Proxmox VE: {@code
 * snap_vm-100-disk-0_first}.
 */
public final class SnapshotName {
  private static final String PREFIX = "snap_";

  private SnapshotName() {}

  public static String of(String volume, String snapshot) {
    return PREFIX + volume + "_" + snapshot;
  }

  /**
   * Finds a volume's snapshots among all names on its storage. Both parts of a name may contain the
   * separator, so the longest matching volume name wins.
   */
  public static List<String> all(String volume, Collection<String> names) {
    return names.stream()
        .filter(name -> name.startsWith(of(volume, "")))
        .filter(name ->
            names.stream()
                .filter(other -> name.startsWith(of(other, "")))
                .max(Comparator.comparingInt(String::length))
                .filter(volume::equals)
                .isPresent())
        .toList();
  }
}
