package org.quorate.migration.replication.source;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.quorate.blocks.DiskTransfer;
import org.quorate.blocks.Distrust;
import org.quorate.blocks.Mirrors;
import org.quorate.blocks.ReplicaBitmap;
import org.quorate.blocks.changes.DiskChanges;
import org.quorate.blocks.changes.StoppedDiskTracker;
import org.quorate.blocks.changes.SyncPoint;
import org.quorate.blocks.view.PointInTimeDisks;
import org.quorate.blocks.view.PointInTimeDisks.Disk;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.migration.replication.Replica;
import org.quorate.migration.replication.SyncBase;
import org.quorate.migration.replication.nodes.ReplicaDisk;
import org.quorate.migration.replication.nodes.ReplicaInventory;
import org.quorate.migration.replication.replica.LocalReplicas;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.Volume;
import org.quorate.storage.node.Storages;
import org.quorate.storage.tracking.TrackingRecord;
import org.quorate.tree.replication.ReplicaCatalog;

/** One disk in one round of replication: what it starts from, its bitmaps, and its transfer. */
final class DiskSync {
  private final Storages storages;
  private final LocalReplicas replicas;
  private final VmId vmid;
  private final int job;
  private final Disk disk;
  private final PointInTimeDisks open;
  private final boolean idle;
  private final boolean migrating;
  private final String identity;
  private final Progress progress;
  private final Path scratch;

  /** What the transfer starts from; set by {@link #plan}. */
  private SyncBase basis = SyncBase.NOTHING;

  /** Marks what is to be sent; empty for all of the disk. Set by {@link #plan}. */
  private Optional<String> bitmap = Optional.empty();

  /** Whether the replica is known to equal the disk; set by {@link #plan}. */
  private boolean unchanged;

  /** Whether its bitmaps are stored in the image and outlive QEMU; set by {@link #plan}. */
  private boolean persistent;

  /** Whether the changes after this point may be tracked; cleared by {@link #plan}. */
  private boolean tracked;

  /** Set by {@link #plan}. */
  private @Nullable DiskChanges changes;

  /** Set by {@link #prepareTransfer}. */
  private @Nullable DiskTransfer transfer;

  /**
   * @param idle whether no QEMU has the disk open
   * @param identity the disk's, from the catalog
   */
  DiskSync(
      GuestSettings settings,
      Storages storages,
      LocalReplicas replicas,
      Replication.Request request,
      Disk disk,
      PointInTimeDisks open,
      boolean idle,
      String identity,
      Progress progress) {
    this.storages = storages;
    this.replicas = replicas;

    this.vmid = request.guest();
    this.job = request.job();
    this.disk = disk;
    this.tracked = disk.seen();
    this.open = open;
    this.idle = idle;
    this.migrating = request.migrating();
    this.identity = identity;
    this.progress = progress;
    this.scratch = settings.replicas().resolve("." + vmid + ".recalled");
  }

  String key() {
    return disk.key();
  }

  Optional<String> bitmap() {
    return bitmap;
  }

  ReplicaDisk copy() {
    Volume volume = disk.volume();
    return new ReplicaDisk(volume.id().own(), volume.format(), volume.size().bytes(), basis);
  }

  /**
   * Chooses what the transfer starts from, and removes bitmaps that are of no use.
   *
   * @param catalog says which disks the target's points are of
   * @param settled whether nothing can have opened an idle disk since the target's replica was made
   * @param distrust why the disk's changes are unknown, whatever was tracked
   */
  void plan(
      ReplicaInventory there,
      ReplicaCatalog catalog,
      NodeName target,
      boolean settled,
      Optional<Distrust> distrust)
      throws IOException, InterruptedException {
    persistent = disk.volume().format() == DiskFormat.QCOW2 && !open.isReadOnly(disk);
    Replica replica = there.replica();
    Replica named = replica.forDisk(identity);
    changes =
        new DiskChanges(storages, key(), disk.volume(), new ReplicaSeries(job, named), progress);
    boolean base = disk.volume().id().isBase();
    TrackingRecord tracking = storages.changeTracking().beginCopy(vmid);
    Predicate<SyncPoint> stale = point -> tracking.isStale(point.id(), copy().volume().toString());
    boolean held = there.holds(copy(), catalog, target) && replica.whole().filter(stale).isEmpty();
    boolean resumable =
        there.canResume(copy(), catalog, target) && replica.arriving().filter(stale).isEmpty();
    if (replica.whole().filter(stale).isPresent() && !resumable && distrust.isEmpty()) {
      logWhole(Distrust.RESET);
    }
    if (held && base) {
      basis = SyncBase.SAME;
    } else if (held && settled && idle) {
      basis = SyncBase.REPLICA;
      unchanged = true;
    } else if (!disk.seen()) {
      basis = held ? SyncBase.REPLICA : SyncBase.NOTHING;
    } else if (distrust.isPresent()) {
      logWhole(distrust.get());
      // Only a migration's next round can use a bitmap.
      tracked = migrating;
      reliableBitmaps(named);
      basis = SyncBase.NOTHING;
    } else {
      Set<String> reliable = reliableBitmaps(named);
      reliable.removeIf(name -> !(name.startsWith(ReplicaBitmap.LACKING) ? resumable : held));
      basis = SyncBase.of(job, named, reliable);
      bitmap = basis.bitmap(job, named);
      unchanged = basis == SyncBase.NOTHING && held && isUnchanged(replica.whole().orElseThrow());
      basis = unchanged ? SyncBase.REPLICA : basis;
    }
  }

