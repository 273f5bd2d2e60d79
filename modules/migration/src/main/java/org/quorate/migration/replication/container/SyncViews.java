package org.quorate.migration.replication.container;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorate.container.files.ContainerPaths;
import org.quorate.container.lifecycle.ContainerProcesses;
import org.quorate.container.snapshot.ContainerFreeze;
import org.quorate.container.volume.ContainerMounts;
import org.quorate.containment.container.ContainerCgroup;
import org.quorate.guest.GuestLocks;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.model.config.Flag;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.OperationKind;
import org.quorate.operations.journal.Recovery.Outcome;
import org.quorate.operations.journal.RunningOperation;
import org.quorate.storage.VolumeId;
import org.quorate.storage.VolumeSnapshots;
import org.quorate.storage.block.ZfsStreams;
import org.quorate.storage.node.Storages;

/**
 * Point-in-time views of the volumes of a running container, which is frozen while they are made. A
 * view is a snapshot on ZFS and thin LVM. On a directory storage it is a hidden copy, which is
 * instant where the file system has reflinks. On thick LVM it is a copy in the volume of {@link
 * Storages#remoteStaging}, which the caller provides.
 *
 * @param freezeLimit normally {@link #FREEZE_LIMIT}
 */
public record SyncViews(
    Storages storages,
    Journal journal,
    GuestLocks locks,
    ContainerMounts mounts,
    ContainerPaths paths,
    Duration freezeLimit) {
  private static final String FROZEN = "frozen";
  private static final String VIEWING = "viewing";

  /** The subject is the container's ID; the volumes are those that may have a view. */
  public static final OperationKind KIND =
      OperationKind.persistent("container-sync-view", FROZEN, VIEWING)
          .retriedEvery(Duration.ofSeconds(1));

  /** The container does not respond for at most this long; its clients may time out meanwhile. */
  public static final Duration FREEZE_LIMIT = Duration.ofSeconds(30);

  /** No snapshot of a user begins with an underscore. */
  private static final String SNAPSHOT = "_sync";

  /** The name of a dataset's snapshot that is removed with the other views. */
  public static final String TEMPORARY = ZfsStreams.ownName("view");

  /** The detail with the name of the datasets' snapshot. */
  private static final String DATASETS = "snapshot";

  /** The views of one sync; closing removes them, except the lasting snapshots of datasets. */
  public final class Open implements Closeable {
    private final RunningOperation operation;
    private final Map<VolumeId, Path> paths = new HashMap<>();
    private final List<Closeable> snapshots = new ArrayList<>();

    private Open(RunningOperation operation) {
      this.operation = operation;
    }

    /** The image, device or directory with the state of a volume that is no dataset. */
    public Optional<Path> of(VolumeId volume) {
      return Optional.ofNullable(paths.get(volume));
    }

    @Override
    public void close() throws IOException {
      try (operation) {
        Uninterruptible.run(() -> {
          for (Closeable snapshot : snapshots) {
            snapshot.close();
          }
          thaw(operation.operation());
          remove(operation.operation());
          operation.finish();
        });
      }
    }
  }

  /** Whether this node may write to the container's volumes. */
  boolean isNeeded(VmId vmid) throws IOException {
    return !ContainerCgroup.of(vmid).isEmpty() || mounts.isMounted(vmid);
  }

  /**
   * Makes the views. Call with the container's lock held.
   *
   * @param snapshot the name of the snapshot that each dataset gets
   */
  public Open take(VmId vmid, List<VolumeId> volumes, String snapshot, Progress progress)
      throws IOException, InterruptedException {
    // The loop may not have recovered an interrupted sync yet, and cannot under this lock.
    freeze().recoverLeftover(vmid); // else the container would count as suspended below
    journal.recoverFirst(
        KIND,
        vmid.toString(),
        (earlier, _) -> {
          thaw(earlier);
          remove(earlier);
          return Outcome.DONE;
        });
    Open views =
        new Open(
            journal.begin(
                KIND.of(vmid.toString())
                    .withAllocated(volumes)
                    .with("thaw", 0)
                    .with(DATASETS, snapshot)));
    boolean taken = false;
    try {
      admission().requireRoom(volumes);
      ContainerCgroup cgroup = ContainerCgroup.of(vmid);
      if (cgroup.isRunning() && !cgroup.isFrozen()) {
        admission()
            .attempt(
                vmid,
                volumes,
                progress,
                () -> captureFrozen(vmid, volumes, snapshot, views, progress));
      } else if (cgroup.isRunning()) { // suspended, or still frozen by an earlier operation
        freeze()
            .whileProcessesFrozen(vmid, () -> capture(vmid, volumes, snapshot, views, () -> {}));
      } else {
        capture(vmid, volumes, snapshot, views, () -> {});
      }
      views.operation.advance(VIEWING);
      for (VolumeId volume : volumes) {
        if (hasSnapshot(volume)) {
          VolumeSnapshots.RawImage image =
              storages.snapshots(volume).orElseThrow().open(SNAPSHOT).orElseThrow();
          views.snapshots.add(image);
          views.paths.put(volume, Path.of(image.address()));
        }
      }
      taken = true;
      return views;
    } finally {
      if (!taken) {
        views.close();
      }
    }
  }

  private ContainerFreeze freeze() {
    return new ContainerFreeze(
        new ContainerProcesses(paths, ContainerCgroup.ROOT), mounts, journal);
  }

  private boolean hasSnapshot(VolumeId volume) throws IOException {
    return !volume.isSubvolume() && !ViewCopy.isNeeded(storages.definition(volume.storage()));
  }

  private void captureFrozen(
      VmId vmid, List<VolumeId> volumes, String snapshot, Open views, Progress progress)
      throws IOException, InterruptedException {
    ContainerFreeze freeze = freeze();
    long start = System.nanoTime();
    freeze.whileProcessesFrozen(
        vmid,
        freezeLimit,
        () -> capture(vmid, volumes, snapshot, views, () -> freeze.requireFrozen(vmid)));
    progress.line(
        "CT %s was frozen for %d ms".formatted(vmid, (System.nanoTime() - start) / 1_000_000));
  }

  private void capture(
      VmId vmid, List<VolumeId> volumes, String snapshot, Open views, Uninterruptible.Action check)
      throws IOException, InterruptedException {
    // Freezing empties a file system's journal, so it is at rest while the processes are frozen.
    // It is thawed at once, because a frozen file system cannot be released.
    mounts.freezeAll(vmid);
    mounts.thaw(vmid);
    for (VolumeId volume : volumes) {
      check.run();
      Optional<ZfsStreams> dataset = storages.streams(volume);
      if (dataset.isPresent()) {
        dataset.get().take(snapshot);
      } else if (hasSnapshot(volume)) {
        storages.snapshots(volume).orElseThrow().take(SNAPSHOT);
      } else {
        views.paths.put(volume, ViewCopy.of(storages, vmid, volume).make(freezeLimit));
      }
    }
  }

  /** Decides whether a container is frozen for a copy. */
  public CopyAdmission admission() {
    return new CopyAdmission(storages, paths, freezeLimit);
  }

  /** Recovers {@link #KIND}. The thaw needs no lock: whoever holds it may be waiting for it. */
  public Outcome recover(Operation operation, Progress progress)
      throws IOException, InterruptedException {
    VmId vmid = VmId.parse(operation.subject());
    if (operation.phase().equals(FROZEN)) {
      thaw(operation);
      journal.write(operation.inPhase(VIEWING));
      progress.line("thawed CT " + vmid + " after an interrupted replication");
    }
    try (GuestLocks.Held held = locks.take(vmid, Duration.ZERO)) {
      if (held == null) {
        return Outcome.RETRY;
      }
      remove(operation);
      return Outcome.DONE;
    }
  }

  private void thaw(Operation operation) throws IOException {
    if (!operation.phase().equals(FROZEN)) {
      return;
    }
    VmId vmid = VmId.parse(operation.subject());
    try {
      mounts.thaw(vmid);
    } finally {
      if (Flag.isOn(operation.detail("thaw"))) { // only in records of 0.3.0
        ContainerCgroup.of(vmid).thaw();
      }
    }
  }

  private void remove(Operation operation) throws IOException, InterruptedException {
    for (String name : operation.allocated()) {
      VolumeId volume = VolumeId.parse(name);
      if (storages.definition(volume.storage()).isDirectory()) {
        new ViewCopy(storages.path(volume)).remove();
      } else if (hasSnapshot(volume) && storages.find(volume).isPresent()) {
        VolumeSnapshots snapshots = storages.snapshots(volume).orElseThrow();
        if (snapshots.has(SNAPSHOT)) {
          snapshots.delete(SNAPSHOT);
        }
      } else if (volume.isSubvolume()
          && TEMPORARY.equals(operation.details().get(DATASETS))
          && storages.find(volume).isPresent()) {
        mounts.releaseAbandoned(VmId.parse(operation.subject()));
        storages.streams(volume).orElseThrow().destroyOwn(TEMPORARY::equals);
      }
    }
  }
}
