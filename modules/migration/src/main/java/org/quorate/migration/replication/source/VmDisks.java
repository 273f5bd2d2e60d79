package org.quorate.migration.replication.source;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.quorate.blocks.CopyProgress;
import org.quorate.blocks.Distrust;
import org.quorate.blocks.Mirrors;
import org.quorate.blocks.changes.SyncPoint;
import org.quorate.blocks.view.PointInTimeDisks;
import org.quorate.blocks.view.PointInTimeDisks.Disk;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.migration.replication.SyncBase;
import org.quorate.migration.replication.files.ReplicaReceiver;
import org.quorate.migration.replication.nodes.ReplicaDisk;
import org.quorate.migration.replication.nodes.ReplicaHost;
import org.quorate.migration.replication.nodes.ReplicaInventory;
import org.quorate.migration.replication.nodes.SyncRequest;
import org.quorate.migration.replication.replica.LocalReplicas;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.storage.Volume;
import org.quorate.storage.node.Storages;
import org.quorate.storage.usage.VolumeUsage;
import org.quorate.tree.replication.LocalDisks;
import org.quorate.tree.replication.ReplicaCatalog;
import org.quorate.vm.config.Drive;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.files.VmConfigStore;
import org.quorate.vm.process.QemuProcess;
import org.quorate.vm.runtime.GuestFreeze;
import org.quorate.vm.runtime.QemuProcesses;
import org.quorate.vm.volume.OpenVolumes;
import org.quorate.vm.volume.VmDiskViews;

/** A VM's disks in one round of replication, which QEMU sends over NBD. */
public final class VmDisks implements SourceDisks {
  /** Precedes the key of a pending disk. */
  private static final String PENDING = "pending-";

  private final Factory shared;
  private final Replication.Request request;
  private final VmId vmid;
  private final Progress progress;

  /** The guest's drives, then the disks that its QEMU does not have open; empty when closed. */
  private final List<PointInTimeDisks> open = new ArrayList<>();

  /** Set when the disks are opened. */
  private List<DiskSync> disks = List.of();

  /** Set when the disks are opened; empty for a stopped guest. */
  private Optional<QemuProcess> qemu = Optional.empty();

  /** Read once, when the first disk is planned. */
  private @Nullable VolumeUsage neighbours;

  /** Set by {@link #announce}. */
  private Mirrors.@Nullable Peer peer;

  private VmDisks(Factory shared, Replication.Request request, Progress progress) {
    this.shared = shared;
    this.request = request;
    this.vmid = request.guest();
    this.progress = progress;
  }

  @Override
  public void open(
      ReplicatedDisks wanted, ReplicaInventory there, ReplicaCatalog catalog, SyncPoint point)
      throws IOException, InterruptedException {
    disks = openDisks(wanted, catalog);
    VmConfig config = shared.store.require(vmid);
    for (DiskSync disk : disks) {
      disk.plan(there, catalog, request.target(), request.inPlace(), distrust(disk, config));
      if (request.inPlace() && disk.copy().basis() == SyncBase.NOTHING) {
        throw new Refused(
            Message.of(
                "replication.disk-not-sent",
                "{key} has not been replicated to the target node yet",
                disk.key()));
      }
      disk.markOnStorage(point);
    }
  }

  /** A migration's later rounds continue its first, and cannot send a disk in full. */
  private Optional<Distrust> distrust(DiskSync disk, VmConfig config) throws IOException {
    if (request.inPlace()) {
      return Optional.empty();
    }
    boolean pending = disk.key().startsWith(PENDING);
    String key = pending ? disk.key().substring(PENDING.length()) : disk.key();
    String value = (pending ? config.pending().values() : config.values()).getOrDefault(key, "");
    return Distrust.ofDisk(
        this::neighbours,
        shared.storages.changeTracking(),
        vmid,
        key,
        value,
        disk.copy().volume(),
        progress);
  }

  /** Only the guests of this node can use a local volume. */
  private VolumeUsage neighbours() throws IOException {
    VolumeUsage known = neighbours;
    if (known == null) {
      Map<VmId, NodeName> homes = shared.store.everywhere();
      known = shared.storages.usage(guest -> shared.settings.node().equals(homes.get(guest)));
      neighbours = known;
    }
    return known;
  }

