package org.quorate.api.qemu;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.rights.HostRights;
import org.quorate.api.rights.NetworkRights;
import org.quorate.api.rights.VolumeRights;
import org.quorate.api.rights.VolumeRights.Use;
import org.quorate.guest.config.Net;
import org.quorate.model.GuestType;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.config.DriveKeys;
import org.quorate.model.config.Flag;
import org.quorate.model.config.PropertyString;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.VolumeAttribution;
import org.quorate.vm.config.Drive;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.volume.CdImages;

/**
 * Decides which of a guest's options a caller may set or remove. Each option needs a privilege on
 * the guest, and the right to use the volumes, networks and host resources that it names.
 */
final class OptionRights {
  private static final String DISK = "VM.Config.Disk";
  private static final String CDROM = "VM.Config.CDROM";
  private static final String CLOUD_INIT = "VM.Config.Cloudinit";

  /** An option that matches none of them needs {@code VM.Config.Options}. */
  private static final Map<Pattern, List<String>> PRIVILEGES = new LinkedHashMap<>();

  static {
    belongs("cores|cpu|cpulimit|cpuunits|numa[0-9]*|smp|sockets|vcpus", "VM.Config.CPU");
    belongs("allow-ksm|balloon|hugepages|keephugepages|memory|shares", "VM.Config.Memory");
    belongs("net[0-9]+", "VM.Config.Network");
    belongs("ipconfig[0-9]+|nameserver|searchdomain", CLOUD_INIT, "VM.Config.Network");
    belongs("ci[a-z]+|sshkeys", CLOUD_INIT);
    belongs("unused[0-9]+|vmstate", DISK);
    belongs(
        "acpi|amd-sev|arch|audio0|bios|intel-tdx|keyboard|kvm|machine|ostype|rng0|scsihw|smbios1"
            + "|(hostpci|serial|usb|virtiofs)[0-9]+|spice_enhancements|tablet|tdf|vga|vmgenid"
            + "|layout|watchdog",
        "VM.Config.HWType");
  }

  /** The configurations of all guests of the cluster. */
  @FunctionalInterface
  interface Configs {
    Map<VmId, VmConfig> all() throws IOException;
  }

  private final Call call;
  private final VmId vmid;
  private final String path;
  private final Configs configs;
  private final Supplier<VolumeAttribution> owners;

  /**
   * @param path where the caller's privileges count: the guest's path, or that of the pool in which
   *     it is being created
   */
  OptionRights(
      Call call, VmId vmid, String path, Configs configs, Supplier<VolumeAttribution> owners) {
    this.call = call;
    this.vmid = vmid;
    this.path = path;
    this.configs = configs;
    this.owners = owners;
  }

  private static void belongs(String keys, String... privileges) {
    PRIVILEGES.put(Pattern.compile(keys), List.of(privileges));
  }

  /**
   * Refuses unless the caller may make the changes that the call's parameters ask for.
   *
   * @param present the configuration before; empty for a new guest
   * @throws ApiException status 403 naming the option or the missing privilege
   */
  void requireChange(VmConfig present) throws IOException {
    Map<String, String> given = new LinkedHashMap<>(GuestOptions.given(call));
    List<String> changed = new ArrayList<>(given.keySet());
    changed.addAll(call.list("delete"));
    changed.addAll(call.list("revert"));
    for (Map.Entry<String, String> option : given.entrySet()) {
      String value = option.getValue();
      if (option.getKey().equals("cdrom")) {
        set("ide2", value.contains("media=") ? value : value + ",media=cdrom");
      } else {
        set(option.getKey(), value);
      }
    }
    requireRemoval(present, changed);
    if (given.containsKey("template") && Flag.isOn(given.get("template")) != present.isTemplate()) {
      call.require(path, "VM.Allocate");
    }
  }

  /** For a guest that arrives with copies of its disks: they count as new ones. */
  void requireArriving(Map<String, String> values) throws IOException {
    for (Map.Entry<String, String> option : values.entrySet()) {
      String key = option.getKey();
      Optional<Drive> drive = Drive.of(key, option.getValue());
      if (drive.filter(one -> one.volume().isPresent() && !CdImages.isImage(one)).isPresent()) {
        requireDrivePrivilege(drive.get());
        VolumeRights.requireSpace(call, drive.get().volume().orElseThrow().storage());
      } else if (key.startsWith("unused")) {
        call.require(path, DISK);
        VolumeRights.requireSpace(call, VolumeId.parse(option.getValue()).storage());
      } else {
        set(key, option.getValue());
      }
    }
  }

