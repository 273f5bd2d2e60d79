package org.quorate.vm.importing;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.quorate.guest.GuestLocker;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.guest.volume.VolumeAllocator;
import org.quorate.guest.volume.VolumeRecorder;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.storage.Content;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.DiskSize;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.image.FileRange;
import org.quorate.storage.image.ForeignImage;
import org.quorate.storage.image.ImportVolumes;
import org.quorate.storage.node.Storages;
import org.quorate.vm.config.Drive;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.files.VmConfigStore;
import org.quorate.vm.runtime.QemuProcesses;
import org.quorate.vm.volume.DiskCopy;

/**
 * Fills a new disk from the source in its {@code import-from}: an import volume, a file of the
 * host, or another disk. Whether the caller may read the source is decided before, by the API.
 */
public final class ImportSources {

  private final GuestSettings settings;
  private final VmConfigStore store;
  private final Storages storages;
  private final GuestLocker locker;
  private final QemuProcesses processes;
  private final EfiImport efiImport;
  private final DiskCopy diskCopy;
  private final VolumeAllocator allocator;

  public ImportSources(
      GuestSettings settings,
      VmConfigStore store,
      Storages storages,
      GuestLocker locker,
      QemuProcesses processes,
      EfiImport efiImport,
      DiskCopy diskCopy,
      VolumeAllocator allocator) {
    this.settings = settings;
    this.store = store;
    this.storages = storages;
    this.locker = locker;
    this.processes = processes;
    this.efiImport = efiImport;
    this.diskCopy = diskCopy;
    this.allocator = allocator;
  }

  /** Refuses what {@link #copy} would refuse at once, without changing anything. */
  public void check(VmId vmid, Drive drive) throws IOException {
    String source = drive.importFrom().orElseThrow();
    if (!drive.isImport()) {
      throw new InvalidInput(
          Message.of(
              "disk-import.size-not-zero",
              "{key}: import-from needs a new disk of size 0: use STORAGE:0,import-from={source}",
              drive.key(),
              source));
    }
    if (isDisk(drive)) {
      requireIdle(vmid, drive, disk(drive).id());
      return;
    }
    try (FileRange file = open(source)) {
      var checked = image(source, file);
    }
  }

  /**
   * Allocates the drive's disk and copies the source into it. Call with the guest's lock held.
   *
   * @param allocated receives the new volume, also when the copy fails
   */
  public Volume copy(VmId vmid, Drive drive, VolumeRecorder allocated, Progress progress)
      throws IOException, InterruptedException {
    if (isDisk(drive)) {
      return copyDisk(vmid, drive, allocated, progress);
    }
    String source = drive.importFrom().orElseThrow();
    try (FileRange file = open(source)) {
      ForeignImage image = image(source, file);
      DiskImport.warnIfMisnamed(image, progress);
      DiskSize size = image.size();
      image.requireComplete();
      Optional<byte[]> efi = efiImport.converted(drive, image.arguments(), size);
      Volume made = allocate(vmid, drive, size(drive, efi, size), allocated, progress);
      if (efi.isPresent()) {
        efiImport.fill(drive, efi.get(), made, progress);
      } else {
        diskCopy.fill(drive.key(), image, made, progress);
      }
      return made;
    }
  }

  private Volume copyDisk(VmId vmid, Drive drive, VolumeRecorder allocated, Progress progress)
      throws IOException, InterruptedException {
    VolumeId id = disk(drive).id();
    requireIdle(vmid, drive, id);
    List<GuestLocks.Held> locks = new ArrayList<>();
    try {
      // The locks keep these guests from starting, leaving the node or being destroyed here, and
      // another copy from deactivating the volume.
      for (VmId user : users(id)) {
        if (!user.equals(vmid)) {
          locks.add(locker.lock(user));
        }
      }
      Optional<String> template = remoteTemplate(id);
      requireIdle(vmid, drive, id);
      Volume disk = disk(drive);
      Volume made;
      try (DiskCopy.Source source = diskCopy.open(disk, Optional.empty())) {
        Optional<byte[]> efi = efiImport.converted(drive, source.arguments(), source.size());
        made = allocate(vmid, drive, size(drive, efi, source.size()), allocated, progress);
        if (efi.isPresent()) {
          efiImport.fill(drive, efi.get(), made, progress);
        } else {
          diskCopy.fill(drive.key(), source.arguments(), made, progress);
        }
      }
      // This node's locks do not protect a template on another node. If its disk was freed, the
      // copy may have read blocks that now belong to another volume.
      if (template.isPresent()
          && (storages.find(id).isEmpty() || !remoteTemplate(id).equals(template))) {
        throw refusal(
            drive,
            Message.of(
                "disk-import.template-changed",
                "the source template changed during the copy. Import it again"));
      }
      return made;
    } finally {
      locks.forEach(GuestLocks.Held::close);
    }
  }

  /** Converted EFI variables have the size of their type; every other disk has its source's. */
  private static DiskSize size(Drive drive, Optional<byte[]> efi, DiskSize source) {
    return efi.isPresent() ? drive.newDisk().orElseThrow().size() : source;
  }

