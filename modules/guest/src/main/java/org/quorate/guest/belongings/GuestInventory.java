package org.quorate.guest.belongings;

import static java.util.Map.entry;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.quorate.guest.ConfigStore;
import org.quorate.guest.GuestConfig;
import org.quorate.guest.config.ConfigFile;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.VmId;
import org.quorate.model.config.FileText;
import org.quorate.tree.Mount;
import org.quorate.tree.reference.ConfigReference;
import org.quorate.tree.reference.ReferenceTable;

/**
 * The parts that a guest has now, apart from its firewall.
 *
 * @param parts with the options or snapshots that they consist of. Those in other files have no
 *     names, because a caller may not be allowed to read these
 */
public record GuestInventory(GuestType type, VmId vmid, SortedMap<Belonging, List<String>> parts) {

  /** What it means if a file names a guest. In {@code user.cfg}, it depends on the line. */
  public static final Map<String, Belonging> FILES =
      Map.ofEntries(
          entry("ha/resources.cfg", Belonging.HA_RESOURCE),
          entry("ha/rules.cfg", Belonging.HA_RULES),
          entry("ha/quorate-rules.cfg", Belonging.HA_RULES),
          entry("ha/quorate-order.cfg", Belonging.HA_RULES),
          entry("ha/quorate-probes.cfg", Belonging.HA_RULES),
          entry("ha/quorate-priorities.cfg", Belonging.HA_RULES),
          entry("user.cfg", Belonging.PERMISSIONS),
          entry("jobs.cfg", Belonging.BACKUP_JOBS),
          entry("vzdump.cron", Belonging.BACKUP_JOBS),
          entry("replication.cfg", Belonging.REPLICATION_JOBS),
          entry("remote-replication.cfg", Belonging.REMOTE_JOBS),
          entry("protection.cfg", Belonging.RECOVERY_TARGETS));

  /**
   * @param config the text of the guest's configuration file
   */
  public static GuestInventory read(Path etcPve, GuestType type, VmId vmid, String config)
      throws IOException {
    ConfigFile file = ConfigFile.parse(type, FileText.of(config.getBytes(StandardCharsets.UTF_8)));
    SortedMap<Belonging, List<String>> parts = new TreeMap<>();
    file.values()
        .forEach((key, value) -> {
          for (Belonging part : OptionParts.of(type, key, value)) {
            parts.computeIfAbsent(part, _ -> new ArrayList<>()).add(key);
          }
        });
    parts.remove(Belonging.SNAPSHOTS);
    if (!file.snapshots().isEmpty()) {
      parts.put(Belonging.SNAPSHOTS, file.snapshots());
    }
    if (!file.pending().isEmpty()) {
      parts.put(Belonging.PENDING, List.of());
    }
    for (Map.Entry<String, Belonging> shared : FILES.entrySet()) {
      String text = Mount.file(etcPve.resolve(shared.getKey())).map(FileText::text).orElse("");
      if (text.contains(vmid.toString())) {
        ReferenceTable.read(shared.getKey(), text).references().stream()
            .filter(reference -> names(reference, vmid))
            .map(reference ->
                reference.entry().type().equals("pool") ? Belonging.POOL : shared.getValue())
            .forEach(part -> parts.put(part, List.of()));
      }
    }
    return new GuestInventory(type, vmid, parts);
  }

  /** {@link #warning} for a guest of this node; empty if that does not have it. */
  public static Optional<Message> warning(ConfigStore<?> store, VmId vmid, GuestOperation operation)
      throws IOException {
    Optional<? extends GuestConfig> config = store.read(vmid);
    return config.isEmpty()
        ? Optional.empty()
        : read(store.root(), store.type(), vmid, config.get().text()).warning(operation);
  }

  private static boolean names(ConfigReference reference, VmId vmid) {
    return reference.target().accessPath().equals("/vms/" + vmid)
        && !reference.key().equals("exclude");
  }

  /** Says which of them the operation drops; empty if it drops none. */
  public Optional<Message> warning(GuestOperation operation) {
    List<Message> dropped = new ArrayList<>();
    parts.forEach((part, names) -> {
      if (Fates.of(part, operation) == Fates.Fate.DROPPED) {
        dropped.add(
            names.isEmpty()
                ? part.label()
                : part.label().then(" ", Message.verbatim("(" + String.join(", ", names) + ")")));
      }
    });
    return dropped.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Message.of(
                "belongings.dropped",
                "{operation} does not keep these parts of {guest}: {parts}",
                operation.label(),
                type.label(vmid),
                Message.joined("; ", dropped)));
  }
}
