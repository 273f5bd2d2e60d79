package org.quorate.ha.situation;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.quorate.ha.impairment.Facility;
import org.quorate.ha.scheduling.Demand;
import org.quorate.model.GuestType;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.config.DriveKeys;
import org.quorate.model.config.Flag;
import org.quorate.model.config.GuestSummary;
import org.quorate.model.config.PropertyString;

/**
 * Parses the parts of a guest's configuration that determine where it can run: size, disks and
 * devices. Handles VMs and containers; unreadable values count as absent.
 */
public final class GuestText {
  private static final Pattern VM_DISK =
      Pattern.compile(DriveKeys.VISIBLE_DRIVE + "|" + DriveKeys.FIRMWARE);
  private static final Pattern CONTAINER_DISK = DriveKeys.UNVALIDATED_MOUNT_POINT;
  private static final Pattern ANY_DISK = Pattern.compile(VM_DISK + "|" + CONTAINER_DISK);
  private static final Pattern DEVICE = Pattern.compile("hostpci[0-9]{1,2}");
  private static final Pattern INTERFACE = Pattern.compile("net[0-9]{1,2}");

  /** The node that starts the guest writes this drive, so it needs only the storage. */
  private static final Pattern CLOUD_INIT =
      Pattern.compile("[^/]+:(.*/)?(vm-[0-9]+-)?cloudinit(\\..*)?");

  /** An empty drive, and the drive of whatever host the guest is on. */
  private static final Set<String> NO_VOLUME = Set.of("none", "cdrom");

  private GuestText() {}

  /**
   * Parses any text without failing.
   *
   * @param type vm or ct
   * @param running whether the guest runs, from another source
   */
  public static Situation.Guest parse(String type, String text, NodeName home, boolean running) {
    return parse(type, GuestSummary.parse(text), home, running);
  }

  public static Situation.Guest parse(
      String type, GuestSummary config, NodeName home, boolean running) {
    boolean template = config.isTemplate();
    return new Situation.Guest(
        home,
        config.get(isVm(type) ? "name" : "hostname", ""),
        size(type, config),
        running && !template,
        template,
        disks(config.settings(), isVm(type) ? VM_DISK : CONTAINER_DISK),
        devices(config.settings()));
  }

  /** The guest's maximum demand; 0 cores = all cores of its node. */
  public static Demand size(String type, String text) {
    return size(type, GuestSummary.parse(text));
  }

  private static Demand size(String type, GuestSummary config) {
    return new Demand(
        isVm(type) ? config.vmCores() : config.containerCores(), config.memoryBytes());
  }

  /** Whether the key is a container's root or one of its mount points. */
  static boolean isMountPoint(String key) {
    return CONTAINER_DISK.matcher(key).matches();
  }

  private static boolean isVm(String type) {
    return type.equals(GuestType.VM.serviceType());
  }

  /** The value of its configuration's {@code lock} property; empty = not locked. */
  public static String lock(String text) {
    return GuestSummary.parse(text).get("lock", "");
  }

  /** Whether the guest is configured to start at boot. */
  public static boolean startsAtBoot(String text) {
    return GuestSummary.parse(text).flag("onboot");
  }

  /** The storages that a running guest writes to, and the bridges of its connected interfaces. */
  public static Set<Facility> needs(String text) {
    return needs(GuestSummary.parse(text));
  }

  public static Set<Facility> needs(GuestSummary config) {
    Set<Facility> needs = new HashSet<>();
    for (Situation.Disk disk : disks(config)) {
      if (!config.get(disk.key(), "").contains("media=cdrom")) {
        needs.add(Facility.storage(disk.storage()));
      }
    }
    config
        .settings()
        .forEach((key, value) -> {
          if (INTERFACE.matcher(key).matches()) {
            bridge(value).map(Facility::uplink).ifPresent(needs::add);
          }
        });
    return Set.copyOf(needs);
  }

  private static Optional<String> bridge(String value) {
    try {
      PropertyString net = PropertyString.parse(value, "model");
      return net.flag("link_down", false) ? Optional.empty() : net.get("bridge");
    } catch (InvalidInput unreadable) {
      return Optional.empty();
    }
  }

  /** A guest's disks or mount points, excluding CD-ROMs, since it starts and runs without them. */
  public static List<Situation.Disk> disks(GuestSummary guest) {
    return disks(guest.settings(), ANY_DISK);
  }

  private static List<Situation.Disk> disks(Map<String, String> settings, Pattern keys) {
    List<Situation.Disk> disks = new ArrayList<>();
    settings.forEach((key, value) -> {
      if (keys.matcher(key).matches()) {
        disk(key, value).ifPresent(disks::add);
      }
    });
    return disks;
  }

  private static Optional<Situation.Disk> disk(String key, String value) {
    try {
      PropertyString drive = PropertyString.parse(value, "file");
      String volume = drive.get("file").or(() -> drive.get("volume")).orElse("");
      int colon = volume.indexOf(':');
      boolean shared =
          drive.get("shared").flatMap(Flag::parse).orElse(false)
              || CLOUD_INIT.matcher(volume).matches();
      boolean cd =
          drive.get("media").filter("cdrom"::equals).isPresent()
              && !CLOUD_INIT.matcher(volume).matches();
      return volume.isEmpty() || NO_VOLUME.contains(volume) || cd
          ? Optional.empty()
          : Optional.of(
              new Situation.Disk(key, colon > 0 ? volume.substring(0, colon) : volume, shared));
    } catch (InvalidInput unreadable) {
      return Optional.empty();
    }
  }

  /**
   * PCI devices of one host. Mapped ones may be anywhere, and a guest starts without a USB device.
   */
  private static List<String> devices(Map<String, String> settings) {
    return settings.entrySet().stream()
        .filter(entry -> DEVICE.matcher(entry.getKey()).matches())
        .filter(entry -> !entry.getValue().contains("mapping="))
        .map(Map.Entry::getKey)
        .toList();
  }
}
