package org.quorate.vm.edit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.quorate.guest.config.MacAddress;
import org.quorate.guest.config.Net;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.guest.volume.VolumeAllocator;
import org.quorate.guest.volume.VolumeRecorder;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Quoted;
import org.quorate.model.VmId;
import org.quorate.storage.DiskSize;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;
import org.quorate.vm.config.DeviceFormat;
import org.quorate.vm.config.Drive;
import org.quorate.vm.config.OptionValidator;
import org.quorate.vm.config.Throttle;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.config.VmOption;
import org.quorate.vm.files.VmConfigStore;
import org.quorate.vm.importing.ImportSources;
import org.quorate.vm.qemu.UefiFirmware;
import org.quorate.vm.volume.BorrowedVolumes;
import org.quorate.vm.volume.ConfiguredDisks;
import org.quorate.vm.volume.DiskCopy;
import org.quorate.vm.volume.NewDisks;
import org.quorate.vm.volume.ProtectedDisks;
import org.quorate.vm.volume.SharedDiskCheck;

/**
 * Converts user input to stored options: validates values, allocates disks, generates MAC addresses
 * and keeps replaced disks as {@code unusedN}.
 */
public final class GuestEdit {
  private static final SecureRandom RANDOM = new SecureRandom();

  private final GuestSettings settings;
  private final VmConfigStore store;
  private final Storages storages;
  private final ImportSources importSources;
  private final DiskCopy diskCopy;
  private final VolumeAllocator allocator;
  private final SharedDiskCheck sharedDiskCheck;

  public GuestEdit(
      GuestSettings settings,
      VmConfigStore store,
      Storages storages,
      ImportSources importSources,
      DiskCopy diskCopy,
      VolumeAllocator allocator,
      SharedDiskCheck sharedDiskCheck) {
    this.settings = settings;
    this.store = store;
    this.storages = storages;
    this.importSources = importSources;
    this.diskCopy = diskCopy;
    this.allocator = allocator;
    this.sharedDiskCheck = sharedDiskCheck;
  }

  /**
   * The values in their stored form, with disks not yet allocated.
   *
   * @throws InvalidInput if one is invalid; nothing was changed
   */
  public SortedMap<String, String> checked(VmId vmid, Map<String, String> given)
      throws IOException {
    SortedMap<String, String> values = new TreeMap<>();
    for (Map.Entry<String, String> entry : given.entrySet()) {
      boolean cdrom = entry.getKey().equals("cdrom");
      String key = cdrom ? "ide2" : entry.getKey();
      String value = entry.getValue();
      String form = cdrom && !value.contains("media=") ? value + ",media=cdrom" : value;
      if (values.put(key, DeviceFormat.of(key, OptionValidator.normal(key, form))) != null) {
        throw new InvalidInput(
            Message.of("option.given-twice", "option '{key}' is given twice", key));
      }
    }
    for (Drive drive : Drive.in(values)) {
      check(vmid, drive);
      if (drive.bus() == Drive.Bus.EFIDISK && drive.newDisk().isPresent() && !drive.isImport()) {
        String options =
            UefiFirmware.ofNewDisk(drive, file -> Files.exists(Path.of(file))).toString();
        values.put(drive.key(), DeviceFormat.of(drive.key(), options));
      }
    }
    for (Map.Entry<String, String> option : values.entrySet()) {
      String key = option.getKey();
      Optional<VolumeId> volume =
          key.startsWith("unused") || key.equals("vmstate")
              ? ConfiguredDisks.volumeOf(option.getValue())
              : Optional.empty();
      if (key.startsWith("unused")) {
        volume.ifPresent(VolumeId::requireDrive);
      }
      if (volume.isPresent() && !isNamed(store.read(vmid), volume.get())) {
        storages.reservations().requireIdle(volume.get());
      }
      if (volume.flatMap(VolumeId::origin).isPresent()
          && !isNamed(store.read(vmid), volume.get())) {
        storages.requireRealBase(volume.get());
      }
    }
    return values;
  }

