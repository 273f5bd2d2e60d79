package org.quorate.container.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.config.RawLine;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.config.Flag;

/**
 * What in a container's configuration reaches the host, and may therefore be set, changed or
 * removed only by root@pam. Each method returns descriptions for a message, such as {@code mp0 (a
 * bind mount)}; an empty list means that the usual privileges suffice. A value that cannot be
 * parsed counts as root's.
 *
 * <p>A privileged container is root's too: see {@link #createsPrivileged} and {@link
 * #isPrivileged}.
 */
public final class RootOnly {
  private RootOnly() {}

  /** In the options of a new container, or those that override an archive's. */
  public static List<Message> inOptions(Map<String, String> values) {
    return new TreeMap<>(values)
        .entrySet().stream()
            .flatMap(option -> inOption(option.getKey(), option.getValue()).stream())
            .toList();
  }

  /**
   * In a whole file, with its pending changes and snapshots: an archive's configuration. For a
   * clone, pass the part that is copied.
   */
  public static List<Message> inConfig(ContainerConfig config) {
    List<Message> found = new ArrayList<>(inOptions(config.values()));
    found.addAll(inRawLines(config.rawLines()));
    found.addAll(inOptions(config.pending().values()));
    found.addAll(inRawLines(config.pendingRawLines()));
    for (String name : config.snapshots()) {
      found.addAll(inOptions(config.snapshot(name).orElseThrow()));
      found.addAll(inRawLines(config.snapshotRawLines(name)));
    }
    // A skipped line or section may take effect after an edit, or on another reader.
    config
        .problems()
        .forEach(problem ->
            found.add(
                Message.of("ct.root-only.unreadable", "line {line} (unreadable)", problem.line())));
    return found.stream().distinct().toList();
  }

  /** In a change: the new values, and the current and pending ones that it replaces or removes. */
  public static List<Message> inChange(ContainerConfig config, ConfigChange change) {
    List<Message> found = new ArrayList<>();
    Stream.of(change.set().keySet(), change.delete(), change.revert())
        .flatMap(keys -> keys.stream())
        .distinct()
        .sorted()
        .forEach(key -> {
          List<String> values = new ArrayList<>();
          values.add(config.get(key).orElse(""));
          Optional.ofNullable(config.pending().values().get(key)).ifPresent(values::add);
          Optional.ofNullable(change.set().get(key)).ifPresent(values::add);
          if (change.delete().contains(key) || config.pending().deletes().contains(key)) {
            values.add("");
          }
          if (key.equals(Features.KEY)) {
            inFeatures(values, config.isUnprivileged()).ifPresent(found::add);
          } else {
            values.forEach(value -> inOption(key, value).ifPresent(found::add));
          }
        });
    return found.stream().distinct().toList();
  }

  /** Whether a new container with these options is privileged; the default is unprivileged. */
  public static boolean createsPrivileged(Map<String, String> options) {
    return Flag.isOff(options.getOrDefault("unprivileged", "1").strip());
  }

  /** Whether the container is privileged now, or after a start or a rollback. */
  public static boolean isPrivileged(ContainerConfig config) {
    return !config.isUnprivileged()
        || !Flag.guards(
            Optional.ofNullable(config.pending().over(config.values()).get("unprivileged")))
        || config.snapshots().stream()
            .anyMatch(name -> !config.atSnapshot(name).orElseThrow().isUnprivileged());
  }

  /**
   * Whether the line only describes the container's first process, as those from an OCI image do.
   * All other raw lines are root's.
   */
  public static boolean isHarmless(RawLine line) {
    return switch (line.key()) {
      case Environment.RAW_KEY -> Environment.isVariable(line.value());
      case "lxc.init.cwd" -> line.value().startsWith("/");
      case "lxc.init.uid", "lxc.init.gid" -> line.value().matches("[0-9]{1,10}");
      case "lxc.init.groups" -> line.value().matches("[0-9,]{0,1024}");
      case "lxc.signal.halt" -> line.value().matches("[A-Z0-9+-]{1,16}");
      default -> false;
    };
  }

  private static List<Message> inRawLines(List<RawLine> lines) {
    return lines.stream()
        .filter(line -> !isHarmless(line))
        .map(line ->
            Message.of("ct.root-only.raw-key", "{key} (a raw LXC line)", Quoted.of(line.key())))
        .toList();
  }

  /** Others may switch nesting and leave the rest as it is, unless the container is privileged. */
  private static Optional<Message> inFeatures(List<String> values, boolean unprivileged) {
    try {
      List<Features> all = values.stream().map(Features::parse).toList();
      if (all.stream().map(Features::withoutNesting).distinct().count() > 1) {
        return Optional.of(Message.of("ct.root-only.features", "features (other than nesting)"));
      }
      return !unprivileged && all.stream().distinct().count() > 1
          ? Optional.of(
              Message.of(
                  "ct.root-only.privileged-features", "features (of a privileged container)"))
          : Optional.empty();
    } catch (InvalidInput invalid) {
      return Optional.of(
          Message.of("ct.root-only.invalid-features", "features (an invalid value)"));
    }
  }

  private static Optional<Message> inOption(String key, String value) {
    if (value.isBlank()) {
      return Optional.empty();
    }
    if (key.equals(Features.KEY)) {
      return inFeatures(List.of("", value), true);
    }
    return reason(key, value)
        .map(reason ->
            Message.of("ct.root-only.option", "{key} ({reason})", Quoted.of(key), reason));
  }

  private static Optional<Message> reason(String key, String value) {
    if (key.startsWith("lxc")) {
      return Optional.of(Message.of("ct.root-only.raw-line", "a raw LXC line"));
    } else if (Device.isKey(key)) {
      return Optional.of(Message.of("ct.root-only.device", "a device of the host"));
    } else if (key.equals("hookscript")) {
      return Optional.of(Message.of("ct.root-only.script", "a script that runs on the host"));
    } else if (ContainerConfig.isUnusedKey(key) && MountPoint.volumeIn(value).isEmpty()) {
      return Optional.of(Message.of("ct.root-only.not-volume", "not a volume"));
    }
    try {
      return MountPoint.of(key, value)
          .flatMap(mount ->
              switch (mount.kind()) {
                case BIND -> Optional.of(Message.of("ct.root-only.bind-mount", "a bind mount"));
                case DEVICE ->
                    Optional.of(Message.of("ct.root-only.device-mount", "a device mount"));
                case NEW, VOLUME ->
                    mount.idMap().map(map -> Message.of("ct.root-only.idmap", "an ID map"));
              });
    } catch (InvalidInput invalid) {
      return Optional.of(Message.of("ct.root-only.invalid", "an invalid value"));
    }
  }
}
