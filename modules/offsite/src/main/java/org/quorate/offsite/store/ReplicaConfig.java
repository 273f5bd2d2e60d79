package org.quorate.offsite.store;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.quorate.container.config.ContainerConfig;
import org.quorate.container.config.MountPoint;
import org.quorate.container.config.RootOnly;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.config.ConfigFile;
import org.quorate.guest.config.PendingChanges;
import org.quorate.model.GuestType;
import org.quorate.model.VmId;
import org.quorate.model.config.DriveKeys;
import org.quorate.model.config.FileText;
import org.quorate.model.config.Flag;
import org.quorate.model.config.OptionLine;
import org.quorate.model.config.PropertyString;
import org.quorate.offsite.visit.MappedParts;
import org.quorate.storage.DiskSize;
import org.quorate.storage.VolumeId;
import org.quorate.tree.remote.GuestDefinition;
import org.quorate.tree.remote.NameMapping;
import org.quorate.vm.config.BootOrder;
import org.quorate.vm.config.Drive;
import org.quorate.vm.volume.ConfiguredDisks;

/** The configuration of a replicated VM or container, and the changes that a replica needs. */
record ReplicaConfig(GuestType type, ConfigFile file) {
  static final String LOCK = "lock";

  private static final Pattern NETWORK = Pattern.compile("net[0-9]{1,2}");
  private static final Pattern BRIDGE = Pattern.compile("(?<=^|,)bridge=([^,]*)");

  /** They start the guest, or give it something of the host. */
  private static final Pattern NOT_IN_COPIES =
      Pattern.compile(
          "onboot|startup|protection|hookscript|args|ivshmem|affinity"
              + "|(?:hostpci|usb|parallel|virtiofs|dev|unused)[0-9]+");

  static ReplicaConfig parse(GuestType type, String text) {
    return new ReplicaConfig(
        type, ConfigFile.parse(type, FileText.of(text.getBytes(StandardCharsets.UTF_8))));
  }

  static ReplicaConfig of(GuestDefinition guest) {
    return parse(guest.type(), guest.config());
  }

  String text() {
    return file.text();
  }

  String name() {
    return file.get(type == GuestType.VM ? "name" : "hostname").orElse("");
  }

  /** Empty text for none. */
  String lock() {
    return file.get(LOCK).orElse("");
  }

  /** Whether it has the lock of a guest that another cluster has got. */
  boolean isLeftBehind() {
    return lock().equals(ConfigLock.REPLICA) || lock().equals(ConfigLock.SWITCHOVER);
  }

  ReplicaConfig with(String key, String value) {
    return new ReplicaConfig(type, file.with(key, value));
  }

  ReplicaConfig without(String key) {
    return new ReplicaConfig(type, file.without(key));
  }

  /** Without snapshots, pending changes, and the state of an operation. */
  ReplicaConfig current() {
    return new ReplicaConfig(type, file.mainPart())
        .without(LOCK)
        .without("parent")
        .without("vmstate");
  }

  /** The volumes with the guest's data, by option: neither CDs nor the cloud-init drive. */
  SortedMap<String, VolumeId> disks() {
    SortedMap<String, VolumeId> disks = new TreeMap<>();
    if (type == GuestType.CONTAINER) {
      disks.putAll(ContainerConfig.volumesIn(file.values()));
    }
    drives().stream()
        .filter(drive -> !drive.cdrom() && !drive.isSeed())
        .forEach(drive -> drive.volume().ifPresent(volume -> disks.put(drive.key(), volume)));
    file.values()
        .forEach((key, value) -> {
          if (DriveKeys.UNUSED.matcher(key).matches()) {
            MountPoint.volumeIn(value).ifPresent(volume -> disks.put(key, volume));
          }
        });
    return disks;
  }

  /** Those of the {@link #disks} that syncs send. No other cluster has the content of the rest. */
  SortedMap<String, VolumeId> replicatedDisks() {
    SortedMap<String, VolumeId> disks = disks();
    disks.keySet().removeIf(key -> DriveKeys.UNUSED.matcher(key).matches());
    disks.keySet().removeAll(excluded().keySet());
    return disks;
  }

  /** Those of the {@link #replicatedDisks} that bear the guest's ID. */
  SortedMap<String, VolumeId> ownDisks(VmId vmid) {
    SortedMap<String, VolumeId> disks = replicatedDisks();
    disks.values().removeIf(one -> one.isBase() || !one.owner().equals(Optional.of(vmid)));
    return disks;
  }

  /** The drives and mount points with {@code replicate=0}, by option. */
  SortedMap<String, String> excluded() {
    SortedMap<String, String> excluded = new TreeMap<>(file.values());
    excluded
        .keySet()
        .removeIf(key -> !DriveKeys.DRIVE.matcher(key).matches() && !MountPoint.isKey(key));
    excluded
        .values()
        .removeIf(value -> PropertyString.parse(value, "file").flag("replicate", true));
    return excluded;
  }

