package org.quorate.vm.volume;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.config.DriveKeys;
import org.quorate.model.config.PropertyString;
import org.quorate.storage.VolumeId;
import org.quorate.vm.config.Drive;
import org.quorate.vm.config.VmConfig;

/** Finds the volumes that a VM's configuration references. */
public final class ConfiguredDisks {
  private static final int MAX_UNUSED = 256;

  private ConfiguredDisks() {}

  /** The guest's own disk under the key; empty for other options, CDs and others' disks. */
  public static Optional<VolumeId> disk(VmId vmid, SortedMap<String, String> values, String key) {
    String value = values.get(key);
    if (value == null || drive(key, value).filter(Drive::cdrom).isPresent()) {
      return Optional.empty();
    }
    SortedMap<String, String> alone = new TreeMap<>();
    alone.put(key, value);
    return volumes(alone).stream()
        .filter(id -> id.owner().filter(vmid::equals).isPresent())
        .findFirst();
  }

  /** Every volume of the guest that its configuration names, snapshots and pending included. */
  public static Set<VolumeId> owned(VmId vmid, VmConfig config) {
    Set<VolumeId> owned = named(config);
    owned.removeIf(volume -> volume.owner().filter(vmid::equals).isEmpty());
    return owned;
  }

  /** Every volume that the configuration names, snapshots and pending included. */
  public static Set<VolumeId> named(VmConfig config) {
    Set<VolumeId> named = new HashSet<>(references(config));
    for (String snapshot : config.snapshots()) {
      config.snapshot(snapshot).ifPresent(values -> named.addAll(volumes(values)));
    }
    return named;
  }

  /** Every volume that the current and the pending options reference. */
  public static Set<VolumeId> references(VmConfig config) {
    Set<VolumeId> all = new HashSet<>(volumes(config.values()));
    all.addAll(volumes(config.pending().values()));
    return all;
  }

  private static Set<VolumeId> volumes(SortedMap<String, String> values) {
    Set<VolumeId> volumes = new HashSet<>();
    values.forEach((key, value) -> {
      if (key.matches("unused[0-9]+|vmstate|" + DriveKeys.FIRMWARE)) {
        volumeOf(value).ifPresent(volumes::add);
      } else {
        drive(key, value).flatMap(Drive::volume).ifPresent(volumes::add);
      }
    });
    return volumes;
  }

  /** A drive as far as it can be read: a broken line must not stop work on the others. */
  public static Optional<Drive> drive(String key, String value) {
    try {
      return Drive.of(key, value);
    } catch (InvalidInput broken) {
      return Optional.empty();
    }
  }

  public static Optional<VolumeId> volumeOf(String value) {
    try {
      return PropertyString.parse(value, "file").get("file").map(VolumeId::parse);
    } catch (InvalidInput broken) {
      return Optional.empty();
    }
  }

  /** The configuration with a volume that nothing uses any more. */
  public static VmConfig withUnused(VmConfig config, VolumeId volume) {
    List<String> keys = new ArrayList<>();
    for (int n = 0; n < MAX_UNUSED; n++) {
      keys.add("unused" + n);
    }
    String free =
        keys.stream()
            .filter(key -> config.get(key).isEmpty())
            .findFirst()
            .orElseThrow(() ->
                new InvalidInput(
                    Message.of(
                        "drive.unused-limit",
                        "the limit of {max} unused disks is reached: delete some",
                        MAX_UNUSED)));
    return config.with(free, volume.toString());
  }

  public static VolumeId volume(VmConfig config, String key) {
    return config
        .get(key)
        .flatMap(value -> Drive.of(key, value))
        .flatMap(Drive::volume)
        .orElseThrow(
            () -> new Refused(Message.of("drive.not-in-vm", "the VM has no disk '{key}'", key)));
  }
}