  private void logWhole(Distrust why) {
    progress.line(key() + ": sending the whole disk: " + why.reason());
  }

  private DiskChanges changes() {
    return Objects.requireNonNull(changes, "the sync was not planned");
  }

  private Set<String> reliableBitmaps(Replica there) throws IOException, InterruptedException {
    changes().forgetMarks();
    if (there.whole().isPresent()) {
      changes().recall(there.whole().get().id(), open.blocks(disk), open.own(disk), scratch);
    }
    restoreSavedBitmap(there);
    return changes().prune(open.blocks(disk), open.own(disk));
  }

  private void restoreSavedBitmap(Replica there) throws InterruptedException {
    Optional<String> name = SyncBase.REPLICA.bitmap(job, there);
    try {
      if (idle && name.isPresent()) {
        replicas
            .savedBitmaps()
            .restore(vmid, name.get(), path(), open.blocks(disk), open.own(disk));
      }
    } catch (IOException failed) {
      progress.line(key() + ": cannot use its saved dirty bitmap: " + ErrorText.describe(failed));
    }
  }

  private Path path() throws IOException {
    return storages.path(disk.volume().id());
  }

  /** Whether only its file's modification time shows that it has not changed. */
  private boolean isStill() throws IOException {
    return tracked && idle && !persistent && StoppedDiskTracker.supports(path());
  }

  private boolean isUnchanged(SyncPoint since) throws IOException {
    return isStill() && replicas.still().isSame(vmid, since, copy().volume(), path());
  }

  /** Has the storage track changes; call before the point is taken. */
  void markOnStorage(SyncPoint point) throws IOException {
    if (tracked && basis != SyncBase.SAME) {
      changes().markOnStorage(point.forDisk(identity).id());
    }
  }

  /** Tracks changes from the point on; call while it is being taken. */
  void mark(SyncPoint point) throws IOException, InterruptedException {
    if (isStill()) {
      replicas.still().note(vmid, point, copy().volume(), path());
    }
    if (tracked) {
      persistent =
          changes()
              .track(point.forDisk(identity).id(), open.blocks(disk), open.own(disk), persistent);
    }
  }

  private String since(SyncPoint point) {
    return SyncBase.since(job, point.forDisk(identity));
  }

  /** Call once the point's view exists; with a {@link #bitmap}, while the point is being taken. */
  void prepareTransfer() throws IOException, InterruptedException {
    if (basis == SyncBase.SAME) {
      return;
    }
    DiskTransfer sent = new DiskTransfer(open.blocks(disk), open.shown(disk));
    if (unchanged) {
      sent.prepareNothing();
    } else {
      sent.prepare(open.own(disk), bitmap);
    }
    transfer = sent;
  }

  /** As {@link DiskTransfer#send}. */
  void send(
      Mirrors.Peer peer,
      String export,
      long bytesPerSecond,
      BooleanSupplier goOn,
      IntConsumer percent)
      throws IOException, InterruptedException {
    try {
      if (transfer != null) {
        transfer.send(peer, export, bytesPerSecond, goOn, percent);
      }
    } catch (IOException failed) {
      throw open.explain(failed);
    }
  }

  /** Records what an interrupted transfer left out, so that the next round resumes it. */
  void keep(SyncPoint point) throws IOException, InterruptedException {
    if (transfer != null && tracked) {
      String lacking = SyncBase.lacking(job, point.forDisk(identity));
      var known = transfer.keep(open.own(disk), lacking, since(point), persistent);
    }
  }
}