  private List<DiskSync> openDisks(ReplicatedDisks wanted, ReplicaCatalog catalog)
      throws IOException, InterruptedException {
    List<Disk> drives = new ArrayList<>();
    List<Disk> detached = new ArrayList<>();
    for (LocalDisks.Disk disk : wanted.disks()) {
      Optional<Volume> volume = ReplicatedDisks.find(shared.storages, disk);
      boolean seen = !Drive.isFirmwareKey(disk.key());
      String key = disk.use() == LocalDisks.Use.PENDING ? PENDING + disk.key() : disk.key();
      volume.ifPresent(found ->
          (disk.use() == LocalDisks.Use.DRIVE ? drives : detached).add(new Disk(key, found, seen)));
    }
    if (drives.isEmpty() && detached.isEmpty()) {
      throw new Refused(
          Message.of(
              "replication.no-local-disks", "VM {vmid} has no local disks to replicate", vmid));
    }
    List<String> keys = drives.stream().map(Disk::key).toList();
    new OpenVolumes(shared.storages, shared.processes)
        .requireConfigured(vmid, shared.store.require(vmid), keys::contains);
    qemu = shared.processes.findUnlessEnded(vmid);
    boolean stopped = qemu.isEmpty();
    List<DiskSync> all = new ArrayList<>();
    for (List<Disk> group : List.of(drives, detached)) {
      if (group.isEmpty()) {
        continue;
      }
      boolean attached = drives.contains(group.getFirst());
      PointInTimeDisks now =
          attached
              ? shared.views.create(vmid, group, request.still())
              : shared.views.detached(vmid, group);
      open.add(now);
      for (Disk disk : group) {
        String identity =
            Objects.requireNonNull(catalog.disks().get(disk.volume().id().own().toString()));
        all.add(
            new DiskSync(
                shared.settings,
                shared.storages,
                shared.replicas,
                request,
                disk,
                now,
                stopped || !attached,
                identity,
                progress));
      }
    }
    return all;
  }

  @Override
  public List<ReplicaDisk> copies() {
    return disks.stream().map(DiskSync::copy).toList();
  }

  @Override
  public void announce(ReplicaHost host, SyncRequest arrival)
      throws IOException, InterruptedException {
    FutureTask<Mirrors.Peer> listening =
        new FutureTask<>(() -> host.open(arrival, request.network()));
    Thread.ofVirtual().name("replica-open-" + vmid).start(listening);
    try {
      for (PointInTimeDisks group : open) {
        group.prepare();
      }
    } finally { // the next request to the other node must not overtake this one
      peer = Uninterruptible.resultOf(listening);
    }
  }

  @Override
  public void take(SyncPoint point) throws IOException, InterruptedException {
    Map<String, String> bitmaps = new HashMap<>();
    disks.forEach(disk -> disk.bitmap().ifPresent(name -> bitmaps.put(disk.key(), name)));
    PointInTimeDisks first = open.getFirst(); // the others do not change
    if (first.isRunning() && !request.migrating()) {
      shared.guestFreeze.during(
          vmid, shared.store.require(vmid), progress, () -> first.take(() -> mark(point), bitmaps));
    } else {
      first.take(() -> mark(point), bitmaps);
    }
    if (disks.stream().anyMatch(disk -> Drive.isFirmwareKey(disk.key()))) {
      first.identify(); // the process that has only just opened them
    }
    for (DiskSync disk : disks) {
      if (disk.bitmap().isEmpty()) {
        disk.prepareTransfer();
      }
    }
  }

  private void mark(SyncPoint point) throws IOException, InterruptedException {
    for (DiskSync disk : disks) {
      disk.mark(point);
      // Before the guest writes again: the view cannot show a block that the bitmap marks later.
      if (disk.bitmap().isPresent()) {
        disk.prepareTransfer();
      }
    }
  }

  @Override
  public void send(BooleanSupplier goOn) throws IOException, InterruptedException {
    Mirrors.Peer to = Objects.requireNonNull(peer, "the target node did not report an NBD address");
    for (int i = 0; i < disks.size(); i++) {
      DiskSync disk = disks.get(i);
      try {
        disk.send(
            to,
            ReplicaReceiver.name(i),
            request.bytesPerSecond(),
            goOn,
            CopyProgress.percent(disk.key(), progress));
      } catch (IOException failed) {
        throw SourceDisks.notCopied(disk.key(), request.target(), failed);
      }
    }
    open.getFirst().confirm();
  }

  @Override
  public boolean hasLostItsProcess() {
    return qemu.filter(process -> !process.alive()).isPresent();
  }

  @Override
  public void keep(SyncPoint point) throws IOException, InterruptedException {
    open.getFirst().confirm();
    for (DiskSync disk : disks) {
      disk.keep(point);
    }
  }

  @Override
  public void close() throws IOException {
    try (PointInTimeDisks drives = open.isEmpty() ? null : open.removeFirst();
        PointInTimeDisks detached = open.isEmpty() ? null : open.removeFirst()) {
      peer = null;
    }
  }

  /** Creates instances from the dependencies that they share. */
  public record Factory(
      GuestSettings settings,
      VmConfigStore store,
      Storages storages,
      LocalReplicas replicas,
      QemuProcesses processes,
      GuestFreeze guestFreeze,
      VmDiskViews views)
      implements SourceDisks.Factory {
    @Override
    public SourceDisks create(Replication.Request request, Progress progress) {
      return new VmDisks(this, request, progress);
    }

    @Override
    public boolean isInUse(VmId vmid) throws IOException, InterruptedException {
      return processes.findUnlessEnded(vmid).isPresent();
    }
  }
}
