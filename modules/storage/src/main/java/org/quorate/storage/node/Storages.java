package org.quorate.storage.node;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.quorate.linux.process.OperationGuard;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.config.FileText;
import org.quorate.model.config.StorageTrait;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.storage.Content;
import org.quorate.storage.DirectoryLayout;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.DiskSize;
import org.quorate.storage.MountSource;
import org.quorate.storage.NameClaim;
import org.quorate.storage.Storage;
import org.quorate.storage.StorageConfig;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.StoredFiles;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeAction;
import org.quorate.storage.VolumeChanges;
import org.quorate.storage.VolumeId;
import org.quorate.storage.VolumeName;
import org.quorate.storage.VolumeSnapshots;
import org.quorate.storage.archive.BackupArchive;
import org.quorate.storage.block.BlockStorage;
import org.quorate.storage.block.ProgramRunner;
import org.quorate.storage.block.VolumeGroupUsers;
import org.quorate.storage.block.ZfsStreams;
import org.quorate.storage.ceph.CephClient;
import org.quorate.storage.directory.DirectoryFiles;
import org.quorate.storage.directory.DirectoryStorage;
import org.quorate.storage.image.Image;
import org.quorate.storage.image.ImageStorage;
import org.quorate.storage.iscsi.IscsiStorage;
import org.quorate.storage.key.KeyRing;
import org.quorate.storage.mount.ExpectedMounts;
import org.quorate.storage.mount.Mounts;
import org.quorate.storage.nfs.NfsStorage;
import org.quorate.storage.tracking.ChangeTracking;
import org.quorate.storage.usage.Aliases;
import org.quorate.storage.usage.PreallocatedDisks;
import org.quorate.storage.usage.Reference;
import org.quorate.storage.usage.UnfinishedVolumes;
import org.quorate.storage.usage.VolumeUsage;
import org.quorate.tree.FormerGuests;
import org.quorate.tree.Mount;
import org.quorate.tree.Tree;
import org.quorate.tree.identity.GuestIdentities;
import org.quorate.tree.remote.ReplicaIndex;

/**
 * The storages as this node sees them. storage.cfg is read at every call, so that a change made on
 * any node takes effect immediately. Throws {@link InvalidInput} when a storage is unknown,
 * disabled, restricted to other nodes or of an unsupported type.
 *
 * <p>Every method that frees or renames a volume passes {@link VolumeGuard}, and every access to
 * one, except its deactivation, the {@link OperationGuard}.
 */
public final class Storages {
  private final Path storageCfg;
  private final Path etcPve;
  private final NodeName node;
  private final Path locks;
  private final Mounts mounts;
  private final ExpectedMounts expected;
  private final BackupEvidence backupEvidence;
  private final VolumeProbe probe = new VolumeProbe(this);
  private final StorageSearch search = new StorageSearch(this);
  private final VolumeReservations reservations;

  /**
   * One operation reads the configuration hundreds of times; it is parsed only when it has changed.
   */
  private volatile @Nullable Parsed parsed;

  private record Parsed(FileText file, StorageConfig config) {}

  /**
   * @param storageCfg normally {@code /etc/pve/storage.cfg}; may be absent
   */
  public Storages(Path storageCfg, NodeName node) {
    this(storageCfg, node, ExpectedMounts.ofHost(Optional.empty()));
  }

  /** For the daemon, which remembers the storages' mounts. */
  public Storages(Path storageCfg, NodeName node, ExpectedMounts expected) {
    this(storageCfg, node, expected, archive -> FileText.of(BackupArchive.config(archive)).text());
  }

  /** For a caller that can also read VMA archives and those of containers. */
  public Storages(
      Path storageCfg,
      NodeName node,
      ExpectedMounts expected,
      BackupOwners.ArchivedConfigs archives) {
    this.expected = expected;
    backupEvidence = new BackupEvidence(this, archives);
    this.storageCfg = storageCfg;
    this.node = node;
    etcPve = storageCfg.resolveSibling("");
    reservations = new VolumeReservations(this, etcPve, node);
    Path secrets = storageCfg.resolveSibling("priv");
    locks = secrets.resolve("lock");
    mounts =
        new Mounts(
            ProgramRunner.REAL,
            Path.of("/proc/self/mountinfo"),
            secrets,
            CephClient.DIRECTORY,
            expected);
  }

  /** The current content of storage.cfg. */
  public StorageConfig config() throws IOException {
    FileText file = Mount.file(storageCfg).orElse(null);
    if (file == null) {
      return StorageConfig.absent();
    }
    Parsed last = parsed;
    if (last == null || !last.file().equals(file)) {
      last = new Parsed(file, StorageConfig.parse(file));
      parsed = last;
    }
    return last.config();
  }

  /** Allocates an empty disk for the guest under its next free name. */
  public Volume allocate(
      StorageId storage, VmId vmid, DiskFormat format, DiskSize size, NameClaim claim)
      throws IOException, InterruptedException {
    requireImages(storage);
    return storage(storage).allocate(vmid, format, size, unreferenced(vmid, claim));
  }

