package org.quorate.guest.snapshot;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.GuestConfig;
import org.quorate.guest.config.ConfigFile;
import org.quorate.guest.config.EditableConfig;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.config.Flag;
import org.quorate.tree.replication.LocalDisks;

/** How snapshots change the sections of a VM's or a container's configuration. */
public final class SnapshotTree {
  public static final String PARENT = "parent";
  public static final String PREPARE = "prepare";
  static final String DELETE = "delete";

  /** The option of a snapshot that names the volume with the guest's memory. */
  public static final String MEMORY = "vmstate";

  /** The section with the current options. */
  private static final String MAIN = "";

  /** The options that describe an operation, a snapshot or leftovers, but not the guest. */
  private static final Pattern OWN =
      Pattern.compile("snaptime|snapstate|parent|vmstate|running.*|lock|unused[0-9]+");

  private SnapshotTree() {}

  /** The options that a snapshot, a clone or a restore takes. */
  public static SortedMap<String, String> options(SortedMap<String, String> values) {
    SortedMap<String, String> options = new TreeMap<>(values);
    options.keySet().removeIf(OWN.asMatchPredicate());
    return options;
  }

  /** The options of a snapshot; refused if there is none of that name. */
  static SortedMap<String, String> require(VmId vmid, GuestConfig config, String name) {
    Message missing =
        Message.of(
            "snapshot.absent",
            "{guest} has no snapshot '{name}'",
            config.type().label(vmid),
            Quoted.of(name));
    return config.snapshot(name).orElseThrow(() -> new Refused(missing));
  }

  /** Refuses a snapshot that does not exist, or whose content is not on all volumes. */
  public static void requireComplete(VmId vmid, GuestConfig config, String name) {
    String state = require(vmid, config, name).get(ConfigLock.SNAPSHOT_STATE);
    if (state != null) {
      String command = config.type().command("delsnapshot", vmid);
      throw new Refused(
          state.equals(LocalDisks.LOST)
              ? Message.of(
                  "snapshot.lost",
                  "snapshot '{name}' was lost in a failover: snapshots are not replicated. Delete it with '{command} {name}'",
                  name,
                  command)
              : Message.of(
                  "snapshot.incomplete",
                  "snapshot '{name}' is incomplete: delete it with '{command} {name}'",
                  name,
                  command));
    }
  }

  /** The {@code snapstate} of an existing snapshot; empty if it is complete. */
  public static String state(GuestConfig config, String name) {
    return config.snapshot(name).orElseThrow().getOrDefault(ConfigLock.SNAPSHOT_STATE, "");
  }

  /** Sets the {@link #state}. */
  public static <C extends EditableConfig<C>> C withState(C config, String name, String state) {
    Optional<String> value = state.isEmpty() ? Optional.empty() : Optional.of(state);
    return config.edited(file -> file.withSnapshotOption(name, ConfigLock.SNAPSHOT_STATE, value));
  }

  static <C extends EditableConfig<C>> C withoutMemory(C config, String name) {
    return config.edited(file -> file.withSnapshotOption(name, MEMORY, Optional.empty()));
  }

  /** The file with an incomplete snapshot of these options. */
  public static ConfigFile prepared(
      ConfigFile file, String name, SortedMap<String, String> options, String description) {
    SortedMap<String, String> values = new TreeMap<>(options);
    file.get(PARENT).ifPresent(parent -> values.put(PARENT, parent));
    values.put("snaptime", Long.toString(Instant.now().getEpochSecond()));
    values.put(ConfigLock.SNAPSHOT_STATE, PREPARE);
    return file.withSnapshot(name, values, description).withRawLines(name, file.rawLines(MAIN));
  }

  /** The file after a rollback, which lifts no protection and drops pending changes. */
  public static ConfigFile rolledBack(ConfigFile file, String name) {
    SortedMap<String, String> values = options(file.snapshot(name).orElseThrow());
    values.put(PARENT, name);
    if (Flag.guards(file.get("protection"))) {
      values.put("protection", Flag.text(true));
    }
    return file.withValues(values)
        .withRawLines(MAIN, file.rawLines(name))
        .withPendingRawLines(List.of())
        .withPending(file.mainPart().pending());
  }

  /** The file without a snapshot, whose children are attached to its parent. */
  public static ConfigFile without(ConfigFile file, String name) {
    Optional<String> parent = file.snapshot(name).map(values -> values.get(PARENT));
    ConfigFile changed = file.withoutSnapshot(name);
    if (file.get(PARENT).filter(name::equals).isPresent()) {
      changed = changed.withSnapshotOption(MAIN, PARENT, parent);
    }
    for (String other : changed.snapshots()) {
      if (name.equals(changed.snapshot(other).orElseThrow().get(PARENT))) {
        changed = changed.withSnapshotOption(other, PARENT, parent);
      }
    }
    return changed;
  }
}
