package org.quorate.storage.directory;

import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.quorate.linux.kernel.FileSystemSpace;
import org.quorate.linux.kernel.PathHandle;
import org.quorate.linux.process.Fsync;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.VmId;
import org.quorate.storage.Content;
import org.quorate.storage.DirectoryLayout;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.DiskSize;
import org.quorate.storage.MountSource;
import org.quorate.storage.NameClaim;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.VolumeSnapshots;
import org.quorate.storage.image.BackingChain;
import org.quorate.storage.image.Image;
import org.quorate.storage.image.ImageStorage;
import org.quorate.storage.image.QcowFile;

/**
 * The volumes of one {@code dir} storage. Nodes that share the directory may allocate concurrently:
 * a disk name is reserved by creating its file exclusively.
 */
public final class DirectoryStorage implements ImageStorage {
  /** The number of names to try when other nodes reserve them first. */
  private static final int ALLOCATE_ATTEMPTS = 100;

  private static final String BTRFS = "btrfs";

  /** File systems on which a file may get another inode number whenever nothing has it open. */
  private static final Set<String> INVENTED_INODES =
      Set.of("cifs", "smb3", "vfat", "exfat", "fuse.sshfs", "fuse.rclone", "fuse.s3fs");

  private final StorageDefinition definition;
  private final Path root;
  private final DirectoryLayout layout;
  private final BackingFiles backing;

  public DirectoryStorage(StorageDefinition definition) {
    this.definition = definition;
    this.root = definition.directory().normalize();
    this.layout = DirectoryLayout.with(definition.option("content-dirs").orElse(""));
    this.backing = new BackingFiles(images().normalize());
  }

  private Path images() {
    return root.resolve(layout.directory(Content.IMAGES));
  }

  /**
   * The volume's path; the volume need not exist.
   *
   * @throws InvalidInput when the name is invalid on a directory storage
   */
  @Override
  public Path path(VolumeId volume) {
    return subvolume(volume).map(Subvolume::file).orElseGet(() -> plain(volume));
  }

  private DiskFile file(VolumeId volume) {
    return new DiskFile(volume, path(volume));
  }

  /** The volume's own file, where it has one. */
  private Path plain(VolumeId volume) {
    Path path = root.resolve(layout.path(volume)).normalize();
    if (!path.startsWith(root) || path.equals(root)) {
      throw new InvalidInput(
          Message.of(
              "volume.outside-storage",
              "volume '{volume}' is outside its storage directory",
              volume));
    }
    return path;
  }

  /** The subvolume that contains a disk; empty if the disk is a plain file or does not exist. */
  private Optional<Subvolume> subvolume(VolumeId volume) {
    return sharesBlocks() && volume.owner().isPresent()
        ? Subvolume.of(plain(volume)).filter(Subvolume::exists)
        : Optional.empty();
  }

  /** Allocates an empty, sparse disk under the guest's next free disk name. */
  @Override
  public Volume allocate(VmId vmid, DiskFormat format, DiskSize size, NameClaim claim)
      throws IOException, InterruptedException {
    return format == DiskFormat.SUBVOL
        ? nextDirectory(vmid, claim, id -> tree(id).create())
        : next(vmid, format, size, claim, id -> file(id).makeEmpty(format, size));
  }

  private DirectoryVolume tree(VolumeId volume) {
    return new DirectoryVolume(plain(volume), sharesBlocks());
  }

  private Volume nextDirectory(VmId vmid, NameClaim claim, Filling making)
      throws IOException, InterruptedException {
    VolumeId id = underNextName(vmid, DiskFormat.SUBVOL, claim, making);
    Fsync.sync(images());
    return new Volume(id, DiskFormat.SUBVOL, new DiskSize(0));
  }

  @Override
  public MountSource mountSource(VolumeId volume, Optional<String> snapshot)
      throws IOException, InterruptedException {
    if (volume.isSubvolume()) {
      DirectoryVolume tree = tree(volume);
      if (!tree.exists()) {
        throw absent(volume);
      }
      tree.hide();
      return new MountSource.Directory(snapshot.map(tree::at).orElse(tree.directory()));
    }
    if (snapshot.isEmpty()) {
      return new MountSource.ImageFile(path(volume));
    }
    VolumeSnapshots snapshots =
        snapshots(volume)
            .orElseThrow(() ->
                new InvalidInput(
                    Message.of(
                        "volume.no-snapshots", "'{volume}' does not support snapshots", volume)));
    return new MountSource.ImageFile(
        Path.of(snapshots.open(snapshot.get()).orElseThrow().address()));
  }