  /** A VM's drives; none for a container. */
  List<Drive> drives() {
    return type == GuestType.VM ? Drive.in(file.values()) : List.of();
  }

  ReplicaConfig withDisk(String key, VolumeId volume, long bytes) {
    String value = file.get(key).orElseThrow();
    DiskSize size = new DiskSize(bytes);
    if (DriveKeys.UNUSED.matcher(key).matches()) {
      return with(key, volume.toString());
    }
    return with(
        key,
        type == GuestType.VM
            ? Drive.of(key, value).orElseThrow().allocated(volume, size).toString()
            : MountPoint.parse(key, value).allocated(volume, size).toString());
  }

  ReplicaConfig withUnused(VolumeId volume) {
    int index = 0;
    while (file.get("unused" + index).isPresent()) {
      index++;
    }
    return with("unused" + index, volume.toString());
  }

  /** By option. */
  SortedMap<String, String> bridges() {
    SortedMap<String, String> bridges = new TreeMap<>();
    file.values()
        .forEach((key, value) -> {
          Matcher bridge = BRIDGE.matcher(value);
          if (NETWORK.matcher(key).matches() && bridge.find()) {
            bridges.put(key, bridge.group(1));
          }
        });
    return bridges;
  }

  private ReplicaConfig withBridge(String key, String bridge) {
    Matcher value = BRIDGE.matcher(file.get(key).orElseThrow());
    return with(key, value.replaceFirst(Matcher.quoteReplacement("bridge=" + bridge)));
  }

  ReplicaConfig withBridges(NameMapping mapping) {
    ReplicaConfig mapped = this;
    for (Map.Entry<String, String> device : bridges().entrySet()) {
      mapped = mapped.withBridge(device.getKey(), mapping.of(device.getValue()));
    }
    return mapped;
  }

  /**
   * With the bridges, CDs and boot order of an earlier configuration, for these options of {@link
   * MappedParts}. Disks get their volumes at the activation.
   */
  ReplicaConfig withPlacementOf(ReplicaConfig old, Set<String> options) {
    ReplicaConfig placed = this;
    for (String key : options) {
      if (old.bridges().containsKey(key)) {
        placed = placed.withBridge(key, Objects.requireNonNull(old.bridges().get(key)));
      } else if (!old.disks().containsKey(key)) {
        Optional<String> value = old.file.get(key);
        placed = value.isPresent() ? placed.with(key, value.get()) : placed.without(key);
      }
    }
    return placed;
  }

  SortedMap<String, String> placement() {
    return MappedParts.of(type, file.values());
  }

  /** Without the drives in its boot order that it does not have. */
  ReplicaConfig withBootableOrder() {
    if (type != GuestType.VM) {
      return this;
    }
    Map<String, String> options = new TreeMap<>(file.values());
    Set<String> absent =
        new TreeSet<>(BootOrder.parse(file.get("boot"), file.get("bootdisk")).devices());
    absent.removeAll(options.keySet());
    BootOrder.remove(options, absent);
    ReplicaConfig result = this;
    for (String key : MappedParts.BOOT) {
      String value = options.get(key);
      result = value == null ? result.without(key) : result.with(key, value);
    }
    return result;
  }

  /** With the snapshots of an earlier configuration whose disks it has. */
  ReplicaConfig withSnapshotsOf(ReplicaConfig old) {
    ReplicaConfig joined = parse(type, text() + "\n" + sections(old));
    return old.file.get("parent").map(parent -> joined.with("parent", parent)).orElse(joined);
  }

  private static String sections(ReplicaConfig config) {
    return config
        .file
        .withPending(new PendingChanges(new TreeMap<>(), new TreeSet<>()))
        .text()
        .lines()
        .dropWhile(line -> !OptionLine.isHeader(line))
        .collect(Collectors.joining("\n", "", "\n"));
  }

  /** Tells a VM that it was taken back in time. */
  ReplicaConfig withNewGeneration() {
    return file.get("vmgenid").filter(id -> !Flag.isOff(id)).isPresent()
        ? with("vmgenid", UUID.randomUUID().toString())
        : this;
  }

  /** For a test copy, which must not start by itself or reach the host. */
  ReplicaConfig isolated(String tag) {
    ReplicaConfig copy =
        new ReplicaConfig(
            type,
            file.withRawLines(
                "", file.rawLines("").stream().filter(RootOnly::isHarmless).toList()));
    for (Map.Entry<String, String> option : file.values().entrySet()) {
      String key = option.getKey();
      if (NOT_IN_COPIES.matcher(key).matches() || isHostPath(key, option.getValue())) {
        copy = copy.without(key);
      } else if (key.matches("serial[0-9]")) {
        copy = copy.with(key, "socket");
      }
    }
    return copy.withBootableOrder().with("tags", tag).withNewGeneration();
  }

  private boolean isHostPath(String key, String value) {
    return type == GuestType.VM
        ? ConfiguredDisks.drive(key, value).flatMap(Drive::device).isPresent()
        : MountPoint.of(key, value).flatMap(MountPoint::hostPath).isPresent();
  }
}