  public Volume allocate(StorageId storage, VmId vmid, DiskFormat format, DiskSize size)
      throws IOException, InterruptedException {
    return allocate(storage, vmid, format, size, NameClaim.ANY);
  }

  /**
   * Allocates an empty container volume under the guest's next free name: a dataset on ZFS, a
   * directory for size 0, and otherwise a raw image without a file system.
   */
  public Volume allocateForContainer(StorageId storage, VmId vmid, DiskSize size, NameClaim claim)
      throws IOException, InterruptedException {
    DiskFormat format = containerFormat(storage, size);
    List<String> referenced = usage(vmid::equals).fileNames();
    return storage(storage)
        .allocate(
            vmid,
            format,
            size,
            id -> !DirectoryLayout.isNumberUsed(id, referenced) && claim.claim(id));
  }

  /** The id that a new container volume can have; neither a volume nor a reference has it now. */
  public VolumeId nextContainerVolume(StorageId id, VmId vmid, DiskSize size) throws IOException {
    DiskFormat format = containerFormat(id, size);
    Storage storage = storage(id);
    List<String> taken = new ArrayList<>(usage(vmid::equals).fileNames());
    storage.list().forEach(volume -> taken.add(volume.id().name().replaceFirst(".*/", "")));
    taken.addAll(storage.reservedNames());
    String name =
        (format == DiskFormat.SUBVOL ? "subvol-" : "vm-")
            + vmid
            + "-disk-"
            + DirectoryLayout.nextDisk(vmid, taken);
    return idOf(id, vmid, name, format);
  }

  /** The ID that a volume of this name has on the storage. */
  public VolumeId idOf(StorageId id, VmId vmid, String name, DiskFormat format) throws IOException {
    return new VolumeId(
        id, definition(id).isDirectory() ? vmid + "/" + name + "." + format.word() : name);
  }

  /**
   * The staging volume for a container's volume; empty if a sync to another cluster can read its
   * blocks at one point in time without one.
   */
  public Optional<VolumeId> remoteStaging(VmId vmid, VolumeId volume) throws IOException {
    if (!volume.isSubvolume() && !definition(volume.storage()).type().equals("lvm")) {
      return Optional.empty();
    }
    String rest =
        volume
            .name()
            .replaceAll(".*/|\\.subvol$", "")
            .replaceFirst("^(vm|subvol)-" + vmid + "-", "");
    String name = "vm-" + vmid + "-" + VolumeName.REMOTE_STAGING + rest;
    return Optional.of(idOf(volume.storage(), vmid, name, DiskFormat.RAW));
  }

  /** Claims a fixed name, which no volume may have. */
  private void claimUnused(VolumeId id, NameClaim claim) throws IOException {
    if (definition(id.storage()).offersLuns()) {
      throw new InvalidInput(
          Message.of(
              "storage.luns-only",
              "cannot create a volume on storage '{storage}', which only offers existing LUNs: choose another storage",
              id.storage()));
    }
    if (find(id).isPresent()
        || reservedNames(id.storage()).contains(id.name())
        || !claim.claim(id)) {
      throw new FileAlreadyExistsException(id.toString());
    }
  }

  /**
   * Allocates an empty container volume with a given id, such as {@link #nextContainerVolume}.
   *
   * @throws java.nio.file.FileAlreadyExistsException when the name exists
   */
  public Volume createForContainer(VolumeId volume, DiskSize size)
      throws IOException, InterruptedException {
    requireContainers(volume.storage());
    VmId owner =
        volume
            .owner()
            .orElseThrow(() ->
                new InvalidInput(Message.of("volume.no-owner", "'{volume}' has no owner", volume)));
    String name = volume.name().replaceFirst(".*/", "").replaceFirst("\\.(raw|subvol)$", "");
    return storage(volume.storage()).create(owner, name, DirectoryLayout.format(volume), size);
  }

  /**
   * The format of a new container volume of this size.
   *
   * @throws InvalidInput if the storage cannot hold it
   */
  public DiskFormat containerFormat(StorageId storage, DiskSize size) throws IOException {
    requireContainers(storage);
    StorageDefinition definition = definition(storage);
    if (definition.type().equals("zfspool") || (definition.isDirectory() && size.bytes() == 0)) {
      return DiskFormat.SUBVOL;
    }
    if (size.bytes() == 0) {
      throw new InvalidInput(
          Message.of(
              "storage.size-required",
              "storage '{storage}' of type '{type}' cannot hold a volume without a size: specify one, such as {storage}:8",
              storage,
              definition.type()));
    }
    return DiskFormat.RAW;
  }

  /**
   * Checks, without touching anything, that container volumes can be used there.
   *
   * @throws InvalidInput with the reason when not
   */
  public void requireContainers(StorageId storage) throws IOException {
    StorageDefinition definition = definition(storage);
    if (!definition.holdsContainers()) {
      throw new InvalidInput(
          Message.of(
              "storage.no-rootdir",
              "storage '{storage}' is not configured for content type 'rootdir': add it with 'pvesm set {storage} --content', or use another storage",
              storage));
    }
    if (definition.offersLuns() || NfsStorage.isNeeded(definition)) {
      throw new InvalidInput(
          Message.of(
              "storage.no-containers",
              "storage '{storage}' cannot hold container volumes: {why}",
              storage,
              definition.offersLuns()
                  ? Message.of("storage.remedy.lvm-on-lun", "create an LVM storage on its LUN")
                  : Message.of(
                      "storage.nfs.no-kernel-support", "this node's kernel cannot mount NFS")));
    }
  }

