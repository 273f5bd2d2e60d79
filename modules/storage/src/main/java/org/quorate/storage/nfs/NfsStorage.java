package org.quorate.storage.nfs;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.io.ReadLimit;
import org.quorate.storage.Content;
import org.quorate.storage.DirectoryLayout;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.DiskSize;
import org.quorate.storage.NameClaim;
import org.quorate.storage.QcowHeader;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.VolumeSnapshots;
import org.quorate.storage.block.ProgramRunner;
import org.quorate.storage.directory.QcowSnapshots;
import org.quorate.storage.image.Image;
import org.quorate.storage.image.ImageStorage;
import org.quorate.storage.image.StoredBitmaps;

/**
 * The disks of an {@code nfs} storage that is not mounted, which QEMU opens directly. They are the
 * same files that other nodes have mounted, and a name is reserved in the same way, by creating its
 * file.
 */
public final class NfsStorage implements ImageStorage {
  /** The number of names to try when other nodes reserve them first. */
  private static final int ALLOCATE_ATTEMPTS = 100;

  /** Both become part of a URL, in which other characters are reserved. */
  private static final Pattern PLACE = Pattern.compile("[\\w.-]+:/[\\w./+-]*");

  private final StorageId id;
  private final String server;
  private final String directory;
  private final DirectoryLayout layout;

  public NfsStorage(StorageDefinition definition) {
    id = definition.id();
    server = definition.needed("server");
    directory = definition.needed("export");
    layout = DirectoryLayout.with(definition.option("content-dirs").orElse(""));
    if (!PLACE.matcher(server + ":" + directory).matches()) {
      throw unmounted(Message.of("storage.nfs.for-name", "this server or export name"));
    }
  }

  /**
   * Whether the kernel lacks NFS support, built in or as a module, and libnfs is available instead.
   */
  public static boolean isNeeded(StorageDefinition definition) throws IOException {
    return definition.type().equals("nfs")
        && !ReadLimit.DEFAULT.readString(Path.of("/proc/filesystems")).contains("\tnfs\n")
        && !Files.exists(Path.of("/lib/modules", System.getProperty("os.version"), "kernel/fs/nfs"))
        && Libnfs.isInstalled();
  }

  private InvalidInput unmounted(Message what) {
    return new InvalidInput(
        Message.of(
            "storage.nfs.needs-mount",
            "storage '{storage}' must be mounted for {purpose}, but this node's kernel has no NFS support: use a kernel with NFS",
            id,
            what));
  }

  private <T> T there(NfsExport.Work<T> work) throws IOException {
    return NfsExport.with(server, directory, work);
  }

  @Override
  public Path path(VolumeId volume) {
    throw unmounted(
        Message.of("storage.nfs.for-operation", "this operation on '{volume}'", volume));
  }

  @Override
  public String address(VolumeId volume) {
    return "nfs://" + server + Path.of(directory, layout.path(volume));
  }

  @Override
  public void activate(VolumeId volume) throws IOException {
    if (!checkIfPresent(volume)) {
      throw new IOException("'" + volume + "' does not exist");
    }
  }

  /** Activation has checked the header; each further check would mount the export again. */
  @Override
  public Image open(VolumeId volume) throws IOException {
    volume.requireDrive();
    activate(volume);
    return new Image(address(volume), DirectoryLayout.format(volume));
  }

  @Override
  public Image withBackingFiles(VolumeId volume) throws IOException {
    DiskFormat format = DirectoryLayout.format(volume);
    if (format == DiskFormat.QCOW2) {
      var exists = checkIfPresent(volume);
    }
    return new Image(address(volume), format);
  }

  /**
   * Refuses a qcow2 volume that refers to another file.
   *
   * @return whether the volume exists
   */
  private boolean checkIfPresent(VolumeId volume) throws IOException {
    if (DirectoryLayout.format(volume) == DiskFormat.RAW) {
      return find(volume).isPresent();
    }
    try {
      there(export -> header(export, volume))
          .orElseThrow(() -> new IOException("'" + volume + "' is not a qcow2 file"))
          .requireAlone("'" + volume + "'");
      return true;
    } catch (NoSuchFileException absent) {
      return false;
    }
  }

  private Optional<QcowHeader> header(NfsExport export, VolumeId volume) throws IOException {
    return QcowHeader.parse(export.head(layout.path(volume), QcowHeader.LENGTH));
  }

  private Volume existing(VolumeId volume) throws IOException {
    return find(volume).orElseThrow(() -> new IOException("'" + volume + "' does not exist"));
  }

  @Override
  public Optional<Volume> find(VolumeId volume) throws IOException {
    return there(export -> find(export, volume));
  }

  @Override
  public Optional<String> fingerprint(VolumeId volume) throws IOException {
    return there(export -> {
      try {
        return Optional.of(Long.toUnsignedString(export.inode(layout.path(volume))));
      } catch (NoSuchFileException absent) {
        return Optional.empty();
      }
    });
  }

  private Optional<Volume> find(NfsExport export, VolumeId volume) throws IOException {
    DiskFormat format = DirectoryLayout.format(volume);
    try {
      long bytes =
          switch (format) {
            case SUBVOL -> 0L;
            case RAW -> export.size(layout.path(volume));
            case QCOW2 -> header(export, volume).map(QcowHeader::virtualBytes).orElse(0L);
          };
      return Optional.of(new Volume(volume, format, new DiskSize(bytes)));
    } catch (NoSuchFileException absent) {
      return Optional.empty();
    }
  }

  private String images() {
    return layout.directory(Content.IMAGES);
  }