  /** Initializes a disk's newly created file. */
  private interface Filling {
    void fill(VolumeId id) throws IOException, InterruptedException;
  }

  private Volume next(VmId vmid, DiskFormat format, DiskSize size, NameClaim claim, Filling filling)
      throws IOException, InterruptedException {
    return new Volume(underNextName(vmid, format, claim, id -> take(id, filling)), format, size);
  }

  /**
   * @param making fails with {@link FileAlreadyExistsException} if the name is taken
   */
  private VolumeId underNextName(VmId vmid, DiskFormat format, NameClaim claim, Filling making)
      throws IOException, InterruptedException {
    for (int attempt = 1; true; attempt++) {
      VolumeId id =
          DirectoryLayout.claimNext(
              vmid, format, names(directory(vmid)), name -> id(vmid, name, format), claim);
      try {
        making.fill(id);
        return id;
      } catch (FileAlreadyExistsException takenByAnotherNode) {
        if (attempt == ALLOCATE_ATTEMPTS) {
          throw takenByAnotherNode;
        }
      }
    }
  }

  private VolumeId id(VmId vmid, String name, DiskFormat format) {
    return new VolumeId(definition.id(), vmid + "/" + name + "." + format.word());
  }

  @Override
  public Volume create(VmId vmid, String name, DiskFormat format, DiskSize size)
      throws IOException, InterruptedException {
    for (String there : names(directory(vmid))) {
      if (there.equals(name) || there.startsWith(name + ".")) {
        throw new FileAlreadyExistsException(definition.id() + ":" + vmid + "/" + there);
      }
    }
    VolumeId id = id(vmid, name, format);
    if (format == DiskFormat.SUBVOL) {
      tree(id).create();
      Fsync.sync(images());
      return new Volume(id, format, new DiskSize(0));
    }
    return made(id, format, size);
  }

  /** The guest's cloud-init volume; an existing one is reused. */
  @Override
  public Volume seed(VmId vmid, DiskFormat format, DiskSize size)
      throws IOException, InterruptedException {
    VolumeId id =
        new VolumeId(definition.id(), vmid + "/vm-" + vmid + "-cloudinit." + format.word());
    var unused = directory(vmid);
    try {
      return made(id, format, size);
    } catch (FileAlreadyExistsException there) {
      return new Volume(id, format, size); // it is regenerated at each start
    }
  }

  /** The guest's disk directory; created if missing. */
  private Path directory(VmId vmid) throws IOException {
    StorageRoot.require(definition);
    return Files.createDirectories(images().resolve(vmid.toString()));
  }

  private Volume made(VolumeId id, DiskFormat format, DiskSize size)
      throws IOException, InterruptedException {
    take(id, one -> file(one).makeEmpty(format, size));
    return new Volume(id, format, size);
  }