  /** The storages of type {@code datastore}. */
  public Datastores datastores() {
    return new Datastores(this, mounts, node, new KeyRing(etcPve));
  }

  /** The resets of the guests' change tracking. */
  public ChangeTracking changeTracking() {
    return new ChangeTracking(etcPve);
  }

  /** How the nodes sign the volumes that they hold. */
  public VolumeSignatures signatures() {
    return new VolumeSignatures(etcPve.resolve("nodes"), node);
  }

  /** As {@link Storage#mountSource}. */
  public MountSource mountSource(VolumeId volume, Optional<String> snapshot)
      throws IOException, InterruptedException {
    if (volume.content() != Content.IMAGES || DirectoryLayout.format(volume) == DiskFormat.QCOW2) {
      throw new InvalidInput(
          Message.of(
              "volume.not-for-containers",
              "'{volume}' cannot be a container's volume: use a raw image or a subvolume",
              volume));
    }
    volume.requireNoRemoteReplica();
    return storage(volume.storage()).mountSource(volume, snapshot);
  }

  /** Whether a container's volume can have linked clones; qcow2 overlays cannot be mounted. */
  public boolean linksContainerVolume(VolumeId volume) throws IOException {
    return links(volume.storage()) && snapshots(volume).filter(one -> !one.inside()).isPresent();
  }

  /** As {@link Storage#link}, for a container's volume. */
  public Volume linkForContainer(VolumeId base, VmId vmid, NameClaim claim)
      throws IOException, InterruptedException {
    requireContainers(base.storage());
    if (!linksContainerVolume(base)) {
      throw new InvalidInput(
          Message.of(
              "volume.no-linked-clones",
              "'{base}' does not support linked clones: make a full clone",
              base));
    }
    return storage(base.storage()).link(base, vmid, unreferenced(vmid, claim));
  }

  /**
   * The container's volumes on the storages for containers that this node can use.
   *
   * @param asked which of these storages are listed
   * @param skipped receives a warning for each one that fails or hangs
   */
  public List<VolumeId> containerVolumes(
      VmId vmid, Predicate<StorageDefinition> asked, Consumer<String> skipped) throws IOException {
    return owned(vmid, asked.and(StorageDefinition::holdsContainers), skipped).stream()
        .filter(volume -> DirectoryLayout.format(volume) != DiskFormat.QCOW2)
        .toList();
  }

  /**
   * A storage picks an unused name, but the guest may still reference a missing volume of that
   * name, such as one left on a failed node. The new volume must not be mistaken for it.
   */
  private NameClaim unreferenced(VmId vmid, NameClaim claim) throws IOException {
    VolumeUsage named = usage(vmid::equals);
    return id -> named.of(id).isEmpty() && claim.claim(id);
  }

  /**
   * Allocates an empty disk with the given name.
   *
   * @param name as returned by {@link org.quorate.storage.VolumeName}
   * @throws java.nio.file.FileAlreadyExistsException when the name exists
   */
  public Volume create(StorageId storage, VmId vmid, String name, DiskFormat format, DiskSize size)
      throws IOException, InterruptedException {
    requireImages(storage);
    return storage(storage).create(vmid, name, format, size);
  }

  public Volume create(
      StorageId storage, VmId vmid, String name, DiskFormat format, DiskSize size, NameClaim claim)
      throws IOException, InterruptedException {
    requireImages(storage);
    claimUnused(idOf(storage, vmid, name, format), claim);
    return create(storage, vmid, name, format, size);
  }

  /** The guest's cloud-init volume; claimed and created only if it is missing. */
  public Volume seed(
      StorageId storage, VmId vmid, DiskFormat format, DiskSize size, NameClaim claim)
      throws IOException, InterruptedException {
    VolumeId id = idOf(storage, vmid, "vm-" + vmid + "-cloudinit", format);
    requireImages(storage);
    if (!definition(storage).offersLuns() && !mayExist(id)) {
      claimUnused(id, claim);
    }
    return seed(storage, vmid, format, size);
  }

  /** The guest's cloud-init volume; created if missing. */
  public Volume seed(StorageId storage, VmId vmid, DiskFormat format, DiskSize size)
      throws IOException, InterruptedException {
    requireImages(storage);
    return storage(storage).seed(vmid, format, size);
  }

  /** Volume checks that return even if a storage hangs. */
  public VolumeProbe probe() {
    return probe;
  }

  /** The volume's path; the volume need not exist. */
  public Path path(VolumeId volume) throws IOException {
    if (volume.backupId().isPresent()) {
      return datastores().openWithoutKey(volume.storage()).directory(volume.backupId().get());
    }
    return storage(volume.storage()).path(volume);
  }

  /** As {@link Storage#address}. */
  public String address(VolumeId volume) throws IOException {
    return volume.backupId().isPresent()
        ? path(volume).toString()
        : storage(volume.storage()).address(volume);
  }

