package org.quorate.guest.snapshot;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.config.VmConfig;
import org.quorate.guest.lxc.config.ContainerConfig;
import org.quorate.model.replication.LocalDisks;

/** Snapshots whose disks stayed on a failed node. They are listed as lost and block nothing. */
public final class LostSnapshots {
  private static final String NOTICE = "LOST in a failover: snapshots are not replicated.\n";

  private LostSnapshots() {}

  public static VmConfig mark(VmConfig config, List<String> snapshots) {
    VmConfig marked = config;
    for (String name : config.snapshots()) {
      SortedMap<String, String> values = new TreeMap<>(config.snapshot(name).orElseThrow());
      String description = config.snapshotDescription(name);
      if (snapshots.contains(name)) {
        values.put(ConfigLock.SNAPSHOT_STATE, LocalDisks.LOST);
        description = NOTICE + description;
      }
      if (!snapshots.isEmpty()) { // all are written again, so that they keep their order
        marked = marked.withSnapshot(name, values, description);
      }
    }
    return marked;
  }

  /** The configuration as a migration has to consider it. */
  public static VmConfig without(VmConfig config) {
    VmConfig rest = config;
    for (String name : config.snapshots()) {
      if (LocalDisks.LOST.equals(
          config.snapshot(name).orElseThrow().get(ConfigLock.SNAPSHOT_STATE))) {
        rest = rest.withoutSnapshot(name);
      }
    }
    return rest;
  }

  /** As {@link #mark(VmConfig, List)}. */
  public static ContainerConfig mark(ContainerConfig config, List<String> snapshots) {
    ContainerConfig marked = config;
    for (String name : config.snapshots()) {
      if (snapshots.contains(name)) {
        marked =
            marked
                .withSnapshotOption(name, ConfigLock.SNAPSHOT_STATE, LocalDisks.LOST)
                .withSnapshotDescription(name, NOTICE + config.snapshotDescription(name));
      }
    }
    return marked;
  }

  /** As {@link #without(VmConfig)}. */
  public static ContainerConfig without(ContainerConfig config) {
    ContainerConfig rest = config;
    for (String name : config.snapshots()) {
      if (LocalDisks.LOST.equals(
          config.snapshot(name).orElseThrow().get(ConfigLock.SNAPSHOT_STATE))) {
        rest = rest.withoutSnapshot(name);
      }
    }
    return rest;
  }
}
