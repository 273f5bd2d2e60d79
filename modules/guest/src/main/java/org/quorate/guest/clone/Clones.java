package org.quorate.guest.clone;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.UUID;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.GuestLocker;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.config.Drive;
import org.quorate.guest.config.MacAddress;
import org.quorate.guest.config.Net;
import org.quorate.guest.config.Smbios;
import org.quorate.guest.config.VmConfig;
import org.quorate.guest.disk.Disks;
import org.quorate.guest.runtime.QemuProcesses;
import org.quorate.guest.snapshot.DiskSnapshots;
import org.quorate.guest.snapshot.Snapshots;
import org.quorate.guest.vmfiles.GuestSettings;
import org.quorate.guest.vmfiles.VmConfigStore;
import org.quorate.guest.volume.DiskCopy;
import org.quorate.guest.volume.NewDisks;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.config.Flag;
import org.quorate.model.config.PropertyString;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.OperationKind;
import org.quorate.operations.journal.TrackedOperation;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.DiskSize;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;
import org.quorate.storage.node.VolumeChains;
import org.quorate.storage.node.VolumeChains.Operation;

/** Creates clones and templates. */
public final class Clones {
  /** The subject is the VM ID. The state is in the configuration: see {@link #isBegun}. */
  public static final OperationKind TEMPLATE_CONVERSION =
      OperationKind.persistent("template-conversion", "converting")
          .retriedEvery(Duration.ofSeconds(10));

  private static final SecureRandom RANDOM = new SecureRandom();

  private static final String TEMPLATE = "template";

  /** The configuration lock during a template conversion. */
  private static final String CREATE = "create";

  private final GuestSettings guestSettings;
  private final VmConfigStore store;
  private final Storages storages;
  private final GuestLocker locker;
  private final QemuProcesses processes;
  private final DiskSnapshots diskSnapshots;
  private final Journal journal;
  private final DiskCopy diskCopy;
  private final NewDisks.Factory newDisksFactory;
  private final DiskCopy copies;
  private final RunningSource runningSource;

  public Clones(
      GuestSettings guestSettings,
      VmConfigStore store,
      Storages storages,
      GuestLocker locker,
      QemuProcesses processes,
      DiskSnapshots diskSnapshots,
      Journal journal,
      DiskCopy diskCopy,
      RunningSource runningSource,
      NewDisks.Factory newDisksFactory) {
    this(
        guestSettings,
        store,
        storages,
        locker,
        processes,
        diskSnapshots,
        journal,
        diskCopy,
        runningSource,
        newDisksFactory,
        0);
  }

  private Clones(
      GuestSettings guestSettings,
      VmConfigStore store,
      Storages storages,
      GuestLocker locker,
      QemuProcesses processes,
      DiskSnapshots diskSnapshots,
      Journal journal,
      DiskCopy diskCopy,
      RunningSource runningSource,
      NewDisks.Factory newDisksFactory,
      long bytesPerSecond) {
    this.guestSettings = guestSettings;
    this.store = store;
    this.storages = storages;
    this.locker = locker;
    this.processes = processes;
    this.diskSnapshots = diskSnapshots;
    this.journal = journal;
    this.diskCopy = diskCopy;
    this.runningSource = runningSource;
    this.newDisksFactory = newDisksFactory;

    this.copies = diskCopy.limitedTo(bytesPerSecond);
  }

  /** A copy with a bandwidth limit in bytes per second; 0 for no limit. */
  public Clones limited(long bytesPerSecond) {
    return new Clones(
        guestSettings,
        store,
        storages,
        locker,
        processes,
        diskSnapshots,
        journal,
        diskCopy,
        runningSource,
        newDisksFactory,
        bytesPerSecond);
  }