  /** As {@link ImageStorage#image}. */
  public Image image(VolumeId volume) throws IOException {
    return storage(volume.storage()).image(volume);
  }

  /** Activates a volume and returns how QEMU is to open it. */
  public Image open(VolumeId volume) throws IOException {
    requireComplete(volume);
    return openUnfinished(volume);
  }

  /** Refuses one of the {@link UnfinishedVolumes}, as {@link #open} and {@link #activate} do. */
  public void requireComplete(VolumeId volume) throws IOException {
    UnfinishedVolumes.requireComplete(
        etcPve.resolve("nodes"),
        volume,
        other -> new Aliases(config(), new Node()).same(volume, other));
  }

  /** As {@link #requireComplete(VolumeId)}, for a path that may be a volume's. */
  public void requireComplete(Path file) throws IOException {
    UnfinishedVolumes.requireComplete(
        etcPve.resolve("nodes"),
        file,
        volume -> new Aliases(config(), new Node()).same(volume, file));
  }

  /** As {@link #open}, also for one of the {@link UnfinishedVolumes}: only for its live restore. */
  public Image openUnfinished(VolumeId volume) throws IOException {
    volume.requireDrive();
    return storage(volume.storage()).open(volume);
  }

  /** Looks up the volume; empty if it does not exist. */
  public Optional<Volume> find(VolumeId volume) throws IOException {
    return storage(volume.storage()).find(volume);
  }

  /** As {@link Storage#fingerprint}. */
  public Optional<String> fingerprint(VolumeId volume) throws IOException {
    return storage(volume.storage()).fingerprint(volume);
  }

  /** The volumes that operations are writing, on any node. */
  public VolumeReservations reservations() {
    return reservations;
  }

  /** As {@link Aliases#same(VolumeId, VolumeId)}. */
  boolean isSame(VolumeId volume, VolumeId other) throws IOException {
    return new Aliases(config(), new Node()).same(volume, other);
  }

  /** As {@link Storage#lacksBase}. */
  public boolean lacksBase(VolumeId volume) throws IOException {
    return storage(volume.storage()).lacksBase(volume);
  }

  /** Whether the volume exists, is damaged, or cannot be looked up. */
  public boolean mayExist(VolumeId volume) {
    try {
      return find(volume).isPresent();
    } catch (IOException unreadable) {
      return true;
    }
  }

  /** Which guest a volume was allocated for. */
  public VolumeAttribution attribution() {
    return new VolumeAttribution(this, etcPve, node);
  }

  /** As {@link PreallocatedDisks#includes}. */
  public boolean isPreallocated(VolumeId volume) throws IOException {
    return PreallocatedDisks.includes(new Tree(etcPve, Tree.LIMIT), volume);
  }

  /** As {@link Storage#reservedNames}. */
  public Set<String> reservedNames(StorageId storage) throws IOException {
    return storage(storage).reservedNames();
  }

  /** Whether a name can be used on only one of the two storages, as in one LVM volume group. */
  public boolean shareNames(StorageId first, StorageId second) throws IOException {
    StorageConfig config = config();
    Optional<String> group = config.storage(first).flatMap(one -> one.option("vgname"));
    return first.equals(second)
        || (group.isPresent()
            && group.equals(config.storage(second).flatMap(one -> one.option("vgname"))));
  }

  /** As {@link Storage#grow}. */
  public Volume grow(VolumeId volume, DiskSize size, boolean inUse)
      throws IOException, InterruptedException {
    if (!volume.isSubvolume()) {
      volume.requireDrive();
    }
    guard().requireNoNeed(volume);
    new VolumeChains(this).require(VolumeChains.Operation.RESIZE, volume);
    return storage(volume.storage()).grow(volume, size, inUse);
  }

  /**
   * Removes the volume; succeeds if it no longer exists.
   *
   * @throws InvalidInput when a guest uses it under any name, or its storage does not allow disks
   */
  public void free(VolumeId volume) throws IOException {
    free(volume, VolumeGuard.NO_EXEMPTION);
  }

  /**
   * As {@link #free(VolumeId)}, although this guest's configuration may name the volume by this id:
   * the caller puts another volume in its place, or has just created it.
   */
  public void freeReplaced(VolumeId volume, VmId guest) throws IOException {
    free(volume, VolumeUsage.literally(guest, volume));
  }

  /** As {@link #free(VolumeId)}, for a guest whose configuration is removed next. */
  public void freeWithGuest(VolumeId volume, VmId guest) throws IOException {
    free(volume, reference -> reference.guest().equals(guest));
  }

  /**
   * Why a volume cannot be freed until its storage's definition is changed back. A guest keeps such
   * a volume, or nothing would lead to its data any more.
   */
  public Optional<Message> suspension(VolumeId volume) throws IOException {
    return config()
        .storage(volume.storage())
        .filter(storage -> storage.disabled() || (storage.shared() && storage.isSupported()))
        .flatMap(storage -> storage.refusal(node));
  }

  private void free(VolumeId volume, Predicate<Reference> exempt) throws IOException {
    guard().require(VolumeAction.FREE, volume, exempt);
    storage(volume.storage()).free(volume);
  }

