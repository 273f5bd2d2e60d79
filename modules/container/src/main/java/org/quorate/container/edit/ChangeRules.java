package org.quorate.container.edit;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.quorate.container.config.ContainerConfig;
import org.quorate.container.config.ContainerNet;
import org.quorate.container.config.ContainerOption;
import org.quorate.container.config.MountPoint;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.volume.ProtectionOption;
import org.quorate.model.GuestType;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.config.Flag;
import org.quorate.storage.VolumeId;

/** What a change of a container must not do, although each of its values is valid. */
final class ChangeRules {
  private static final String UNPRIVILEGED = "unprivileged";
  private static final String TEMPLATE = "template";

  private ChangeRules() {}

  /**
   * The stored configuration counts, so the same change cannot lift the protection.
   *
   * @param change with checked values
   */
  static void require(VmId vmid, ContainerConfig config, ConfigChange change, boolean running) {
    requireKnown(config, change);
    String label = GuestType.CONTAINER.label(vmid);
    if (change.delete().contains(MountPoint.ROOTFS)) {
      throw new InvalidInput(
          Message.of(
              "ct.change.rootfs",
              "cannot delete 'rootfs' of {guest}: a container needs its root file system",
              label));
    }
    if (flag(change, UNPRIVILEGED).filter(on -> on != config.isUnprivileged()).isPresent()) {
      throw new InvalidInput(
          Message.of(
              "ct.change.unprivileged",
              "cannot change 'unprivileged' of {guest}: the owners of its files depend on it. Back it up, and restore it with --unprivileged",
              label));
    }
    Optional<Boolean> template = flag(change, TEMPLATE).filter(on -> on != config.isTemplate());
    if (template.orElse(false) && running) {
      throw new Refused(
          Message.of(
              "ct.change.to-template",
              "cannot make {guest} a template: it is running. Stop it first",
              label));
    }
    if (!template.orElse(true) && config.volumes().stream().anyMatch(VolumeId::isBase)) {
      throw new Refused(
          Message.of(
              "ct.change.from-template",
              "cannot turn template {guest} into a container: its volumes are read-only. Make a full clone with '{command} NEWID --full'",
              label,
              GuestType.CONTAINER.command("clone", vmid)));
    }
    ContainerConfig.volumesIn(config.values())
        .forEach((key, volume) -> {
          String value = change.set().get(key);
          boolean replaced =
              value != null && MountPoint.volumeIn(value).filter(volume::isSameAs).isEmpty();
          if (replaced || change.delete().contains(key)) {
            ProtectionOption.requireOff(
                vmid,
                config,
                Message.of(
                    "guest.protected.remove-volume", "remove its volume '{volume}'", volume));
          }
        });
  }

  private static void requireKnown(ContainerConfig config, ConfigChange change) {
    for (String key : Stream.concat(change.delete().stream(), change.revert().stream()).toList()) {
      if (config.get(key).isEmpty() && !config.pending().concerns(key)) {
        ContainerOption.require(key);
      }
      if (change.set().containsKey(key)) {
        throw new InvalidInput(
            Message.of(
                "ct.change.set-and-removed",
                "option '{key}' cannot be set and removed in one change",
                key));
      }
    }
  }

  /** The state that the change gives a boolean option; empty if it leaves it alone. */
  private static Optional<Boolean> flag(ConfigChange change, String key) {
    return change.delete().contains(key)
        ? Optional.of(false)
        : Optional.ofNullable(change.set().get(key)).map(Flag::isOn);
  }

  /**
   * Refuses two options with the same volume, path or interface name. Mounting one volume twice
   * would corrupt its file system.
   *
   * @param values the options as they will be
   * @param changed a conflict between other options was there before, and does not count
   */
  static void requireNoConflict(Map<String, String> values, Collection<String> changed) {
    Map<Message, String> holders = new HashMap<>();
    for (Map.Entry<String, String> option : new TreeMap<>(values).entrySet()) {
      String key = option.getKey();
      for (Message claim : claims(key, option.getValue())) {
        String other = holders.put(claim, key);
        if (other != null && (changed.contains(key) || changed.contains(other))) {
          throw new InvalidInput(
              Message.of(
                  "ct.conflict",
                  "{other} and {key} both have {claim}: change or delete one of them",
                  other,
                  key,
                  claim));
        }
      }
    }
  }

  private static List<Message> claims(String key, String value) {
    List<Message> claims = new ArrayList<>();
    try {
      if (MountPoint.isKey(key)) {
        MountPoint.volumeIn(value)
            .ifPresent(volume ->
                claims.add(
                    Message.of("ct.conflict.volume", "the volume '{volume}'", volume.own())));
        claims.add(
            Message.of(
                "ct.conflict.path", "the path '{path}'", MountPoint.parse(key, value).path()));
      } else if (ContainerNet.isKey(key)) {
        claims.add(
            Message.of(
                "ct.conflict.name", "the name '{name}'", ContainerNet.parse(key, value).name()));
      }
    } catch (InvalidInput invalid) {
      // An invalid line must not prevent changes of the others.
    }
    return claims;
  }
}