  private void check(VmId vmid, Drive drive) throws IOException {
    Throttle.of(drive.properties()).requireValid(drive.key());
    Optional<Drive.NewDisk> fresh = drive.newDisk();
    if (fresh.isPresent()) {
      storages.requireImages(fresh.get().storage());
      drive.requireFormat(fresh.get().format());
    }
    Optional<VolumeId> volume = drive.volume();
    // 0.2.0 stored import-from without acting on it; such a line may be sent back.
    boolean known = volume.isPresent() && isNamed(store.read(vmid), volume.get());
    if (drive.importFrom().isPresent() && !(known && isStored(vmid, drive))) {
      importSources.check(vmid, drive);
    }
    if (volume.isPresent()) {
      volume.get().requireDrive();
      if (volume.get().isBorrowedBy(vmid)
          && (drive.cdrom() || !SharedDiskCheck.isAttached(store.read(vmid), drive))) {
        new BorrowedVolumes(settings.node(), store, storages)
            .requireAttachable(drive, volume.get());
      }
      boolean disk =
          volume.get().owner().isPresent()
              || storages.definition(volume.get().storage()).offersLuns();
      if (disk && !known) {
        storages.requireImages(volume.get().storage());
        storages.requireNoBaseOfStorage(volume.get());
      }
      if (storages.find(volume.get()).isEmpty()) {
        throw new InvalidInput(
            Message.of(
                "drive.volume-missing",
                "{key}: volume '{volume}' does not exist: use STORAGE:SIZE to allocate a new disk",
                drive.key(),
                volume.get()));
      }
      if (!known) {
        storages.requireRealBase(volume.get());
      }
    }
    requireUnshared(vmid, store.read(vmid), drive);
  }

  /**
   * Writes a configuration with checked values. Another guest may have attached the same disk since
   * the check, on any node, so the check is repeated once this configuration is visible to all.
   */
  public void write(
      VmId vmid, SortedMap<String, String> values, VmConfig changed, NewDisks allocated)
      throws IOException {
    VmConfig former = store.require(vmid);
    List<VolumeId> gained =
        Drive.in(values).stream()
            .flatMap(drive -> drive.volume().stream())
            .filter(volume -> volume.owner().isPresent() && !isNamed(Optional.of(former), volume))
            .toList();
    allocated.name(changed, former, gained);
    try {
      for (Drive drive : Drive.in(values)) {
        requireUnshared(vmid, Optional.of(former), drive);
      }
    } catch (InvalidInput | IOException taken) {
      allocated.withdraw(former);
      throw taken;
    }
  }

  private void requireUnshared(VmId vmid, Optional<VmConfig> before, Drive drive)
      throws IOException {
    Optional<VmId> other = sharedDiskCheck.otherThanOfNew(vmid, before, drive);
    if (other.isPresent()) {
      throw new InvalidInput(
          Message.of(
              "drive.used-by-other",
              "{key}: VM {other} already uses this disk: add shared=1 if both may write to it",
              drive.key(),
              other.get()));
    }
  }

  private boolean isStored(VmId vmid, Drive drive) throws IOException {
    return store
        .require(vmid)
        .get(drive.key())
        .flatMap(value -> ConfiguredDisks.drive(drive.key(), value))
        .filter(stored -> stored.importFrom().equals(drive.importFrom()))
        .isPresent();
  }

  /**
   * Allocates the new disks among the values and generates missing MAC addresses.
   *
   * @param allocated collects the new volumes, also after a partial failure
   */
  public SortedMap<String, String> withAllocations(
      VmId vmid, SortedMap<String, String> values, VolumeRecorder allocated, Progress progress)
      throws IOException, InterruptedException {
    SortedMap<String, String> furnished = new TreeMap<>(values);
    for (Drive drive : Drive.in(values)) {
      Optional<Drive.NewDisk> fresh = drive.newDisk();
      if (drive.isImport()) {
        Volume volume = importSources.copy(vmid, drive, allocated, progress);
        furnished.put(drive.key(), drive.allocated(volume.id(), volume.size()).toString());
      } else if (fresh.isPresent()) {
        Drive.NewDisk disk = fresh.get();
        Volume volume =
            disk.seed()
                ? allocated.create(
                    claim -> storages.seed(disk.storage(), vmid, disk.format(), disk.size(), claim))
                : allocator.allocate(
                    disk.storage(),
                    vmid,
                    drive.newFormat(storages.defaultFormat(disk.storage())),
                    disk.size(),
                    allocated,
                    progress);
        progress.line(drive.key() + ": allocated '" + volume.id() + "', " + volume.size());
        if (drive.bus() == Drive.Bus.EFIDISK) {
          furnishFirmware(drive, volume);
        }
        furnished.put(drive.key(), drive.allocated(volume.id(), volume.size()).toString());
      } else if (drive.volume().isPresent() && drive.properties().get("size").isEmpty()) {
        DiskSize size = storages.find(drive.volume().get()).orElseThrow().size();
        furnished.put(drive.key(), drive.allocated(drive.volume().get(), size).toString());
      }
    }
    for (Net net : Net.in(values)) {
      if (net.mac().isEmpty()) {
        MacAddress mac = MacAddress.of(settings.macPrefix(), RANDOM.nextInt(1 << 24));
        furnished.put("net" + net.index(), net.with(mac).toString());
      }
    }
    return furnished;
  }