  /**
   * Checks a user's request to free a volume, without changing anything: what {@link
   * #free(VolumeId)} checks, and that its owner is not protected.
   *
   * @throws InvalidInput with the reason
   */
  public void requireFreeable(VolumeId volume) throws IOException {
    if (volume.isRemoteReplica()
        && volume.owner().filter(ReplicaIndex.ids(etcPve)::contains).isPresent()) {
      volume.requireNoRemoteReplica();
    }
    guard().require(VolumeAction.FREE, volume, VolumeGuard.NO_EXEMPTION);
    if (VolumeUsage.hasProtectedOwner(etcPve.resolve("nodes"), volume)) {
      throw new InvalidInput(
          Message.of(
              "volume.owner-protected",
              "VM {owner} is protected: set its option 'protection' to 0 to remove its disk '{volume}'",
              volume.owner().orElseThrow(),
              volume));
    }
  }

  /**
   * The same check for a caller that is about to overwrite, move or free a guest's volume, while
   * that guest's configuration may still name it by this id.
   *
   * @throws InvalidInput with the reason
   */
  public void requireExclusive(VolumeAction action, VolumeId volume, VmId guest)
      throws IOException {
    guard().require(action, volume, VolumeUsage.literally(guest, volume));
  }

  /**
   * Checks that a guest may have the volume as a disk.
   *
   * @throws InvalidInput if it is the LUN under a volume group, which holds other guests' disks, or
   *     a volume of the replication between clusters
   */
  public void requireNoBaseOfStorage(VolumeId volume) throws IOException {
    volume.requireNoRemoteReplica();
    if (volume.isRemoteStaging()) {
      throw new InvalidInput(
          Message.of(
              "volume.remote-staging",
              "'{volume}' is a staging volume, which each sync to a remote overwrites: use another volume",
              volume));
    }
    guard().requireNoBaseOfStorage(volume);
  }

  /**
   * Checks that a base prefix names the volume's real base. A configuration with the prefix counts
   * as a user of that base, and keeps its template from being removed.
   *
   * @throws InvalidInput if the volume is no linked clone of that base
   */
  public void requireRealBase(VolumeId volume) throws IOException {
    Optional<VolumeId> base = volume.origin();
    if (base.isPresent()
        && storage(volume.storage()).clones(base.get()).stream()
            .map(Volume::id)
            .noneMatch(volume::isSameAs)) {
      throw new InvalidInput(
          Message.of(
              "volume.wrong-base",
              "volume '{volume}' is not a linked clone of '{base}': use the ID that 'pvesm list {storage}' shows",
              volume.own(),
              base.get(),
              volume.storage()));
    }
  }

  /** Which guest uses which volume, according to the current guest configurations. */
  public VolumeUsage usage() throws IOException {
    return usage(guest -> true);
  }

  /** As {@link #usage()}, but reads only the configurations of these guests. */
  public VolumeUsage usage(Predicate<VmId> guests) throws IOException {
    StorageConfig config = config();
    return new VolumeUsage(
        etcPve.resolve("nodes"), guests, node, config, new Aliases(config, new Node()));
  }

  private final class Node implements Aliases.Host {
    @Override
    public void mount(StorageDefinition storage) throws IOException {
      if (storage.refusal(node).isEmpty() && hasFiles(storage)) {
        mounts.require(storage);
      }
    }

    @Override
    public boolean responds(Path path) throws IOException {
      return search.responds(path);
    }

    @Override
    public CephClient ceph(StorageDefinition storage) throws IOException {
      return CephClient.of(storage, etcPve, CephClient.DIRECTORY);
    }

    @Override
    public ProgramRunner programs() {
      return ProgramRunner.REAL;
    }
  }

  /**
   * Why a volume cannot be removed while linked clones depend on it.
   *
   * @return a message that names the clones; empty when there are none
   */
  public Optional<Message> need(VolumeId volume) throws IOException {
    return guard().need(volume);
  }

  /** The guests that have linked clones of a base. */
  public List<VmId> cloneOwners(VolumeId base) throws IOException {
    return storage(base.storage()).clones(base).stream()
        .flatMap(clone -> clone.id().owner().stream())
        .distinct()
        .sorted()
        .toList();
  }

  private VolumeGuard guard() {
    return new VolumeGuard(this);
  }

  /** As {@link Storage#snapshots}. */
  public Optional<VolumeSnapshots> snapshots(VolumeId disk) throws IOException {
    return storage(disk.storage()).snapshots(disk);
  }

  /** How a ZFS dataset, which need not exist, is sent and received; empty for other volumes. */
  public Optional<ZfsStreams> streams(VolumeId volume) throws IOException {
    return volume.isSubvolume() && definition(volume.storage()).type().equals("zfspool")
        ? Optional.of(new ZfsStreams(ProgramRunner.REAL, address(volume)))
        : Optional.empty();
  }

  /** As {@link Storage#changes}. */
  public Optional<VolumeChanges> changes(VolumeId disk) throws IOException {
    return storage(disk.storage()).changes(disk);
  }