  /**
   * The options of a clone.
   *
   * @param name empty to derive it from the source's
   * @param description empty for the source's
   * @param snapshot the snapshot to clone; empty for the current state
   * @param storage for all disks; empty for the source's storages
   * @param format for all disks; empty for the source's formats
   * @param full whether to copy disks even where a linked clone is possible
   * @param target the node of the clone; empty for this one
   */
  public record Request(
      VmId vmid,
      Optional<String> name,
      Optional<String> description,
      Optional<String> snapshot,
      Optional<StorageId> storage,
      Optional<DiskFormat> format,
      boolean full,
      Optional<NodeName> target) {
    /** A clone on the source's node. */
    public Request(
        VmId vmid,
        Optional<String> name,
        Optional<String> description,
        Optional<String> snapshot,
        Optional<StorageId> storage,
        Optional<DiskFormat> format,
        boolean full) {
      this(vmid, name, description, snapshot, storage, format, full, Optional.empty());
    }

    /** Whether a disk is linked rather than copied; it then has its base's format and storage. */
    boolean links(Drive drive, VolumeId volume) {
      return !full
          && storage.isEmpty()
          && format.isEmpty()
          && snapshot.isEmpty()
          && volume.isBase()
          && drive.bus().isVisibleToGuest();
    }
  }

  /** Refuses what {@link #clone(VmId, Request, Progress)} would refuse, without doing anything. */
  public void check(VmId vmid, Request request) throws IOException {
    VmConfig config = store.require(vmid);
    ConfigLock.requireUnlocked(vmid, config, false);
    if (store.everywhere().containsKey(request.vmid())) {
      throw taken(request.vmid());
    }
    for (Drive drive : Drive.in(values(vmid, config, request))) {
      if (drive.device().isPresent() && !drive.cdrom()) {
        throw new Refused(
            drive.key() + " is a host device, which two VMs cannot share: remove it first");
      }
    }
    if (request.snapshot().isPresent()) {
      Snapshots.requireComplete(vmid, config, request.snapshot().get());
    }
    if (request.storage().isPresent()) {
      storages.requireImages(request.storage().get());
    }
    if (request.target().isPresent()) {
      requireReachable(values(vmid, config, request), request, request.target().get());
    }
  }

  /**
   * The clone is created here and handed over complete, so the target must have access to its
   * disks.
   */
  private void requireReachable(SortedMap<String, String> values, Request request, NodeName target)
      throws IOException {
    for (Drive drive : Drive.in(values)) {
      if (drive.volume().isEmpty()) {
        continue;
      }
      boolean copied = drive.isSeed() || !drive.cdrom();
      StorageId storage =
          request.storage().filter(wanted -> copied).orElse(drive.volume().get().storage());
      StorageDefinition definition = storages.definition(storage);
      if (!definition.shared()) {
        throw new Refused(
            drive.key()
                + " would be on local storage '"
                + storage
                + "': choose a shared storage with --storage, or clone without --target and migrate"
                + " the clone with 'qm migrate'");
      }
      Optional<String> refusal = definition.refusal(target);
      if (refusal.isPresent()) {
        throw new Refused(drive.key() + ": " + refusal.get());
      }
    }
  }

  private static Refused taken(VmId vmid) {
    return new Refused("VM " + vmid + " already exists: choose another VMID");
  }

  private static SortedMap<String, String> values(VmId vmid, VmConfig config, Request request) {
    return Snapshots.options(
        request.snapshot().isPresent()
            ? Snapshots.snapshot(vmid, config, request.snapshot().get())
            : config.values());
  }

  /** Clones a guest with its disks; the clone gets new MAC addresses and identifiers. */
  public void clone(VmId vmid, Request request, Progress progress)
      throws IOException, InterruptedException {
    try (GuestLocks.Held held = locker.lock(vmid)) {
      check(vmid, request);
      VmConfig config = store.require(vmid);
      SortedMap<String, String> values = values(vmid, config, request);
      NewDisks allocated = take(vmid, request.vmid());
      boolean done = false;
      try {
        boolean running =
            request.snapshot().isEmpty() && processes.findUnlessEnded(vmid).isPresent();
        List<Drive> inUse = new ArrayList<>();
        for (Drive drive : Drive.in(values)) {
          Optional<VolumeId> volume = drive.volume();
          if (running && volume.isPresent() && !drive.isSeed() && !drive.cdrom()) {
            inUse.add(drive);
          } else if (volume.isPresent() && (drive.isSeed() || !drive.cdrom())) {
            put(values, drive, copy(drive, volume.get(), request, allocated, progress));
          }
        }
        if (!inUse.isEmpty()) {
          RunningSource.Targets targets =
              (drive, volume, size) -> {
                Volume made =
                    copies.allocate(
                        drive.key(),
                        volume,
                        size,
                        request.vmid(),
                        request.storage().orElse(volume.id().storage()),
                        format(drive, request),
                        allocated::add,
                        progress);
                put(values, drive, made);
                return made;
              };
          runningSource.copy(vmid, config, inUse, targets, copies, progress);
        }
        identify(vmid, values, request);
        VmConfig made = VmConfig.empty().withValues(values);
        allocated.name(made.withDescription(request.description().orElse(config.description())));
        done = true;
        allocated.keep();
      } finally {
        if (!done) {
          allocated.undo();
        }
      }
      progress.line("VM " + request.vmid() + " is a clone of VM " + vmid);
      if (request.target().isPresent()) {
        store.handOver(request.vmid(), request.target().get());
        progress.line("the clone is on node '" + request.target().get() + "'");
      }
    }
  }