  /** Reserves the name by creating its file exclusively, and cleans up on failure. */
  private void take(VolumeId id, Filling filling) throws IOException, InterruptedException {
    Optional<Subvolume> own = sharesBlocks() ? Subvolume.of(plain(id)) : Optional.empty();
    if (own.isPresent() && Files.getFileStore(root).type().equals(BTRFS)) {
      if (Files.exists(plain(id))) {
        throw new FileAlreadyExistsException(plain(id).toString());
      }
      own.get().create(definition.flag("nocow", false));
    }
    Files.createFile(
        path(id),
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-r-----")));
    boolean filled = false;
    try {
      filling.fill(id);
      Fsync.syncName(plain(id));
      Fsync.sync(images());
      filled = true;
    } finally {
      if (!filled) {
        free(id);
      }
    }
  }

  /** A new file is sparse, or an empty qcow2 image. */
  @Override
  public boolean allocatesZeroed() {
    return true;
  }

  @Override
  public boolean links() {
    return true;
  }

  @Override
  public Volume renamed(VolumeId from, VolumeId to) throws IOException {
    if (!from.equals(to) && Files.exists(path(from))) {
      rename(from, to);
    }
    return find(to).orElseThrow(() -> absent(from));
  }

  /**
   * Renames a disk.
   *
   * @throws FileAlreadyExistsException when the new name exists
   */
  public void rename(VolumeId from, VolumeId to) throws IOException {
    Optional<Subvolume> own = subvolume(from);
    if (own.isPresent()) {
      own.get().rename(Subvolume.of(plain(to)).orElseThrow());
    } else {
      Files.move(plain(from), plain(to));
    }
    Fsync.syncName(plain(to));
  }

  @Override
  public Volume give(VolumeId disk, VmId to, NameClaim claim)
      throws IOException, InterruptedException {
    Volume now = find(disk).orElseThrow(() -> absent(disk));
    VolumeId given = underNextName(to, now.format(), claim, id -> moveToNewName(disk, id));
    Fsync.sync(images());
    removeIfEmpty(plain(disk).resolveSibling(""));
    return listed(given).orElseThrow(() -> absent(given));
  }

  private void moveToNewName(VolumeId disk, VolumeId id) throws IOException {
    if (disk.isSubvolume()) {
      tree(id).hide();
      rename(disk, id);
    } else if (subvolume(disk).isPresent()) {
      rename(disk, id);
    } else {
      Files.createFile(plain(id)); // rename(2) alone would replace another node's new disk
      Files.move(plain(disk), plain(id), StandardCopyOption.ATOMIC_MOVE);
      Fsync.syncName(plain(id));
    }
  }

  /** The guest's directory is removed with its last disk. */
  private static void removeIfEmpty(Path directory) throws IOException {
    try {
      Files.deleteIfExists(directory);
    } catch (DirectoryNotEmptyException otherDisks) {
      // Other disks remain in it.
    }
  }

  private static IOException absent(VolumeId id) {
    return new IOException("'" + id + "' does not exist");
  }

  @Override
  public Optional<VolumeSnapshots> snapshots(VolumeId disk) throws IOException {
    return switch (DirectoryLayout.format(disk)) {
      case SUBVOL -> tree(disk).isSubvolume() ? Optional.of(tree(disk)) : Optional.empty();
      case QCOW2 -> Optional.of(new QcowSnapshots(this, disk));
      case RAW -> {
        Optional<Subvolume> own = subvolume(disk);
        if (own.isPresent()) {
          yield Optional.of(own.get());
        }
        yield sharesBlocks() ? Optional.of(new ReflinkSnapshots(path(disk))) : Optional.empty();
      }
    };
  }

  /** Whether the file system supports reflinks. */
  private boolean sharesBlocks() {
    return definition.type().equals(BTRFS);
  }

  @Override
  public Volume link(VolumeId base, VmId vmid, NameClaim claim)
      throws IOException, InterruptedException {
    Volume from = find(base).orElseThrow(() -> absent(base));
    if (base.isSubvolume()) {
      if (!tree(base).isSubvolume()) {
        throw new InvalidInput(
            Message.of(
                "volume.no-linked-clones",
                "'{base}' does not support linked clones: make a full clone",
                base));
      }
      return nextDirectory(vmid, claim, id -> tree(id).createFrom(tree(base)));
    }
    if (sharesBlocks() && from.format() == DiskFormat.RAW) {
      // A reflink copy shares blocks, but neither file depends on the other.
      return next(vmid, DiskFormat.RAW, from.size(), claim, id -> file(id).share(path(base)));
    }
    var checked = image(base);
    // A relative name stays valid wherever the storage is mounted.
    String behind = images().resolve("vm").relativize(path(base)).toString();
    Volume made =
        next(vmid, DiskFormat.QCOW2, from.size(), claim, id -> file(id).makeClone(behind, from));
    VolumeId linked = new VolumeId(definition.id(), base.own().name() + "/" + made.id().name());
    return new Volume(linked, made.format(), made.size());
  }

  @Override
  public Volume grow(VolumeId id, DiskSize size, boolean inUse)
      throws IOException, InterruptedException {
    Volume now = find(id).orElseThrow(() -> absent(id));
    if (id.isSubvolume()) {
      throw new InvalidInput(
          Message.of(
              "volume.resize-directory",
              "cannot resize '{volume}': it is a directory, limited only by its storage's space",
              id));
    }
    if (size.compareTo(now.size()) <= 0) {
      return now;
    }
    if (!inUse) {
      file(id).grow(image(id), size);
    }
    return new Volume(id, now.format(), size);
  }

  /** Removes the volume; succeeds if it no longer exists. */
  @Override
  public void free(VolumeId volume) throws IOException {
    if (volume.owner().isEmpty()) {
      throw new InvalidInput(
          Message.of("volume.not-a-guest-disk", "volume '{volume}' is not a guest's disk", volume));
    }
    Optional<Subvolume> own = subvolume(volume);
    if (volume.isSubvolume()) {
      tree(volume).free();
    } else if (own.isPresent()) {
      own.get().free();
    } else {
      if (sharesBlocks()) {
        ReflinkSnapshots.free(plain(volume));
      }
      List<Path> snapshots = backing.exclusiveSnapshots(plain(volume));
      Files.deleteIfExists(plain(volume));
      for (Path snapshot : snapshots) {
        Files.deleteIfExists(snapshot);
      }
    }
    removeIfEmpty(plain(volume).resolveSibling(""));
  }

  /** Whether a disk's snapshots are its backing files, as in Proxmox VE's volume chains. */
  public boolean isChain(VolumeId disk) {
    return !backing.snapshots(path(disk)).isEmpty();
  }

  /** Looks up the disk; empty if it does not exist. */
  @Override
  public Optional<Volume> find(VolumeId id) throws IOException {
    Path path = path(id);
    DiskFormat format = DirectoryLayout.format(id);
    try {
      return Optional.of(new Volume(id, format, size(path, format)));
    } catch (NoSuchFileException absent) {
      return Optional.empty();
    }
  }

  @Override
  public Optional<String> fingerprint(VolumeId id) throws IOException {
    Optional<String> identity = PathHandle.identity(path(id));
    return identity.isPresent() && INVENTED_INODES.contains(Files.getFileStore(images()).type())
        ? Optional.of(UNDISTINGUISHED)
        : identity;
  }

  /** Every disk in the storage, ordered by id; other files are skipped. */
  @Override
  public List<Volume> list() throws IOException {
    List<Volume> volumes = new ArrayList<>();
    for (String guest : names(images())) {
      for (String file : names(images().resolve(guest))) {
        Path entry = images().resolve(guest).resolve(file);
        String shown =
            sharesBlocks() && !file.endsWith(".subvol") ? Subvolume.name(entry).orElse(file) : file;
        Optional<String> name = DirectoryLayout.imageName(guest, shown);
        if (name.isPresent()) {
          listed(new VolumeId(definition.id(), name.get())).ifPresent(volumes::add);
        }
      }
    }
    return volumes;
  }

  @Override
  public boolean lacksBase(VolumeId volume) {
    return DirectoryLayout.format(volume) == DiskFormat.QCOW2
        && listed(volume.own())
            .flatMap(found -> found.id().origin())
            .filter(base -> Files.notExists(path(base)))
            .isPresent();
  }

  /** An unreadable disk is still listed, and does not fail the listing. */
  private Optional<Volume> listed(VolumeId id) {
    try {
      if (DirectoryLayout.format(id) == DiskFormat.QCOW2) {
        QcowFile file = QcowFile.read(path(id));
        VolumeId name =
            backing
                .base(path(id), file)
                .map(base -> new VolumeId(id.storage(), base + "/" + id.name()))
                .orElse(id);
        return Optional.of(new Volume(name, DiskFormat.QCOW2, file.size()));
      }
      return find(id);
    } catch (NoSuchFileException gone) {
      return Optional.empty();
    } catch (IOException broken) {
      return Optional.of(new Volume(id, DirectoryLayout.format(id), new DiskSize(0)));
    }
  }

  private static DiskSize size(Path path, DiskFormat format) throws IOException {
    return switch (format) {
      case SUBVOL -> {
        if (!Files.readAttributes(path, BasicFileAttributes.class).isDirectory()) {
          throw new IOException("'" + path + "' is not a directory");
        }
        yield new DiskSize(0);
      }
      case RAW -> new DiskSize(Files.size(path));
      case QCOW2 -> QcowFile.read(path).size();
    };
  }

  @Override
  public void activate(VolumeId volume) throws IOException {
    if (!volume.isSubvolume()) {
      var checked = withBackingFiles(volume);
    }
  }

  @Override
  public Image withBackingFiles(VolumeId volume) throws IOException {
    return backing.image(path(volume), DirectoryLayout.format(volume));
  }

  @Override
  public String metadataFileName(VolumeId volume) throws IOException {
    return BackingChain.top(path(volume)).fileName();
  }

  @Override
  public Space space() throws IOException {
    try {
      FileSystemSpace space = FileSystemSpace.of(root);
      return new Space(space.bytes(), space.bytes() - space.freeBytes(), space.usableBytes());
    } catch (NoSuchFileException absent) {
      return Space.NONE;
    }
  }

  static List<String> names(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .map(path -> String.valueOf(path.getFileName()))
          .filter(name -> !name.startsWith("."))
          .sorted()
          .toList();
    } catch (NoSuchFileException | NotDirectoryException absent) {
      return List.of();
    }
  }

  @Override
  public Optional<String> identity() throws IOException {
    return IdentityFile.in(images());
  }
}
