package org.quorate.guest.volume;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.quorate.guest.blocks.BlockLayer;
import org.quorate.guest.blocks.DurableWrites;
import org.quorate.guest.blocks.Mirrors;
import org.quorate.guest.blocks.PointInTimeView;
import org.quorate.guest.blocks.StorageDaemon;
import org.quorate.guest.config.Drive;
import org.quorate.guest.migration.tls.TlsDirectory;
import org.quorate.guest.qmp.QmpClient;
import org.quorate.guest.runtime.QemuProcesses;
import org.quorate.guest.vmfiles.GuestSettings;
import org.quorate.guest.vmfiles.VmConfigStore;
import org.quorate.model.VmId;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.image.Image;
import org.quorate.storage.node.Storages;

/**
 * A point-in-time view of the disks of a running or stopped guest. A stopped guest cannot start
 * while its disks are open here.
 */
public final class PointInTimeDisks implements AutoCloseable {
  /**
   * A disk that is being read.
   *
   * @param seen whether it is a drive to the guest; the EFI variables and the TPM state are so
   *     small that they are always sent in full
   */
  public record Disk(String key, Volume volume, boolean seen) {}

  /** Prepares a stopped guest's disk, which nothing has open yet. */
  @FunctionalInterface
  public interface IdleTracker {
    void track(Disk disk, BlockLayer daemon, Image image) throws IOException, InterruptedException;
  }

  /** Part of the name of fleecing images, which hold a running guest's overwritten blocks. */
  private static final String ASIDE = ".aside";

  private final GuestSettings settings;
  private final VmConfigStore store;
  private final Storages storages;
  private final QemuProcesses processes;
  private final ActiveVolumes activeVolumes;
  private final VmId vmid;
  private final List<Disk> disks;
  private final Optional<BlockLayer> guest;

  /** Whether the guest does not execute until this is closed, although it may have a QEMU. */
  private final boolean still;

  /** If there is one, a stopped guest's disks are opened read-only after it has had them. */
  private final Optional<IdleTracker> idle;

  /** Opens the disks that the guest's own QEMU does not; null until it is needed. */
  private @Nullable StorageDaemon daemon;

  /** Null before it is prepared, and for a guest that is not executing. */
  private @Nullable PointInTimeView moment;

  /** Each drive's own node, queried once: no disk moves while the guest's lock is held. */
  private final Map<String, String> nodes = new HashMap<>();

  private final List<Path> aside = new ArrayList<>();

  /** Of the fleecing images, opened before their first write. */
  private final List<DurableWrites> fleecing = new ArrayList<>();

  /** Set by {@link #confirm}: the kernel reports a lost write only once. */
  private @Nullable IOException lostWrite;

  /** The volumes that the constructor activated for a stopped guest. */
  private final List<VolumeId> activated = new ArrayList<>();

  /**
   * @param still whether the guest does not execute until this is closed
   */
  private PointInTimeDisks(
      Factory factory,
      VmId vmid,
      List<Disk> disks,
      boolean still,
      Optional<BlockLayer> guest,
      Optional<IdleTracker> idle)
      throws IOException, InterruptedException {
    this.settings = factory.settings;
    this.store = factory.store;
    this.storages = factory.storages;
    this.processes = factory.processes;
    this.activeVolumes = factory.activeVolumes;

    this.vmid = vmid;
    this.disks = disks;
    this.still = still;
    this.guest = guest;
    this.idle = idle;
    boolean opened = false;
    try {
      for (Disk disk : disks) {
        if (!isInGuest(disk)) {
          storages.activate(disk.volume().id());
        }
        if (guest.isEmpty()) {
          activated.add(disk.volume().id());
          Image image = storages.image(disk.volume().id());
          if (idle.isPresent()) {
            idle.get().track(disk, daemon().blocks(), image);
          }
          open(disk, image);
        }
      }
      opened = true;
    } finally {
      if (!opened) {
        close();
      }
    }
  }

  /** Whether the guest keeps running meanwhile. */
  public boolean isRunning() {
    return guest.isPresent() && !still;
  }

  private boolean isInGuest(Disk disk) {
    return guest.isPresent() && disk.seen();
  }

