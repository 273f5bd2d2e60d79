package org.quorate.ha.files;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.quorate.ha.placement.StorageConstraints;
import org.quorate.ha.placement.StoragePolicy;
import org.quorate.ha.situation.GuestText;
import org.quorate.ha.situation.Situation;
import org.quorate.ha.situation.StorageText;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.config.GuestConfig;
import org.quorate.model.config.Section;
import org.quorate.model.config.SectionConfig;

/** Joins the unreachable storages with the services' disks. */
final class StorageFiles {
  private final HaFiles files;

  StorageFiles(HaFiles files) {
    this.files = files;
  }

  /**
   * Reads the guests' configurations, but only if a storage is unreachable.
   *
   * @param resources the text of {@code ha/resources.cfg}
   */
  StorageConstraints read(String resources, Map<NodeName, StorageOutages> away) throws IOException {
    if (away.values().stream().allMatch(absences -> absences.seconds().isEmpty())) {
      return StorageConstraints.NONE;
    }
    Map<String, Situation.Storage> storages =
        StorageText.parse(files.tree().read("storage.cfg").orElse(""));
    SectionConfig services = SectionConfig.parse(resources);
    Map<ServiceId, StorageConstraints.Guest> guests = new HashMap<>();
    for (Map.Entry<ServiceId, NodeName> entry : files.homes().entrySet()) {
      ServiceId sid = entry.getKey();
      Optional<Section> section =
          services.section(sid.name()).filter(found -> found.type().equals(sid.type()));
      if (section.isPresent()) {
        String text = files.tree().read(HaFiles.guestPath(sid, entry.getValue())).orElse("");
        guest(section.get(), disks(text), storages, away)
            .ifPresent(guest -> guests.put(sid, guest));
      }
    }
    return new StorageConstraints(guests);
  }

  /** The disks that the guest writes to; it keeps running without its cloud-init drive. */
  private static List<Situation.Disk> disks(String text) {
    GuestConfig config = GuestConfig.parse(text);
    return GuestText.disks(config).stream()
        .filter(disk -> !config.get(disk.key(), "").contains("media=cdrom"))
        .toList();
  }

  /** Empty if all storages of its disks are reachable from every node. */
  private static Optional<StorageConstraints.Guest> guest(
      Section section,
      List<Situation.Disk> disks,
      Map<String, Situation.Storage> storages,
      Map<NodeName, StorageOutages> away) {
    SortedMap<NodeName, String> without = new TreeMap<>();
    boolean movable = true;
    boolean concerned = false;
    for (Situation.Disk disk : disks) {
      Situation.Storage storage = storages.get(disk.storage());
      if (storage == null) {
        movable &= disk.everywhere();
        continue;
      }
      movable &= storage.shared() || disk.everywhere();
      for (Map.Entry<NodeName, StorageOutages> node : away.entrySet()) {
        Long seconds = node.getValue().seconds().get(disk.storage());
        if (!storage.isOn(node.getKey())) {
          without.putIfAbsent(node.getKey(), "does not have storage '" + disk.storage() + "'");
        } else if (seconds != null) {
          concerned = true;
          without.put(
              node.getKey(),
              "cannot reach storage '%s' (for %d s)".formatted(disk.storage(), seconds));
        }
      }
    }
    return concerned
        ? Optional.of(new StorageConstraints.Guest(policy(section), movable, without))
        : Optional.empty();
  }

  /** An invalid value falls back to the policy that only logs. */
  private static StoragePolicy policy(Section section) {
    try {
      return section.get(StoragePolicy.KEY).map(StoragePolicy::parse).orElse(StoragePolicy.TELL);
    } catch (InvalidInput unreadable) {
      return StoragePolicy.TELL;
    }
  }
}