  /** Refuses unless the caller may replace or remove the present values of these options. */
  void requireRemoval(VmConfig present, Collection<String> keys) {
    for (String given : keys) {
      String key = given.equals("cdrom") ? "ide2" : given;
      if (HostRights.isRootOnly(key)) {
        throw HostRights.rootOnly(key);
      }
      List<String> before = new ArrayList<>();
      present.get(key).ifPresent(before::add);
      Optional.ofNullable(present.pending().values().get(key)).ifPresent(before::add);
      for (String value : before) {
        HostRights.require(call, key, value);
        Drive.of(key, value).ifPresent(this::requireDrivePrivilege);
      }
      if (!DriveKeys.DRIVE_WITH_ANY_INDEX.matcher(key).matches()) {
        call.require(path, privileges(key));
      }
    }
  }

  /**
   * Refuses unless the caller may clone or restore a guest with these values. An administrator who
   * publishes a template has chosen its hook script and arguments, and any stored NIC without a
   * bridge.
   */
  static void requireCopy(Call call, Map<String, String> values, boolean template) {
    values.forEach((key, value) -> {
      if (!template || !key.matches("affinity|args|hookscript")) {
        HostRights.require(call, key, value);
      }
      card(key, value)
          .filter(card -> card.bridge().isPresent())
          .ifPresent(card -> NetworkRights.require(call, card));
    });
  }

  /**
   * Refuses a rollback or restore that would undo an administrator's change: one that brings a
   * network or host resource back, or removes a host resource.
   */
  static void requireReturn(Call call, Map<String, String> present, Map<String, String> saved) {
    NetworkRights.requireStillFiltered(call, GuestType.VM, present, saved);
    Set<String> keys = new TreeSet<>(present.keySet());
    keys.addAll(saved.keySet());
    for (String key : keys) {
      Optional<String> now = Optional.ofNullable(present.get(key));
      Optional<String> then = Optional.ofNullable(saved.get(key));
      if (!now.map(value -> reach(key, value)).equals(then.map(value -> reach(key, value)))) {
        now.ifPresent(value -> HostRights.require(call, key, value));
        then.ifPresent(value -> HostRights.require(call, key, value));
        then.flatMap(value -> card(key, value))
            .ifPresent(card -> NetworkRights.require(call, card));
      }
    }
  }

  /** The part of a value that permissions depend on. */
  private static Object reach(String key, String value) {
    return card(key, value)
        .<Object>map(card -> List.of(card.bridge(), card.tag(), card.trunks()))
        .orElse(value);
  }

  /** Refuses unless the caller may use the media, snippets and state storage that a value names. */
  void requireReferences(String key, String value) throws IOException {
    if (key.equals("vmstatestorage")) {
      VolumeRights.requireSpace(call, new StorageId(value.strip()));
    } else if (key.equals("cicustom")) {
      new SnippetRights(call, configs).require(value);
    }
    Optional<Drive> drive = Drive.of(key, value).filter(Drive::cdrom);
    if (drive.flatMap(Drive::volume).isPresent()) {
      VolumeRights.require(call, drive.get().volume().orElseThrow(), new Use.Cd(vmid));
    }
  }

  private static Optional<Net> card(String key, String value) {
    return key.matches("net[0-9]+") ? Optional.of(Net.parse(key, value)) : Optional.empty();
  }

  private void set(String key, String value) throws IOException {
    Optional<Drive> drive = Drive.of(key, value); // refuses a value that is no drive
    HostRights.require(call, key, value);
    if (drive.isPresent()) {
      requireDrive(drive.get());
    } else {
      call.require(path, privileges(key));
    }
    if (key.startsWith("unused")) {
      for (String volume : PropertyString.parse(value.strip(), "file").asMap().values()) {
        VolumeRights.require(call, VolumeId.parse(volume), new Use.Disk(vmid, owners));
      }
    }
    card(key, value).ifPresent(card -> NetworkRights.require(call, card));
    requireReferences(key, value);
  }

  private static String[] privileges(String key) {
    return PRIVILEGES.entrySet().stream()
        .filter(entry -> entry.getKey().matcher(key).matches())
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse(List.of("VM.Config.Options"))
        .toArray(String[]::new);
  }

  private void requireDrivePrivilege(Drive drive) {
    if (drive.isSeed() || drive.newDisk().filter(Drive.NewDisk::seed).isPresent()) {
      call.require(path, CDROM, CLOUD_INIT);
    } else {
      call.require(path, drive.cdrom() && drive.newDisk().isEmpty() ? CDROM : DISK);
    }
  }

  private void requireDrive(Drive drive) throws IOException {
    requireDrivePrivilege(drive);
    drive.newDisk().ifPresent(disk -> VolumeRights.requireSpace(call, disk.storage()));
    if (!drive.cdrom() && drive.volume().isPresent()) {
      VolumeRights.require(
          call,
          drive.volume().get(),
          drive.isSeed() ? new Use.Cd(vmid) : new Use.Disk(vmid, owners));
    }
    Optional<String> source = drive.importFrom();
    if (source.isPresent()) {
      VolumeRights.require(call, VolumeId.parse(source.get()), new Use.Import(owners));
    }
  }
}
