package org.quorate.api.lxc;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.rights.NetworkRights;
import org.quorate.api.rights.VolumeRights;
import org.quorate.container.config.ContainerConfig;
import org.quorate.container.config.ContainerNet;
import org.quorate.container.config.MountPoint;
import org.quorate.container.config.RootOnly;
import org.quorate.container.files.ContainerStore;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.config.RawLine;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.VmId;
import org.quorate.model.config.Flag;
import org.quorate.storage.VolumeId;

/**
 * Decides which of a container's options a caller may set, remove or copy. Each option needs a
 * privilege on the container, and the right to use the volumes and networks that it names. {@link
 * RootOnly} says what is reserved for root@pam.
 *
 * <p>All methods throw {@link ApiException} with status 403.
 *
 * @param path where the caller's privileges count: the container's path, or that of the pool in
 *     which it is being created
 */
record OptionRights(Call call, VmId vmid, String path, Path etcPve) {
  /** How the documentation refers to these rules. */
  static final String TEXT =
      "the [privileges that container options require](permissions.md#container-options)";

  private static final String UNPRIVILEGED = "unprivileged";
  private static final Message PRIVILEGED =
      Message.of("ct.root-only.privilege", "a privileged container");

  /** For the existing container that the call names. */
  static OptionRights of(Call call, ContainerStore configs) {
    return new OptionRights(call, call.vmid(), "/vms/" + call.vmid(), configs.root());
  }

  void requireChange(ContainerConfig present, ConfigChange change) {
    refuse(RootOnly.inChange(present, change));
    change.set().forEach(this::requireOption);
    requireOwnImages(present, change.set());
    Stream.concat(change.delete().stream(), change.revert().stream())
        .forEach(this::requirePrivilege);
    if (after(change, UNPRIVILEGED).filter(on -> on != present.isUnprivileged()).isPresent()) {
      refuse(List.of(PRIVILEGED));
    }
    if (after(change, "template").filter(on -> on != present.isTemplate()).isPresent()) {
      call.require(path, "VM.Allocate");
    }
  }

  /**
   * The host's kernel trusts the file system of an image that it mounts, and a former VM with this
   * ID may have written any bytes to one that the container does not have yet.
   */
  void requireOwnImages(ContainerConfig present, Map<String, String> options) {
    ContainerConfig.volumesIn(options)
        .forEach((key, volume) -> {
          if (!volume.isSubvolume() && present.volumes().stream().noneMatch(volume::isSameAs)) {
            throw new ApiException(
                403,
                Message.of(
                    "container.foreign-image-root-only",
                    "{key}: only root@pam may attach '{volume}', an image that the container does not have: use STORAGE:SIZE for a new one",
                    key,
                    volume));
          }
        });
  }

  /** For an operation on the volume of an option. */
  void requireUnreserved(ContainerConfig present, String key) {
    refuse(RootOnly.inOptions(Map.of(key, present.get(key).orElse(""))));
  }

  /** A boolean option's value after the change; empty if the change leaves it alone. */
  private static Optional<Boolean> after(ConfigChange change, String key) {
    return change.delete().contains(key)
        ? Optional.of(false)
        : Optional.ofNullable(change.set().get(key)).map(Flag::isOn);
  }

  /** For the options of a new container, and those that override a backup's. */
  void requireNew(Map<String, String> options) {
    refuse(RootOnly.inOptions(options));
    if (RootOnly.createsPrivileged(options)) {
      refuse(List.of(PRIVILEGED));
    }
    options.forEach(this::requireOption);
    if (Flag.isOn(options.getOrDefault("template", "0"))) {
      call.require(path, "VM.Allocate");
    }
  }

  /** For a container that arrives with copies of its volumes: they count as new ones. */
  void requireArriving(ContainerConfig config) {
    requireCopy(config);
    config.values().keySet().forEach(this::requirePrivilege);
    config.volumes().forEach(volume -> VolumeRights.requireSpace(call, volume.storage()));
  }

  /** For the configuration that a clone or a restore would get. */
  void requireCopy(ContainerConfig copied) {
    refuse(RootOnly.inConfig(copied));
    if (RootOnly.isPrivileged(copied)) {
      refuse(List.of(PRIVILEGED));
    }
    copied.values().forEach(this::requireNetwork);
    copied.pending().values().forEach(this::requireNetwork);
  }

