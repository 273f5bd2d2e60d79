package org.quorate.guest.lxc.snapshot;

import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.lxc.config.ContainerConfig;
import org.quorate.guest.snapshot.Snapshots;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.config.Flag;
import org.quorate.storage.VolumeId;

/** How snapshots change a container's configuration. */
public final class SnapshotSections {
  /** The name of the snapshot that a backup reads, which no other snapshot can have. */
  public static final String BACKUP = "vzdump";

  static final String PREPARE = "prepare";
  static final String DELETE = "delete";
  static final String PARENT = "parent";

  /** The options that describe an operation, a snapshot or leftovers, but not the container. */
  private static final Pattern OWN = Pattern.compile("snaptime|snapstate|parent|lock|unused[0-9]+");

  private SnapshotSections() {}

  /**
   * The current options, raw lines and notes alone: what a snapshot, a clone or a restore takes.
   */
  public static ContainerConfig plain(ContainerConfig config) {
    SortedMap<String, String> values = new TreeMap<>(config.values());
    values.keySet().removeIf(key -> OWN.matcher(key).matches());
    return ContainerConfig.empty()
        .withDescription(config.description())
        .withValues(values)
        .withRawLines(config.rawLines());
  }

  /** A snapshot as a configuration; refused if there is none of that name. */
  public static ContainerConfig require(VmId vmid, ContainerConfig config, String name) {
    return config
        .atSnapshot(name)
        .orElseThrow(
            () -> new Refused("CT " + vmid + " has no snapshot '" + Quoted.of(name) + "'"));
  }

  /** As {@link #require}, and refused if the snapshot's content is not on all volumes. */
  public static ContainerConfig requireComplete(VmId vmid, ContainerConfig config, String name) {
    ContainerConfig snapshot = require(vmid, config, name);
    String state = state(config, name);
    if (state.isEmpty()) {
      return snapshot;
    }
    throw new Refused(
        "snapshot '%s' %s it with 'pct delsnapshot %s %s'"
            .formatted(
                name,
                state.equals(Snapshots.LOST)
                    ? "was lost in a failover: snapshots are not replicated. Delete"
                    : "is incomplete: delete",
                vmid,
                name));
  }

  /** The {@code snapstate} of an existing snapshot; empty if it is complete. */
  static String state(ContainerConfig config, String name) {
    return config.snapshot(name).orElseThrow().getOrDefault(ConfigLock.SNAPSHOT_STATE, "");
  }

  /** The configuration with an incomplete snapshot of its current state. */
  public static ContainerConfig prepared(ContainerConfig config, String name, String description) {
    SortedMap<String, String> values = new TreeMap<>(plain(config).values());
    config.get(PARENT).ifPresent(parent -> values.put(PARENT, parent));
    values.put("snaptime", Long.toString(Instant.now().getEpochSecond()));
    values.put(ConfigLock.SNAPSHOT_STATE, PREPARE);
    return config.withSnapshot(name, values, config.rawLines(), description);
  }

  /** The configuration after a rollback. It lifts no protection, and drops pending changes. */
  static ContainerConfig rolledBack(VmId vmid, ContainerConfig config, String name) {
    ContainerConfig snapshot = require(vmid, config, name);
    SortedMap<String, String> values = new TreeMap<>(plain(snapshot).values());
    values.put(PARENT, name);
    if (config.isProtected()) {
      values.put("protection", Flag.text(true));
    }
    ContainerConfig changed =
        config
            .withValues(values)
            .withRawLines(snapshot.rawLines())
            .withPendingRawLines(List.of())
            .withPending(ContainerConfig.empty().pending());
    // A volume that another snapshot names is kept as unused, too: it has data written since.
    changed = keeping(vmid, changed, ContainerConfig.volumesIn(config.values()).values());
    return keeping(vmid, changed, ContainerConfig.volumesIn(config.pending().values()).values());
  }

  /** The configuration without a snapshot, whose children are attached to its parent. */
  public static ContainerConfig without(VmId vmid, ContainerConfig config, String name) {
    ContainerConfig snapshot = require(vmid, config, name);
    Optional<String> parent = snapshot.get(PARENT);
    ContainerConfig changed = config.withoutSnapshot(name);
    if (config.get(PARENT).filter(name::equals).isPresent()) {
      changed = changed.withOption(PARENT, parent.orElse(""));
    }
    for (String other : changed.snapshots()) {
      if (name.equals(changed.snapshot(other).orElseThrow().get(PARENT))) {
        changed =
            parent.isEmpty()
                ? changed.withoutSnapshotOption(other, PARENT)
                : changed.withSnapshotOption(other, PARENT, parent.get());
      }
    }
    SortedSet<VolumeId> named = changed.volumes();
    return keeping(
        vmid,
        changed,
        snapshot.volumes().stream()
            .filter(one -> named.stream().noneMatch(one::isSameAs))
            .toList());
  }

  /** Adds the container's own volumes among these as unused, unless they are attached. */
  public static ContainerConfig keeping(
      VmId vmid, ContainerConfig config, Collection<VolumeId> volumes) {
    ContainerConfig changed = config;
    for (VolumeId volume : volumes) {
      if (volume.owner().filter(vmid::equals).isPresent()) {
        changed = changed.withUnused(volume);
      }
    }
    return changed;
  }
}