  private Volume allocate(
      VmId vmid, Drive drive, DiskSize size, VolumeRecorder allocated, Progress progress)
      throws IOException, InterruptedException {
    Drive.NewDisk wanted = drive.newDisk().orElseThrow();
    String from = drive.importFrom().orElseThrow();
    if (drive.bus() == Drive.Bus.EFIDISK && size.compareTo(wanted.size()) < 0) {
      throw new InvalidInput(
          Message.of(
              "disk-import.efi-size",
              "{key}: '{source}' has size {size}, but these EFI variables need {needed}: specify the efitype of the source",
              drive.key(),
              from,
              size,
              wanted.size()));
    }
    DiskFormat format = drive.newFormat(storages.defaultFormat(wanted.storage()));
    Volume made = allocator.allocate(wanted.storage(), vmid, format, size, allocated, progress);
    progress.line(drive.key() + ": importing '" + from + "' to '" + made.id() + "', " + size);
    return made;
  }

  /** Whether the source is a disk on a storage, and not a file from outside. */
  private static boolean isDisk(Drive drive) {
    String source = drive.importFrom().orElseThrow();
    if (source.startsWith("/")) {
      return false;
    }
    VolumeId volume = VolumeId.parse(source);
    if (volume.content() != Content.IMPORT && volume.content() != Content.IMAGES) {
      throw new InvalidInput(
          Message.of(
              "disk-import.wrong-content",
              "{key}: cannot import from '{volume}', which has content type '{content}': use a disk or a volume of content type 'import'",
              drive.key(),
              volume,
              volume.content().word()));
    }
    return volume.content() == Content.IMAGES;
  }

  private FileRange open(String source) throws IOException {
    if (source.startsWith("/")) {
      storages.requireComplete(Path.of(source));
      return FileRange.open(Path.of(source));
    }
    VolumeId volume = VolumeId.parse(source);
    return storages.files(volume.storage()).openImport(volume);
  }

  private static ForeignImage image(String source, FileRange file) throws IOException {
    return source.startsWith("/")
        ? ForeignImage.of(file)
        : ImportVolumes.image(VolumeId.parse(source), file);
  }

  private Volume disk(Drive drive) throws IOException {
    VolumeId id = VolumeId.parse(drive.importFrom().orElseThrow());
    storages.requireImages(id.storage());
    storages.requireNoBaseOfStorage(id);
    storages.reservations().requireComplete(id);
    return storages
        .find(id)
        .orElseThrow(() ->
            new InvalidInput(
                Message.of(
                    "disk-import.source-missing",
                    "{key}: volume '{volume}' does not exist",
                    drive.key(),
                    id)));
  }

  /** The guests that could change a disk. Linked clones only read their base. */
  private SortedSet<VmId> users(VolumeId disk) throws IOException {
    SortedSet<VmId> users = new TreeSet<>();
    if (disk.isBase()) {
      disk.owner().ifPresent(users::add);
    } else {
      storages.usage().of(disk).forEach(reference -> users.add(reference.guest()));
    }
    return users;
  }

  private NodeName node(VmId guest) throws IOException {
    return store.everywhere().getOrDefault(guest, settings.node());
  }

  /** The configuration of the disk's template, if it has one on another node. */
  private Optional<String> remoteTemplate(VolumeId disk) throws IOException {
    if (!disk.isBase() || disk.owner().isEmpty()) {
      return Optional.empty();
    }
    VmId template = disk.owner().get();
    NodeName node = node(template);
    return node.equals(settings.node())
        ? Optional.empty()
        : store.read(node, template).map(VmConfig::text);
  }

  /**
   * @param target gets the copy; its own {@code lock} is the caller's concern
   */
  private void requireIdle(VmId target, Drive drive, VolumeId disk) throws IOException {
    for (VmId user : users(disk)) {

      NodeName node = node(user);
      if (!disk.isBase() && !node.equals(settings.node())) {
        throw refusal(
            drive,
            Message.of(
                "disk-import.vm-elsewhere",
                "VM {vmid} uses it and is on node '{node}'. Import it there, or migrate that VM here",
                user,
                node));
      }
      if (processes.findUnlessEnded(user).isPresent()) {
        throw refusal(
            drive,
            Message.of(
                "disk-import.vm-running",
                "VM {vmid} uses it and is running. Shut that VM down, or clone it",
                user));
      }
      Optional<String> lock = store.read(node, user).flatMap(config -> config.get("lock"));
      if (lock.isPresent() && !user.equals(target)) {
        throw refusal(
            drive,
            Message.of(
                "disk-import.vm-locked",
                "VM {vmid} uses it and is locked ({lock}). Wait for that operation to end",
                user,
                lock.get()));
      }
    }
  }

  private static Refused refusal(Drive drive, Message reason) {
    return new Refused(
        Message.of(
            "disk-import.refused",
            "{key}: cannot import from '{source}': {reason}",
            drive.key(),
            drive.importFrom().orElseThrow(),
            reason));
  }
}