  /** As {@link Storage#deleteForeignReplicationSnapshots}. */
  public void deleteForeignReplicationSnapshots(VolumeId disk) throws IOException {
    storage(disk.storage()).deleteForeignReplicationSnapshots(disk);
  }

  /** Whether the storage supports linked clones. */
  public boolean links(StorageId storage) throws IOException {
    return storage(storage).links();
  }

  /** As {@link Storage#toBase}. */
  public Volume toBase(VolumeId disk) throws IOException {
    if (!disk.isBase()) {
      guard().requireRenamable(disk);
    }
    return storage(disk.storage()).toBase(disk);
  }

  /** Converts a new disk, whose name as a base must be free. */
  public Volume toBase(VolumeId disk, NameClaim claim) throws IOException {
    claimUnused(disk.asBase(), claim);
    return toBase(disk);
  }

  /** As {@link Storage#toDisk}. */
  public Volume toDisk(VolumeId base) throws IOException {
    guard().requireRenamable(base);
    return storage(base.storage()).toDisk(base);
  }

  /** As {@link Storage#give}. */
  public Volume give(VolumeId disk, VmId to, NameClaim claim)
      throws IOException, InterruptedException {
    guard().require(VolumeAction.REASSIGN, disk, VolumeGuard.NO_EXEMPTION);
    new VolumeChains(this).require(VolumeChains.Operation.REASSIGN, disk);
    return storage(disk.storage()).give(disk, to, unreferenced(to, claim));
  }

  /** As {@link Storage#link}. */
  public Volume link(VolumeId base, VmId vmid, NameClaim claim)
      throws IOException, InterruptedException {
    requireImages(base.storage());
    return storage(base.storage()).link(base, vmid, unreferenced(vmid, claim));
  }

  /** Renames a disk on its storage; succeeds if it already has the new name. */
  public Volume renamed(VolumeId from, VolumeId to) throws IOException {
    if (!from.storage().equals(to.storage())) {
      throw new InvalidInput(
          Message.of("volume.cannot-rename", "cannot rename '{from}' to '{to}'", from, to));
    }
    if (!from.equals(to)) {
      guard().requireRenamable(from);
    }
    return storage(from.storage()).renamed(from, to);
  }

  /** Every disk in the storage, ordered by its id; none when its content allows no volumes. */
  public List<Volume> list(StorageId storage) throws IOException {
    StorageDefinition definition = definition(storage);
    // The LUNs of a server with 'content none' are listed to choose the base of a volume group.
    return definition.holdsVolumes() || definition.offersLuns()
        ? storage(definition).list()
        : List.of();
  }

  /** Whether the storage has a directory on this node, which can hold files other than disks. */
  public boolean hasFiles(StorageDefinition definition) throws IOException {
    return definition.isDirectory() && !NfsStorage.isNeeded(definition);
  }

  /**
   * What the storage holds besides disks.
   *
   * @throws InvalidInput when it supports only disks
   */
  public StoredFiles stored(StorageId storage) throws IOException {
    StorageDefinition definition = definition(storage);
    return definition.has(StorageTrait.DEDUPLICATED)
        ? datastores().files(definition)
        : files(storage);
  }

  /**
   * As {@link #stored}, for callers that read or write single files, which a datastore does not
   * have.
   *
   * @throws InvalidInput when it supports only disks
   */
  public DirectoryFiles files(StorageId storage) throws IOException {
    StorageDefinition definition = definition(storage);
    if (definition.has(StorageTrait.DEDUPLICATED)) {
      throw new InvalidInput(
          Message.of(
              "datastore.no-files",
              "storage '{storage}' is a datastore, which holds no files: add backups with vzdump or 'pvesm sync', or use another storage",
              storage));
    }
    if (!hasFiles(definition)) {
      throw new InvalidInput(
          definition.isDirectory()
              ? Message.of(
                  "storage.disks-only-unmounted",
                  "storage '{storage}' of type '{type}' supports only disk images on a node whose kernel cannot mount it",
                  storage,
                  definition.type())
              : Message.of(
                  "storage.disks-only",
                  "storage '{storage}' of type '{type}' supports only disk images",
                  storage,
                  definition.type()));
    }
    mounts.require(
        definition,
        content -> content != Content.IMAGES && definition.content().contains(content.word()));
    return new DirectoryFiles(definition, node, guard().forFiles());
  }

  /**
   * The backups in the directory of vzdump's option {@code dumpdir}.
   *
   * @throws InvalidInput if it does not exist, or cannot hold archives
   */
  public DirectoryFiles dumpDirectory(Path directory) throws IOException {
    requireMounted("dumpdir", directory);
    if (!Files.isDirectory(directory)) {
      throw new InvalidInput(
          Message.of(
              "backup.dumpdir-missing",
              "dumpdir: directory '{directory}' does not exist on node '{node}': create or mount it",
              directory,
              node));
    }
    Path real = directory.toRealPath();
    if (Files.exists(etcPve) && real.startsWith(etcPve.toRealPath())) {
      throw new InvalidInput(
          Message.of(
              "backup.dumpdir-in-cluster-fs",
              "dumpdir: '{directory}' is in the cluster file system, which cannot hold backups: use another directory",
              directory));
    }
    return DirectoryFiles.ofDumpDirectory(real, node);
  }

