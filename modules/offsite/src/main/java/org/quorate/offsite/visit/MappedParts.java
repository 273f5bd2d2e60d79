package org.quorate.offsite.visit;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.quorate.container.config.MountPoint;
import org.quorate.model.GuestType;
import org.quorate.model.InvalidInput;
import org.quorate.model.config.PropertyString;
import org.quorate.storage.DirectoryLayout;
import org.quorate.storage.VolumeId;
import org.quorate.tree.TextDigest;
import org.quorate.tree.remote.Mappings;
import org.quorate.vm.config.Drive;

/**
 * The parts of a configuration that the way to another cluster changes, and that no mapping can
 * restore: two bridges may map to one, and a CD drive arrives empty.
 */
public final class MappedParts {

  /** They lose the drives that are not replicated. */
  public static final Set<String> BOOT = Set.of("boot", "bootdisk");

  private static final Pattern NETWORK = Pattern.compile("net[0-9]{1,2}");
  private static final String STATE_STORAGE = "vmstatestorage";
  private static final String BRIDGE = "bridge ";
  private static final String STORAGE = "storage ";

  private MappedParts() {}

  /** By option; the values are only compared. */
  public static SortedMap<String, String> of(GuestType type, Map<String, String> options) {
    SortedMap<String, String> placement = new TreeMap<>();
    options.forEach((key, value) -> {
      try {
        of(type, key, value).ifPresent(place -> placement.put(key, place));
      } catch (InvalidInput malformed) {
        // Its admission reports it.
      }
    });
    if (type == GuestType.VM) {
      BOOT.forEach(key -> placement.put(key, TextDigest.of(options.getOrDefault(key, ""))));
    }
    return placement;
  }

  private static Optional<String> of(GuestType type, String key, String value) {
    if (NETWORK.matcher(key).matches()) {
      // The VLANs are a part of it, because the right to a bridge may be limited to some.
      PropertyString device = PropertyString.parse(value, "model");
      String vlans = device.get("tag").orElse("") + " " + device.get("trunks").orElse("");
      return device.get("bridge").map(bridge -> BRIDGE + bridge + " " + TextDigest.of(vlans));
    } else if (type == GuestType.CONTAINER) {
      return MountPoint.of(key, value).flatMap(MountPoint::volume).map(MappedParts::of);
    } else if (key.equals(STATE_STORAGE)) {
      return Optional.of(STORAGE + value);
    }
    return Drive.of(key, value)
        .filter(drive -> !drive.isSeed())
        .flatMap(drive ->
            drive.cdrom()
                ? Optional.of(TextDigest.of(value))
                : drive.volume().map(MappedParts::of));
  }

  private static String of(VolumeId disk) {
    return STORAGE + disk.storage() + " " + DirectoryLayout.format(disk).word();
  }

  /** The other cluster's bridge or storage for a value of {@link #of}; else empty text. */
  static String mapped(String place, Mappings mappings) {
    if (place.startsWith(BRIDGE)) {
      return mappings.bridges().of(name(place));
    }
    return place.startsWith(STORAGE) ? mappings.storages().of(name(place)) : "";
  }

  private static String name(String place) {
    return place.split(" ", -1)[1];
  }
}