  private static void put(SortedMap<String, String> values, Drive drive, Volume copy) {
    values.put(drive.key(), drive.allocated(copy.id(), copy.size()).toString());
  }

  private static Optional<DiskFormat> format(Drive drive, Request request) {
    return drive.isRawOnly() ? Optional.of(DiskFormat.RAW) : request.format();
  }

  private NewDisks take(VmId original, VmId vmid) throws IOException, InterruptedException {
    try {
      return newDisksFactory.ofNew(vmid, "clone", original);
    } catch (FileAlreadyExistsException meanwhile) {
      throw taken(vmid);
    }
  }

  private Volume copy(
      Drive drive, VolumeId volume, Request request, NewDisks allocated, Progress progress)
      throws IOException, InterruptedException {
    StorageId target = request.storage().orElse(volume.storage());
    if (drive.isSeed()) { // regenerated at each start
      Volume seed = storages.seed(target, request.vmid(), DiskFormat.RAW, Drive.SEED_SIZE);
      allocated.add(seed.id());
      return seed;
    }
    if (request.links(drive, volume) && storages.links(target)) {
      Volume linked = storages.link(volume, request.vmid());
      allocated.add(linked.id());
      progress.line(drive.key() + ": '" + linked.id() + "' is a linked clone of '" + volume + "'");
      return linked;
    }
    if (request.snapshot().isPresent()) {
      requireReadable(drive, volume, request.snapshot().get());
    }
    return copies.copy(
        drive.key(),
        volume,
        request.snapshot(),
        request.vmid(),
        target,
        format(drive, request),
        allocated::add,
        progress);
  }

  /** qemu-img reads a snapshot inside a qcow2 file only up to the file's present size. */
  private void requireReadable(Drive drive, VolumeId volume, String snapshot)
      throws IOException, InterruptedException {
    DiskSnapshots snapshots = diskSnapshots;
    snapshots.requireUnchained(Operation.CLONE_SNAPSHOT, volume, snapshot);
    Optional<DiskSize> then = drive.properties().get("size").map(DiskSize::parse);
    Optional<DiskSize> now = storages.find(volume).map(Volume::size);
    if (then.isPresent()
        && now.isPresent()
        && then.get().compareTo(now.get()) > 0
        && snapshots.of(volume).inside()) {
      throw new Refused(
          ("cannot clone %s at snapshot '%s': volume '%s' is now smaller than at that snapshot."
                  + " Enlarge it to %s with 'qm disk resize' first")
              .formatted(drive.key(), snapshot, volume, then.get()));
    }
  }

  private void identify(VmId vmid, SortedMap<String, String> values, Request request) {
    values.remove(TEMPLATE);
    values.put(
        "name",
        request.name().orElse("Copy-of-VM-" + values.getOrDefault("name", vmid.toString())));
    renew(guestSettings, values);
  }

  /** Generates new MAC addresses and identifiers for a guest. */
  public static void renew(GuestSettings settings, SortedMap<String, String> values) {
    String uuid = UUID.randomUUID().toString();
    values.merge(
        "smbios1",
        Smbios.of(UUID.fromString(uuid)).toString(),
        (old, fresh) -> PropertyString.parse(old, "uuid").with("uuid", uuid).toString());
    values.computeIfPresent(
        "vmgenid", (key, old) -> Flag.isOff(old) ? old : UUID.randomUUID().toString());
    String made = "ctime=" + Instant.now().getEpochSecond();
    values.computeIfPresent("meta", (key, old) -> old.replaceFirst("\\bctime=[0-9]+", made));
    for (Net net : Net.in(values)) {
      MacAddress mac = MacAddress.of(settings.macPrefix(), RANDOM.nextInt(1 << 24));
      values.put("net" + net.index(), net.with(mac).toString());
    }
  }