  /**
   * Refuses the directory of a backup's option while its file system is not mounted.
   *
   * @throws InvalidInput with the reason
   */
  public void requireMounted(String option, Path directory) throws IOException {
    Optional<Message> absence = expected.absence(directory);
    if (absence.isPresent()) {
      throw new InvalidInput(
          Message.of("backup.directory-unmounted", "{option}: {reason}", option, absence.get()));
    }
  }

  /** Uses a directory-based storage without the file systems on which this node has seen it. */
  public void forgetMounts(StorageDefinition definition) throws IOException {
    if (definition.isDirectory()) {
      mounts.forget(definition);
    }
    prepare(definition);
  }

  /**
   * Prepares a storage on this node before it is added to storage.cfg.
   *
   * @throws IOException when it is unavailable
   */
  public void prepare(StorageDefinition definition) throws IOException {
    if (definition.refusal(node).isPresent()) {
      return;
    }
    expected.retain(definedIds());
    createBasePath(definition);
    if (storage(definition).space().total() == 0) {
      throw new ExplainedIOException(
          Message.of(
              "storage.offline",
              "storage '{storage}' is not online on node '{node}'",
              definition.id(),
              node));
    }
  }

  boolean responds(Path path) throws IOException {
    return search.responds(path);
  }

  boolean isMounted(Path point) throws IOException {
    return mounts.isMounted(point);
  }

  /** Creates the directory of a file-based storage, unless its definition forbids that. */
  void createBasePath(StorageDefinition definition) throws IOException {
    if (definition.has(StorageTrait.DEDUPLICATED)) {
      datastores().initialize(definition);
    } else if (hasFiles(definition)) {
      mounts.require(definition);
      if (definition.flag("create-base-path", definition.flag("mkdir", true))) {
        Files.createDirectories(definition.directory());
      }
    }
  }

  /** The format of a new or imported disk for which none is specified. */
  public DiskFormat defaultFormat(StorageId storage) throws IOException {
    return config()
        .storage(storage)
        .map(one -> DiskFormat.parse(one.defaultFormat()))
        .orElse(DiskFormat.RAW);
  }

  /** The format of a disk's copy: its own, if the storage supports that. */
  public DiskFormat format(StorageId storage, DiskFormat own) throws IOException {
    return config().storage(storage).filter(StorageDefinition::isDirectory).isPresent()
        ? own
        : DiskFormat.RAW;
  }

  /**
   * Unmounts removed and disabled storages. Call only while storage.cfg is in sync with the
   * cluster.
   */
  public void release() throws IOException {
    mounts.release(neededDirectories());
    expected.retain(definedIds());
  }

  /** Whether {@link #release} may have work. */
  public boolean mayHaveObsoleteMounts() {
    try {
      return mounts.hasObsolete(neededDirectories()) || expected.hasOthersThan(definedIds());
    } catch (IOException | InvalidInput unknown) {
      return true;
    }
  }

  /** Also those whose section is invalid, which may be corrected. */
  private Set<String> definedIds() throws IOException {
    StorageConfig config = config();
    Set<String> ids = new HashSet<>(config.skipped().keySet());
    config.storages().forEach(storage -> ids.add(storage.id().value()));
    return ids;
  }

  private List<Path> neededDirectories() throws IOException {
    return config().storages().stream()
        .filter(one -> one.refusal(node).isEmpty() && one.isDirectory())
        .map(StorageDefinition::directory)
        .toList();
  }

  /** The storages of this node that {@link #recover} has work on after a crash. */
  public List<StorageId> recoverable() throws IOException {
    return config().storages().stream()
        .filter(one -> one.refusal(node).isEmpty())
        .filter(one -> one.isDirectory() || one.type().equals("lvm"))
        .filter(one -> !one.has(StorageTrait.DEDUPLICATED))
        .map(StorageDefinition::id)
        .toList();
  }

  /**
   * Removes the partial uploads of a daemon that crashed, or resumes its unfinished LVM work.
   *
   * @throws IOException if it has to be repeated later
   * @throws InvalidInput if the storage was removed or cannot be used on this node
   */
  public void recover(StorageId id) throws IOException, InterruptedException {
    StorageDefinition definition = definition(id);
    if (!definition.isDirectory()) {
      storage(id).recover();
    } else if (definition.refusal(node).isEmpty()) {
      new DirectoryFiles(definition, node, guard().forFiles()).sweep();
    }
  }

  /** The disks and container volumes with a guest's ID, on the storages that can be listed now. */
  public List<VolumeId> reachableVolumes(VmId vmid) throws IOException {
    return owned(vmid, StorageDefinition::holdsVolumes, _ -> {});
  }

  /** As {@link #containerVolumes}, for a VM's disks. */
  public List<VolumeId> disks(
      VmId vmid, Predicate<StorageDefinition> asked, Consumer<String> skipped) throws IOException {
    return owned(vmid, asked.and(StorageDefinition::holdsImages), skipped).stream()
        .filter(volume -> !volume.isSubvolume())
        .toList();
  }

  /** The VM's disks on the storages that can be listed now. */
  public List<VolumeId> of(VmId vmid) throws IOException {
    return disks(vmid, _ -> true, _ -> {});
  }