  private StorageDaemon daemon() throws IOException, InterruptedException {
    StorageDaemon running = daemon;
    if (running == null) {
      running = StorageDaemon.start(settings.run());
      daemon = running;
    }
    return running;
  }

  private void open(Disk disk, Image image) throws IOException, InterruptedException {
    boolean readOnly = isReadOnly(disk);
    Map<String, Object> node = image.node();
    if (readOnly && (idle.isEmpty() || !disk.seen() || disk.volume().id().isBase())) {
      // Hides the bitmaps stored in the image, which can be neither updated nor removed.
      node = new HashMap<>(Map.of("driver", "raw", "file", node));
    }
    node.put("node-name", disk.key());
    node.put("read-only", readOnly);
    daemon().blocks().add(node);
  }

  /**
   * Whether {@link #own} is read-only and so cannot store bitmaps. A template's base always is,
   * because linked clones may have it open.
   */
  public boolean isReadOnly(Disk disk) throws IOException, InterruptedException {
    return isInGuest(disk)
        ? PointInTimeView.readOnlyNodes(guest.orElseThrow()).contains(own(disk))
        : idle.isPresent() || !disk.seen() || disk.volume().id().isBase();
  }

  /** The process that has the disk open. */
  public BlockLayer blocks(Disk disk) throws IOException, InterruptedException {
    return isInGuest(disk) ? guest.orElseThrow() : daemon().blocks();
  }

  /** The node that has the disk's bitmaps. */
  public String own(Disk disk) throws IOException, InterruptedException {
    if (!isInGuest(disk)) {
      return disk.key();
    }
    String node = nodes.get(disk.key());
    if (node == null) {
      node = guest.orElseThrow().own(disk.key());
      nodes.put(disk.key(), node);
    }
    return node;
  }

  /** The node with the point-in-time view of the disk; call after {@link #take}. */
  public String shown(Disk disk) throws IOException, InterruptedException {
    PointInTimeView taken = moment;
    return taken != null && disk.seen() ? taken.node(disk.key()) : own(disk);
  }

  /** Does the preparation for {@link #take} that does not affect the guest. */
  public void prepare() throws IOException, InterruptedException {
    identify();
    prepareLocally();
  }

  /** As {@link #prepare}, for a copy that stays on this node and needs no credentials. */
  public void prepareLocally() throws IOException, InterruptedException {
    if (guest.isEmpty()) {
      return;
    }
    SortedMap<String, PointInTimeView.Drive> drives = new TreeMap<>();
    List<String> unmapping =
        Drive.in(store.require(vmid).values()).stream()
            .filter(Drive::unmaps)
            .map(Drive::key)
            .toList();
    for (Disk disk : disks) {
      Path old = beside(disk);
      aside.add(old);
      Files.deleteIfExists(old);
      Files.createDirectories(old.resolveSibling(""));
      Files.createFile(old);
      if (!still) {
        fleecing.add(DurableWrites.toNew(old.toString()));
      }
      if (disk.seen()) {
        drives.put(
            disk.key(),
            new PointInTimeView.Drive(
                disk.volume().size().bytes(), old, unmapping.contains(disk.key())));
      }
    }
    if (!still) {
      moment = PointInTimeView.prepare(guest.get(), drives);
    }
  }

  /**
   * Fixes the point in time.
   *
   * @param marks other work that belongs to that point in time
   */
  public void take(PointInTimeView.Still marks) throws IOException, InterruptedException {
    take(marks, Map.of());
  }

  /**
   * As {@link #take(PointInTimeView.Still)}, but preserves only the blocks that will be read.
   *
   * @param bitmaps by disk, the bitmap of {@link #own} that marks them; other disks are preserved
   *     whole
   */
  public void take(PointInTimeView.Still marks, Map<String, String> bitmaps)
      throws IOException, InterruptedException {
    if (guest.isEmpty()) {
      marks.run();
      return;
    }
    PointInTimeView.Still all =
        () -> {
          marks.run();
          for (Disk disk : disks) {
            if (!disk.seen()) {
              FirmwareCopy.make(disk.key(), storages.image(disk.volume().id()), beside(disk));
            }
          }
        };
    if (moment == null) {
      all.run();
    } else {
      moment.take(all, bitmaps);
    }
    for (Disk disk : disks) {
      if (!disk.seen()) {
        open(disk, storages.image(disk.volume().id()).copiedTo(beside(disk).toString()));
      }
    }
  }