  @Override
  public List<Volume> list() throws IOException {
    return there(export -> {
      List<Volume> volumes = new ArrayList<>();
      for (String guest : export.names(images())) {
        for (String file : export.names(images() + "/" + guest)) {
          Optional<String> name = DirectoryLayout.imageName(guest, file);
          if (name.isPresent()) {
            find(export, new VolumeId(id, name.get())).ifPresent(volumes::add);
          }
        }
      }
      return volumes;
    });
  }

  /** Other nodes may have created clones. Their bases are not read here, so every clone counts. */
  @Override
  public List<Volume> clones(VolumeId base) throws IOException {
    List<Volume> all = list();
    return there(export -> {
      List<Volume> linked = new ArrayList<>();
      for (Volume volume : all) {
        if (volume.format() == DiskFormat.QCOW2
            && header(export, volume.id()).filter(QcowHeader::backed).isPresent()) {
          linked.add(volume);
        }
      }
      return linked;
    });
  }

  private VolumeId named(VmId vmid, String name, DiskFormat format) {
    return new VolumeId(id, vmid + "/" + name + "." + format.word());
  }

  private VolumeId takeNext(NfsExport export, VmId vmid, DiskFormat format, NameClaim claim)
      throws IOException {
    for (int attempt = 1; true; attempt++) {
      VolumeId volume =
          DirectoryLayout.claimNext(
              vmid,
              format,
              export.names(images() + "/" + vmid),
              name -> named(vmid, name, format),
              claim);
      try {
        export.create(layout.path(volume));
        return volume;
      } catch (FileAlreadyExistsException taken) {
        if (attempt == ALLOCATE_ATTEMPTS) {
          throw taken;
        }
      }
    }
  }

  @Override
  public Volume allocate(VmId vmid, DiskFormat format, DiskSize size, NameClaim claim)
      throws IOException {
    return filled(there(export -> takeNext(export, vmid, format, claim)), size);
  }

  @Override
  public Volume create(VmId vmid, String name, DiskFormat format, DiskSize size)
      throws IOException {
    VolumeId volume = named(vmid, name, format);
    return filled(
        there(export -> {
          if (export.names(images() + "/" + vmid).stream()
              .anyMatch(file -> file.startsWith(name + "."))) {
            throw new FileAlreadyExistsException(volume.toString());
          }
          export.create(layout.path(volume));
          return volume;
        }),
        size);
  }

  private Volume filled(VolumeId volume, DiskSize size) throws IOException {
    try {
      return sized("create", volume, size);
    } catch (IOException failed) {
      free(volume);
      throw failed;
    }
  }

  private Volume sized(String how, VolumeId volume, DiskSize size) throws IOException {
    DiskFormat format = DirectoryLayout.format(volume);
    String file = how.equals("create") ? address(volume) : image(volume).fileName();
    ProgramRunner.REAL.runToEnd(
        List.of("qemu-img", how, "-q", "-f", format.word(), file, "" + size.bytes()));
    return new Volume(volume, format, size);
  }

  @Override
  public Volume seed(VmId vmid, DiskFormat format, DiskSize size) throws IOException {
    String name = "vm-" + vmid + "-cloudinit";
    Optional<Volume> there = find(named(vmid, name, format));
    return there.isPresent() ? there.get() : create(vmid, name, format, size);
  }

  @Override
  public Volume grow(VolumeId volume, DiskSize size, boolean inUse) throws IOException {
    Volume now = existing(volume);
    if (size.compareTo(now.size()) <= 0) {
      return now;
    }
    if (inUse) {
      return new Volume(volume, now.format(), size);
    }
    StoredBitmaps.beforeResize(volume, new Image(address(volume), now.format()));
    try {
      return sized("resize", volume, size);
    } catch (IOException failed) {
      throw StoredBitmaps.notEnlarged(volume, failed);
    }
  }

  @Override
  public void free(VolumeId volume) throws IOException {
    if (volume.owner().isEmpty()) {
      throw new InvalidInput(
          Message.of("volume.not-a-guest-disk", "volume '{volume}' is not a guest's disk", volume));
    }
    there(export -> {
      export.remove(layout.path(volume));
      return volume;
    });
  }

  /** A new file is sparse, or an empty qcow2 image. */
  @Override
  public boolean allocatesZeroed() {
    return true;
  }

  @Override
  public boolean links() {
    return false;
  }

  @Override
  public Volume link(VolumeId base, VmId vmid, NameClaim claim) {
    throw unmounted(Message.of("storage.nfs.for-clones", "linked clones"));
  }

  @Override
  public Volume renamed(VolumeId from, VolumeId to) throws IOException {
    return existing(
        there(export -> {
          if (!from.equals(to) && find(export, from).isPresent()) {
            if (find(export, to).isPresent()) {
              throw new FileAlreadyExistsException(to.toString());
            }
            export.rename(layout.path(from), layout.path(to));
          }
          return to;
        }));
  }

  @Override
  public Volume give(VolumeId disk, VmId to, NameClaim claim) throws IOException {
    DiskFormat format = existing(disk).format();
    return existing(
        there(export -> {
          VolumeId given = takeNext(export, to, format, claim);
          export.rename(layout.path(disk), layout.path(given));
          return given;
        }));
  }

  @Override
  public Optional<VolumeSnapshots> snapshots(VolumeId disk) {
    return DirectoryLayout.format(disk) == DiskFormat.QCOW2
        ? Optional.of(new QcowSnapshots(this, disk))
        : Optional.empty();
  }

  @Override
  public Space space() throws IOException {
    return there(NfsExport::space);
  }
}