  private List<VolumeId> owned(
      VmId vmid, Predicate<StorageDefinition> asked, Consumer<String> skipped) throws IOException {
    return withId(vmid, asked, skipped).stream()
        .filter(volume -> !volume.isRemoteReplica() && !volume.isRemoteStaging())
        .toList();
  }

  /** The volumes of the replica with this ID, which the lists of a guest's volumes omit. */
  public List<VolumeId> remoteReplicaVolumes(VmId vmid, Consumer<String> skipped)
      throws IOException {
    return withId(vmid, StorageDefinition::holdsVolumes, skipped).stream()
        .filter(VolumeId::isRemoteReplica)
        .toList();
  }

  private List<VolumeId> withId(
      VmId vmid, Predicate<StorageDefinition> asked, Consumer<String> skipped) throws IOException {
    return search.volumes(
        vmid,
        config().storages().stream().filter(asked.and(one -> one.refusal(node).isEmpty())).toList(),
        skipped);
  }

  /**
   * Checks, without touching anything, that a disk could be allocated there.
   *
   * @throws InvalidInput with the reason when not
   */
  public void requireImages(StorageId storage) throws IOException {
    if (!definition(storage).holdsImages()) {
      throw new InvalidInput(noImages(storage));
    }
  }

  static Message noImages(StorageId storage) {
    return Message.of(
        "storage.no-images",
        "storage '{storage}' is not configured for content type 'images'",
        storage);
  }

  /** Makes an existing volume usable at its path. */
  public void activate(VolumeId volume) throws IOException {
    requireComplete(volume);
    storage(volume.storage()).activate(volume);
  }

  /** As {@link Storage#deactivate}. */
  public void deactivate(VolumeId volume) throws IOException {
    StorageDefinition definition = definition(volume.storage());
    if (!definition.isDirectory()) { // files need nothing, and their server may be unreachable
      driver(definition).deactivate(volume);
    }
  }

  /** As {@link Storage#allocatesZeroed}. */
  public boolean allocatesZeroed(StorageId storage) throws IOException {
    return storage(storage).allocatesZeroed();
  }

  /** The storage's capacity and usage; zero when it cannot be used on this node. */
  public Storage.Space space(StorageDefinition definition) throws IOException {
    return definition.refusal(node).isPresent() ? Storage.Space.NONE : storage(definition).space();
  }

  ImageStorage storage(StorageId id) throws IOException {
    return storage(definition(id));
  }

  ImageStorage storage(StorageDefinition definition) throws IOException {
    OperationGuard.await();
    return driver(definition);
  }

  private ImageStorage driver(StorageDefinition definition) throws IOException {
    if (NfsStorage.isNeeded(definition)) {
      return new NfsStorage(definition);
    }
    if (definition.has(StorageTrait.DEDUPLICATED)) {
      var present = datastores().open(definition, Optional.empty());
    }
    if (definition.isDirectory()) {
      mounts.require(definition, content -> content == Content.IMAGES && definition.holdsVolumes());
      return new DirectoryStorage(definition);
    }
    if (definition.type().equals("rbd")) {
      CephClient client = CephClient.of(definition, etcPve, CephClient.DIRECTORY);
      return BlockStorage.of(
          definition, client, ProgramRunner.REAL, ClusterLock.of(locks, users(definition)));
    }
    if (definition.offersLuns()) {
      return IscsiStorage.of(definition, ProgramRunner.REAL);
    }
    requireBase(definition);
    VolumeGroupUsers users = users(definition);
    return BlockStorage.of(users, ProgramRunner.REAL, ClusterLock.of(locks, users));
  }

  /** A volume group on iSCSI LUNs is available only while the node is logged in. */
  private void requireBase(StorageDefinition definition) throws IOException {
    Optional<String> base = definition.option("base");
    if (base.isPresent()) {
      StorageId server = VolumeId.parse(base.get()).storage();
      Optional<StorageDefinition> iscsi =
          config().storage(server).filter(one -> one.type().equals("iscsi"));
      if (iscsi.isPresent()) {
        IscsiStorage.login(iscsi.get(), ProgramRunner.REAL);
      }
    }
  }

  private VolumeGroupUsers users(StorageDefinition definition) throws IOException {
    return VolumeGroupUsers.of(definition, config().storages(), node);
  }

  /**
   * The definition of a storage that is usable on this node.
   *
   * @throws InvalidInput with the reason when it is not
   */
  public StorageDefinition definition(StorageId id) throws IOException {
    StorageConfig config = config();
    StorageDefinition definition =
        config.storage(id).orElseThrow(() -> new InvalidInput(config.absence(id)));
    definition
        .refusal(node)
        .ifPresent(why -> {
          throw new InvalidInput(why);
        });
    return definition;
  }

  /** For one operation. */
  public BackupOwners backupOwners() {
    return new BackupOwners(this, backupEvidence, new GuestIdentities(etcPve));
  }

  /** When a VMID belonged to other guests. */
  public FormerGuests formerGuests(VmId vmid) throws IOException {
    return FormerGuests.read(etcPve, vmid);
  }
}