  /**
   * Converts a stopped guest to a template, which can be cloned but not started. For an existing
   * template, converts the disks added since.
   */
  public void template(VmId vmid, Progress progress) throws IOException, InterruptedException {
    try (GuestLocks.Held held = locker.lock(vmid)) {
      VmConfig config = store.require(vmid);
      ConfigLock.requireUnlocked(vmid, config, false);
      if (processes.findUnlessEnded(vmid).isPresent()) {
        throw new Refused("VM " + vmid + " is running: shut it down to convert it to a template");
      }
      if (!config.snapshots().isEmpty()) {
        throw new Refused(
            "VM " + vmid + " has snapshots: delete them first, see 'qm listsnapshot " + vmid + "'");
      }
      for (Drive drive : Drive.in(config.values())) {
        Optional<VolumeId> disk = drive.volume().filter(volume -> isDisk(vmid, drive, volume));
        if (disk.isPresent()) {
          new VolumeChains(storages).require(Operation.TEMPLATE, disk.get());
        }
      }
      try (TrackedOperation tracked = journal.track(TEMPLATE_CONVERSION.of(vmid.toString()))) {
        makeTemplate(vmid, config, progress);
      }
    }
  }

  /** Performs or resumes the conversion. Call with the guest's lock held. */
  public void makeTemplate(VmId vmid, VmConfig config, Progress progress)
      throws IOException, InterruptedException {
    List<VolumeId> bases = new ArrayList<>();
    VmConfig template = config.with(TEMPLATE, "1");
    store.write(vmid, template.with("lock", CREATE));
    boolean done = false;
    try {
      for (Drive drive : Drive.in(config.values())) {
        Optional<VolumeId> disk = drive.volume().filter(volume -> isDisk(vmid, drive, volume));
        if (disk.isPresent() && storages.links(disk.get().storage())) {
          bases.add(disk.get().asBase()); // also when this is ended in the middle
          Volume base = storages.toBase(disk.get());
          template = Disks.renamed(template, disk.get(), base);
        }
      }
      done = true;
    } finally {
      if (!done) {
        for (VolumeId base : bases) {
          if (storages.find(base).isPresent()) {
            storages.toDisk(base);
          }
        }
      }
      store.writeWithRetry(vmid, done ? template : config);
    }
    progress.line("VM " + vmid + " is a template");
  }

  /** Whether a previous daemon left a template conversion unfinished. */
  public static boolean isBegun(VmConfig config) {
    return config.isTemplate() && config.get("lock").filter(CREATE::equals).isPresent();
  }

  /** Whether a volume is an ordinary disk of the guest; EFI and TPM state are copied instead. */
  private static boolean isDisk(VmId vmid, Drive drive, VolumeId volume) {
    return drive.bus().isVisibleToGuest()
        && !drive.cdrom()
        && !volume.isBase()
        && volume.owner().filter(vmid::equals).isPresent();
  }

  /** Whether a linked clone is possible: it is based on a template's disks, never on a snapshot. */
  public static boolean canLink(VmConfig config, Optional<String> snapshot) {
    return config.isTemplate() && snapshot.isEmpty();
  }

  /** Whether a full clone is possible: a passed-through host disk cannot be copied. */
  public static boolean canCopy(VmConfig config) {
    return Drive.in(config.values()).stream()
        .allMatch(drive -> drive.cdrom() || drive.device().isEmpty());
  }

  /** The storages that a clone reads from and writes to. */
  public Set<StorageId> involvedStorages(VmId vmid, Request request) throws IOException {
    Set<StorageId> involved = new HashSet<>();
    for (Drive drive : Drive.in(store.require(vmid).values())) {
      Optional<StorageId> storage =
          request.storage().or(() -> drive.volume().map(VolumeId::storage));
      if (storage.isPresent() && !drive.cdrom()) {

        involved.add(storage.get());
        drive.volume().map(VolumeId::storage).ifPresent(involved::add);
      }
    }
    return involved;
  }
}
