package org.quorate.backup.container;

import java.io.IOException;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.quorate.container.config.ContainerConfig;
import org.quorate.container.config.MountPoint;
import org.quorate.container.config.RootOnly;
import org.quorate.container.snapshot.SnapshotSections;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.config.Flag;
import org.quorate.storage.DiskSize;
import org.quorate.storage.VolumeId;

/**
 * What a restore makes of an archive's configuration, and of the container that it replaces. No
 * volume that an archive or an option names is ever written to: files go only into new volumes.
 *
 * @param saved the archive's configuration
 * @param old the configuration that is replaced; empty if there is none
 * @param options override the archive's, in their normal form
 */
record RestorePlan(
    VmId vmid, ContainerConfig saved, ContainerConfig old, Map<String, String> options) {
  /** For a volume whose size the archive does not state. */
  static final DiskSize DEFAULT_SIZE = DiskSize.parse("4G");

  /** A new container owns no volume, so its ID does not matter. */
  private static final VmId ANY_ID = new VmId(100);

  private static final BigDecimal GIB = BigDecimal.valueOf(1L << 30);

  /** The digits that {@code STORAGE:SIZE} takes; it rounds up to whole MiB. */
  private static final int DECIMALS = 9;

  /**
   * The part of the archive's configuration that is used. With a rootfs option, no mount point is.
   */
  ContainerConfig inherited() {
    ContainerConfig config = SnapshotSections.plain(saved);
    SortedMap<String, String> values = new TreeMap<>(config.values());
    values
        .keySet()
        .removeIf(key ->
            options.containsKey(key)
                || (options.containsKey(MountPoint.ROOTFS) && MountPoint.isKey(key)));
    return config.withValues(values);
  }

  /** Refuses a configuration that cannot be restored to a new container without further options. */
  static void requireRestorable(ContainerConfig saved) throws IOException {
    var planned =
        new RestorePlan(ANY_ID, saved, ContainerConfig.empty(), Map.of())
            .config((_, original) -> original);
  }

  /** Refuses what only root@pam may take from an archive. */
  void requireHarmless() {
    List<Message> found = new ArrayList<>(RootOnly.inConfig(inherited()));
    if (!saved.isUnprivileged()
        && !Flag.parse(options.getOrDefault("unprivileged", "")).orElse(false)) {
      found.add(
          Message.of(
              "ct.root-only.privileged", "a privileged container (--unprivileged 1 converts it)"));
    }
    if (!found.isEmpty()) {
      throw new Refused(
          Message.of(
              "ct.restore.root-only",
              "only root@pam can restore this backup, because it has {settings}",
              found));
    }
  }

  /** Chooses the storage for a mount point of the archive. */
  @FunctionalInterface
  interface Target {
    StorageId of(MountPoint mount, StorageId original) throws IOException;
  }

  /** The configuration with each volume to create as {@code STORAGE:SIZE}. */
  ContainerConfig config(Target target) throws IOException {
    ContainerConfig config = inherited();
    for (MountPoint mount : config.mountPoints()) {
      if (mount.hostPath().isEmpty() && !stays(mount)) {
        StorageId was =
            mount
                .volume()
                .map(VolumeId::storage)
                .orElseGet(() -> mount.newVolume().orElseThrow().storage());
        BigDecimal bytes = BigDecimal.valueOf(mount.size().orElse(DEFAULT_SIZE).bytes());
        String size =
            bytes.divide(GIB, DECIMALS, RoundingMode.FLOOR).stripTrailingZeros().toPlainString();
        config = config.with(mount.withSource(target.of(mount, was) + ":" + size));
      }
    }
    for (Map.Entry<String, String> option : options.entrySet()) {
      if (ContainerConfig.isUnusedKey(option.getKey()) || option.getKey().equals("lock")) {
        throw new InvalidInput(
            Message.of(
                "ct.restore.option",
                "option '{option}' cannot be set by a restore: use 'pct set' afterwards",
                option.getKey()));
      }
      String value = option.getValue();
      if (MountPoint.isKey(option.getKey()) && !value.isEmpty()) {
        value = MountPoint.parse(option.getKey(), value).withBackupDefault(old.values()).toString();
      }
      config = config.withOption(option.getKey(), value);
    }
    if (config.rootfs().flatMap(MountPoint::newVolume).isEmpty()) {
      throw new InvalidInput(
          Message.of(
              "ct.restore.rootfs",
              "cannot restore CT {vmid}: its rootfs must be a new volume. Specify --rootfs STORAGE:SIZE",
              vmid));
    }
    for (MountPoint mount : config.mountPoints()) {
      if (mount.volume().filter(volume -> !owns(volume)).isPresent()) {
        throw new InvalidInput(
            Message.of(
                "ct.restore.attach",
                "{key}: a restore cannot attach '{source}'. Specify STORAGE:SIZE, or attach it afterwards with 'pct set'",
                mount.key(),
                mount.source()));
      }
    }
    requireDistinctPaths(config);
    List<Message> invalid = config.invalidOptions();
    if (!invalid.isEmpty()) {
      throw new InvalidInput(
          Message.of(
              "ct.restore.invalid",
              "the configuration in the backup is invalid: {reason}. Override the option on the command line",
              invalid.getFirst()));
    }
    return config;
  }

  /** Where the replaced container has this mount point, or else its root. */
  Optional<StorageId> presentStorage(MountPoint mount) {
    return storageOfOld(other -> other.path().equals(mount.path()))
        .or(() -> storageOfOld(other -> other.key().equals(mount.key())))
        .or(() -> storageOfOld(MountPoint::isRoot));
  }

  private Optional<StorageId> storageOfOld(Predicate<MountPoint> which) {
    return readable(old).stream()
        .filter(which)
        .flatMap(mount -> mount.volume().stream())
        .map(VolumeId::storage)
        .findFirst();
  }

  /** The upper of two volumes at one path would get the files, and hide the other. */
  private static void requireDistinctPaths(ContainerConfig config) {
    Map<String, String> keys = new HashMap<>();
    for (MountPoint mount : config.mountPoints()) {
      String other = keys.put(mount.path(), mount.key());
      if (other != null) {
        throw new InvalidInput(
            Message.of(
                "ct.restore.same-path",
                "{other} and {key} both have the path '{path}': override one of them, or specify --rootfs and all mount points",
                other,
                mount.key(),
                Quoted.of(mount.path())));
      }
    }
  }

  /**
   * Whether the container still has the volume that the backup left out. A volume that is backed up
   * at another mount point only has its name.
   */
  private boolean stays(MountPoint mount) {
    return !mount.backup()
        && mount.volume().filter(this::owns).isPresent()
        && readable(old).stream()
            .noneMatch(other ->
                other.backup()
                    && !other.key().equals(mount.key())
                    && other.volume().equals(mount.volume()));
  }

  private boolean owns(VolumeId volume) {
    return oldVolumes().contains(volume);
  }

  /** All volumes that the replaced container owns. */
  private List<VolumeId> oldVolumes() {
    return old.volumes().stream()
        .filter(volume -> volume.owner().filter(vmid::equals).isPresent())
        .toList();
  }

  /** A damaged line must not prevent the restore that repairs it; its volume is kept. */
  private static List<MountPoint> readable(ContainerConfig config) {
    List<MountPoint> readable = new ArrayList<>();
    for (String key : config.values().keySet()) {
      try {
        config.mountPoint(key).ifPresent(readable::add);
      } catch (InvalidInput damaged) {
        // It counts as not backed up.
      }
    }
    return readable;
  }

  /** Whether the archive has the files of a mount point. */
  boolean hasFilesOf(MountPoint mount) {
    return mount.isRoot()
        || readable(saved).stream()
            .anyMatch(one -> one.backup() && one.path().equals(mount.path()));
  }

  /**
   * The volumes to free: those whose files the archive replaces. A volume without {@code backup=1}
   * is in no backup, so it always stays.
   */
  Set<VolumeId> replacedBy(ContainerConfig restored) {
    Set<VolumeId> replaced = new TreeSet<>();
    for (MountPoint mount : readable(old)) {
      boolean filled =
          restored
              .mountPoint(mount.key())
              .filter(now -> now.path().equals(mount.path()))
              .flatMap(MountPoint::volume)
              .isPresent();
      if (filled && mount.backup() && hasFilesOf(mount)) {
        mount.volume().filter(this::owns).ifPresent(replaced::add);
      }
    }
    replaced.removeAll(restored.volumes());
    return replaced;
  }
}
