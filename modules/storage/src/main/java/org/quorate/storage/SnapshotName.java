package org.quorate.storage;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/**
 * What snapshots are called that are volumes of their own: {@code snap_vm-100-disk-0_first}, as
 * Proxmox VE calls them.
 */
public final class SnapshotName {
  private static final String PREFIX = "snap_";

  private SnapshotName() {}

  public static String of(String volume, String snapshot) {
    return PREFIX + volume + "_" + snapshot;
  }

  /**
   * A volume's snapshots among all names of its storage. Both parts may hold the mark between them:
   * the longest name of a volume counts.
   */
  public static List<String> all(String volume, Collection<String> names) {
    return names.stream()
        .filter(name -> name.startsWith(of(volume, "")))
        .filter(
            name ->
                names.stream()
                    .filter(other -> name.startsWith(of(other, "")))
                    .max(Comparator.comparingInt(String::length))
                    .filter(volume::equals)
                    .isPresent())
        .toList();
  }
}