  /** Confirms what was read so far: a fleecing image that lost a write supplies wrong blocks. */
  public void confirm() throws IOException {
    try {
      for (DurableWrites image : fleecing) {
        image.confirm();
      }
    } catch (IOException failed) {
      lostWrite = failed;
    }
    if (lostWrite != null) {
      throw lostWrite;
    }
  }

  /** As {@link PointInTimeView#explain}. */
  public IOException explain(IOException failure) {
    PointInTimeView taken = moment;
    return taken == null ? failure : taken.explain(failure);
  }

  /** Removes the fleecing image that a dead daemon has left of a disk. Hold the guest's lock. */
  public static void removeLeftOver(GuestSettings settings, Storages storages, VolumeId disk)
      throws IOException {
    Files.deleteIfExists(beside(settings, storages, disk));
  }

  private Path beside(Disk disk) throws IOException {
    return beside(settings, storages, disk.volume().id());
  }

  /** Where a disk's fleecing image goes. */
  public static Path beside(GuestSettings settings, Storages storages, VolumeId id)
      throws IOException {
    boolean local = storages.address(id).startsWith("/");
    Path path = local ? storages.path(id) : Path.of(id.own().name());
    String name = "." + path.getFileName() + ASIDE;
    if (local && Files.isRegularFile(path)) {
      return path.resolveSibling(name);
    }
    // A device's directory is in memory, so it cannot hold the image.
    return settings.replicas().resolve("." + id.storage() + name);
  }

  /** Gives this node's TLS credentials to each process that has disks open. */
  public void identify() throws IOException, InterruptedException {
    try (TlsDirectory identity = TlsDirectory.of(settings)) {
      if (guest.isPresent()) {
        try (QmpClient qmp = guest.get().connect()) {
          identity.offer(qmp, Mirrors.TLS, "client");
        }
      }
      StorageDaemon running = daemon;
      if (running != null) {
        try (QmpClient qmp = running.blocks().connect()) {
          identity.offer(qmp, Mirrors.TLS, "client");
        }
      }
    }
  }

  /** Removes the view and restores the guest's disks to their previous setup. */
  @Override
  public void close() throws IOException {
    try {
      PointInTimeView taken = moment;
      if (taken != null && processes.find(vmid).isPresent()) {
        taken.close();
      } else if (taken != null) {
        taken.abandon();
      }
    } finally {
      try {
        StorageDaemon running = daemon;
        if (running != null) {
          running.close();
        }
      } finally {
        for (DurableWrites image : fleecing) {
          image.close();
        }
        for (Path old : aside) {
          Files.deleteIfExists(old);
        }
        activeVolumes.release(vmid, activated);
      }
    }
  }

  /** Creates instances from the dependencies that they share. */
  public record Factory(
      GuestSettings settings,
      VmConfigStore store,
      Storages storages,
      QemuProcesses processes,
      ActiveVolumes activeVolumes) {
    public PointInTimeDisks create(VmId vmid, List<Disk> disks, boolean still)
        throws IOException, InterruptedException {
      return new PointInTimeDisks(this, vmid, disks, still, qemu(vmid), Optional.empty());
    }

    /** Opens a stopped guest's disks read-only: on shared storage, it may fail over meanwhile. */
    public PointInTimeDisks toRead(VmId vmid, List<Disk> disks, IdleTracker idle)
        throws IOException, InterruptedException {
      return new PointInTimeDisks(this, vmid, disks, false, qemu(vmid), Optional.of(idle));
    }

    private Optional<BlockLayer> qemu(VmId vmid) throws IOException, InterruptedException {
      return processes.findUnlessEnded(vmid).map(_ -> processes.blocks(vmid));
    }

    /** Disks that the guest's QEMU, if it has one, does not have open. */
    public PointInTimeDisks detached(VmId vmid, List<Disk> disks)
        throws IOException, InterruptedException {
      return new PointInTimeDisks(this, vmid, disks, true, Optional.empty(), Optional.empty());
    }
  }
}