  private static boolean isNamed(Optional<VmConfig> before, VolumeId volume) {
    return before.stream().anyMatch(config -> ConfiguredDisks.references(config).contains(volume));
  }

  /** Initializes the EFI variables; the firmware rejects an empty flash. */
  private void furnishFirmware(Drive drive, Volume volume)
      throws IOException, InterruptedException {
    UefiFirmware firmware = UefiFirmware.of(drive);
    diskCopy.fill(drive.key(), List.of("-f", "raw", firmware.variables()), volume, Progress.SILENT);
  }

  /** The configuration with a value set; a disk that it replaces is kept as unused. */
  public VmConfig with(VmId vmid, VmConfig config, String key, String value) {
    if (key.equals("description")) {
      return config.withDescription(value);
    }
    Optional<Drive> drive = Drive.of(key, value);
    VmConfig kept = drive.isPresent() ? without(vmid, config, key) : config;
    Optional<VolumeId> attached = drive.flatMap(Drive::volume);
    for (Map.Entry<String, String> option : kept.values().entrySet()) {
      boolean stale =
          attached.isPresent()
              && option.getKey().startsWith("unused")
              && ConfiguredDisks.volumeOf(option.getValue())
                  .filter(attached.get()::isSameAs)
                  .isPresent();
      kept = stale ? kept.without(option.getKey()) : kept;
    }
    return kept.with(key, value);
  }

  /** The configuration without an option; the guest's disk in it is kept as unused. */
  public VmConfig without(VmId vmid, VmConfig config, String key) {
    if (key.equals("description")) {
      return config.withDescription("");
    }
    VmConfig bare = config.without(key);
    Optional<VolumeId> volume = ConfiguredDisks.disk(vmid, config.values(), key);
    return volume.isPresent() && !ConfiguredDisks.references(bare).contains(volume.get())
        ? ConfiguredDisks.withUnused(bare, volume.get())
        : bare;
  }

  /**
   * The configuration without an option whose disk, if it is one, is to be freed.
   *
   * @param freed collects the disk
   */
  public static VmConfig freeing(
      VmId vmid, VmConfig config, String key, Collection<VolumeId> freed) {
    Optional<VolumeId> disk = ConfiguredDisks.disk(vmid, config.values(), key);
    if (disk.isPresent() && ProtectedDisks.covers(config, disk.get())) {
      // The removal was pending when the protection was set.
      return ConfiguredDisks.withUnused(config.without(key), disk.get());
    }
    disk.ifPresent(freed::add);
    return key.equals("description") ? config.withDescription("") : config.without(key);
  }

  /**
   * The configuration with its pending changes applied.
   *
   * @param freed collects the disks to free once it is written
   */
  public VmConfig pendingApplied(VmId vmid, VmConfig config, Collection<VolumeId> freed) {
    VmConfig applied = config;
    for (String key : config.pending().deletes()) {
      applied =
          config.pending().forced().contains(key)
              ? freeing(vmid, applied, key, freed)
              : without(vmid, applied, key);
    }
    for (Map.Entry<String, String> change : config.pending().values().entrySet()) {
      applied = with(vmid, applied, change.getKey(), change.getValue());
    }
    // A disk that was replaced by itself, only with other properties, is not unused.
    for (Map.Entry<String, String> entry : applied.values().entrySet()) {
      boolean stale =
          entry.getKey().startsWith("unused")
              && usedElsewhere(applied, entry.getKey(), entry.getValue());
      applied = stale ? applied.without(entry.getKey()) : applied;
    }
    applied = applied.withPending(VmConfig.empty().pending());
    freed.removeAll(ConfiguredDisks.owned(vmid, applied));
    return applied;
  }

  private static boolean usedElsewhere(VmConfig config, String unused, String value) {
    return ConfiguredDisks.references(config.without(unused))
        .contains(ConfiguredDisks.volumeOf(value).orElse(null));
  }

  /** Refuses keys that are neither known options nor present in the file. */
  public static void requireKnown(VmConfig config, List<String> keys) {
    for (String key : keys) {
      boolean known =
          VmOption.of(key).isPresent()
              || config.get(key).isPresent()
              || config.pending().values().containsKey(key);
      if (!known) {
        throw new InvalidInput(
            Message.of("option.not-of-vm", "'{key}' is not a VM option", Quoted.of(key)));
      }
    }
  }
}