  /**
   * Refuses a rollback or restore that would undo an administrator's change: one that brings back a
   * network, or adds or removes something that is reserved for root@pam.
   */
  void requireReturn(ContainerConfig present, ContainerConfig saved) {
    if (call.isRoot()) {
      return;
    }
    NetworkRights.requireStillFiltered(call, GuestType.CONTAINER, present.values(), saved.values());
    Map<String, String> changed = new TreeMap<>(saved.values());
    changed.entrySet().removeAll(present.values().entrySet());
    List<String> removed =
        present.values().keySet().stream().filter(key -> saved.get(key).isEmpty()).toList();
    refuse(
        RootOnly.inChange(
            present.current(),
            new ConfigChange(changed, removed, List.of(), Optional.empty(), false, false)));
    // Both drop the pending changes.
    List<String> pending =
        Stream.concat(
                present.pending().values().keySet().stream(), present.pending().deletes().stream())
            .toList();
    refuse(
        RootOnly.inChange(
            present,
            new ConfigChange(Map.of(), List.of(), pending, Optional.empty(), false, false)));
    if (!reserved(present.rawLines()).equals(reserved(saved.rawLines()))
        || !reserved(present.pendingRawLines()).isEmpty()) {
      refuse(List.of(Message.of("ct.root-only.raw-lines", "raw LXC lines")));
    }
    if (present.isUnprivileged() != saved.isUnprivileged()) {
      refuse(List.of(PRIVILEGED));
    }
    changed.forEach((key, value) -> {
      if (ContainerNet.isKey(key)
          && !present.get(key).map(now -> reach(key, now)).equals(Optional.of(reach(key, value)))) {
        requireNetwork(key, value);
      }
    });
  }

  private static List<RawLine> reserved(List<RawLine> lines) {
    return lines.stream().filter(line -> !RootOnly.isHarmless(line)).toList();
  }

  /** The part of an interface that permissions depend on. */
  private static List<Object> reach(String key, String value) {
    ContainerNet net = ContainerNet.parse(key, value);
    return List.of(net.bridge(), net.tag(), net.trunks());
  }

  private void requireOption(String key, String value) {
    requirePrivilege(key);
    requireNetwork(key, value);
    requireVolume(key, value);
  }

  /** For the storage of a new volume, or the existing volume, that an option names. */
  void requireVolume(String key, String value) {
    Optional<MountPoint.NewVolume> created =
        MountPoint.of(key, value).flatMap(MountPoint::newVolume);
    if (created.isPresent()) {
      VolumeRights.requireSpace(call, created.get().storage());
      return;
    }
    for (VolumeId volume : ContainerConfig.volumesIn(Map.of(key, value)).values()) {
      try {
        VolumeRights.require(
            call,
            volume,
            new VolumeRights.Use.Disk(vmid, () -> VolumeRights.attribution(call, etcPve)));
      } catch (IOException unreadable) {
        throw new UncheckedIOException(unreadable);
      }
    }
  }

  /** An interface without a bridge reaches no network. */
  private void requireNetwork(String key, String value) {
    if (ContainerNet.isKey(key)) {
      ContainerNet net = ContainerNet.parse(key, value);
      if (net.bridge().isPresent()) {
        NetworkRights.require(call, net.port());
      }
    }
  }

  private void requirePrivilege(String key) {
    call.require(
        path,
        switch (key.replaceFirst("[0-9]+$", "")) {
          case "cores", "cpulimit", "cpuunits" -> "VM.Config.CPU";
          case "memory", "swap" -> "VM.Config.Memory";
          case "rootfs", "mp", "unused" -> "VM.Config.Disk";
          case "net", "hostname", "nameserver", "searchdomain" -> "VM.Config.Network";
          default -> "VM.Config.Options";
        });
  }

  private static void refuse(List<Message> reserved) {
    if (!reserved.isEmpty()) {
      throw new ApiException(
          403,
          Message.of(
              "container.host-access-root-only",
              "only root@pam may set, copy or remove what gives a container access to its host: {reserved}",
              reserved));
    }
  }
}
