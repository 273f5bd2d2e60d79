package org.quorate.guest.belongings;

import static java.util.Map.entry;

import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.quorate.model.GuestType;
import org.quorate.model.InvalidInput;
import org.quorate.model.config.DiskOption;
import org.quorate.model.config.DriveKeys;
import org.quorate.model.config.PropertyString;

/** The parts of a guest that each option of its configuration stands for. */
public final class OptionParts {

  /** By the options' names without their numbers. Drives and devices depend on their values. */
  private static final Map<Belonging, String> NAMES =
      Map.ofEntries(
          entry(
              Belonging.SETTINGS,
              """
              acpi agent allow-ksm amd-sev arch audio autostart balloon bios cipassword citype \
              ciupgrade ciuser cmode console cores cpu cpulimit cpuunits debug entrypoint env \
              features freeze hotplug hugepages intel-tdx ipconfig keephugepages keyboard kvm \
              layout localtime lock machine memory meta migrate_downtime migrate_speed nameserver \
              numa ostype reboot rng scsihw searchdomain shares smp sockets spice_enhancements \
              sshkeys startdate swap tablet tdf timezone tty unprivileged vcpus vga \
              vmstatestorage watchdog affinity\
              """),
          entry(Belonging.NAME, "name hostname description"),
          entry(Belonging.TAGS, "tags"),
          entry(Belonging.IDENTITY, "smbios"),
          entry(Belonging.GENERATION, "vmgenid"),
          entry(Belonging.AUTOSTART, "onboot startup protection"),
          entry(Belonging.TEMPLATE, "template"),
          entry(Belonging.NETWORK, "net"),
          entry(Belonging.BOOT_ORDER, "boot bootdisk"),
          entry(Belonging.DISKS, "scsi virtio sata ide rootfs mp"),
          entry(Belonging.EFI_DISK, "efidisk"),
          entry(Belonging.TPM_STATE, "tpmstate"),
          entry(Belonging.UNUSED_DISKS, "unused"),
          entry(Belonging.SAVED_MEMORY, "vmstate runningmachine runningcpu"),
          entry(Belonging.SNAPSHOTS, "parent"),
          entry(Belonging.SNIPPETS, "cicustom"),
          entry(Belonging.HOOK_SCRIPT, "hookscript"),
          entry(Belonging.MAPPED_DEVICES, "hostpci usb virtiofs"),
          entry(Belonging.HOST_RESOURCES, "args ivshmem dev parallel serial"));

  private static final Map<String, Belonging> BY_NAME = byName();

  private OptionParts() {}

  private static Map<String, Belonging> byName() {
    Map<String, Belonging> parts = new HashMap<>();
    NAMES.forEach(
        (part, names) -> Stream.of(names.split(" ")).forEach(name -> parts.put(name, part)));
    return Map.copyOf(parts);
  }

  /** Empty for an option that has no entry. */
  public static Optional<Belonging> ofKey(String key) {
    return Optional.ofNullable(BY_NAME.get(key.replaceFirst("[0-9]+$", "")));
  }

  /** A disk may be several parts, such as one that is shared and excluded from backups. */
  public static Set<Belonging> of(GuestType type, String key, String value) {
    Belonging part = ofKey(key).orElse(Belonging.SETTINGS);
    try {
      return switch (part) {
        case DISKS ->
            !(type == GuestType.VM ? DriveKeys.DRIVE : DriveKeys.MOUNT_POINT).matcher(key).matches()
                ? Set.of(Belonging.SETTINGS)
                : type == GuestType.VM
                    ? ofDrive(DiskOption.parse(value))
                    : ofMountPoint(key, DiskOption.parse(value));
        case MAPPED_DEVICES ->
            Set.of(
                key.startsWith("virtiofs")
                        || PropertyString.parse(value, "host").get("mapping").isPresent()
                    ? part
                    : value.contains("spice") ? Belonging.SETTINGS : Belonging.HOST_RESOURCES);
        case HOST_RESOURCES -> Set.of(value.equals("socket") ? Belonging.SETTINGS : part);
        default -> Set.of(part);
      };
    } catch (InvalidInput malformed) {
      return Set.of(part);
    }
  }

  /**
   * The options of the disks that a copy of the guest has.
   *
   * @param excluded the disks that this kind of copy leaves out
   */
  public static List<String> copiedDisks(
      GuestType type, Map<String, String> options, Belonging excluded) {
    Set<Belonging> disks =
        EnumSet.of(
            Belonging.DISKS,
            Belonging.EFI_DISK,
            Belonging.TPM_STATE,
            Belonging.NOT_BACKED_UP,
            Belonging.NOT_REPLICATED);
    return options.keySet().stream()
        .filter(key -> {
          Set<Belonging> parts = of(type, key, options.getOrDefault(key, ""));
          return !parts.contains(excluded) && disks.containsAll(parts);
        })
        .sorted()
        .toList();
  }

  private static Set<Belonging> ofDrive(DiskOption drive) {
    if (drive.source().equals("none")) {
      return Set.of(Belonging.SETTINGS);
    } else if (drive.isSeed() && !drive.source().contains(":iso/")) {
      return Set.of(Belonging.CLOUD_INIT);
    } else if (drive.isCd()) {
      return Set.of(Belonging.ISO_IMAGES);
    }
    return ofDisk(
        !isVolume(drive),
        drive.flag("shared", false),
        drive.flag("backup", true),
        drive.flag("replicate", true));
  }

  /** Its {@code shared} says that all nodes have a path, not that other guests use it. */
  private static Set<Belonging> ofMountPoint(String key, DiskOption mount) {
    boolean backedUp = key.equals("rootfs") || mount.flag("backup", false);
    return ofDisk(
        !isVolume(mount), false, isVolume(mount) && backedUp, mount.flag("replicate", true));
  }

  private static boolean isVolume(DiskOption disk) {
    return !disk.isHostPath() && !disk.isNew();
  }

  private static Set<Belonging> ofDisk(
      boolean ofHost, boolean shared, boolean backedUp, boolean replicated) {
    Set<Belonging> parts = EnumSet.noneOf(Belonging.class);
    if (ofHost || shared) {
      parts.add(ofHost ? Belonging.HOST_RESOURCES : Belonging.SHARED_DISKS);
    }
    if (!backedUp) {
      parts.add(Belonging.NOT_BACKED_UP);
    }
    if (!replicated) {
      parts.add(Belonging.NOT_REPLICATED);
    }
    return parts.isEmpty() ? Set.of(Belonging.DISKS) : parts;
  }
}
