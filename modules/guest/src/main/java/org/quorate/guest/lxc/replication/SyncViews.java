package org.quorate.guest.lxc.replication;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.lxc.volume.ContainerMounts;
import org.quorate.model.Progress;
import org.quorate.model.Quoted;
import org.quorate.model.VmId;
import org.quorate.model.config.Flag;
import org.quorate.model.container.ContainerCgroup;
import org.quorate.model.process.Program;
import org.quorate.model.process.Uninterruptible;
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
 * instant where the file system has reflinks.
 */
public record SyncViews(
    Storages storages, Journal journal, GuestLocks locks, ContainerMounts mounts) {
  private static final String FROZEN = "frozen";
  private static final String VIEWING = "viewing";

  /** The subject is the container's ID; the volumes are those that may have a view. */
  public static final OperationKind KIND =
      OperationKind.persistent("container-sync-view", FROZEN, VIEWING)
          .retriedEvery(Duration.ofSeconds(1));

  /** The container does not respond for at most this long; its clients may time out meanwhile. */
  private static final Duration FREEZE_LIMIT = Duration.ofSeconds(30);

  /** No snapshot of a user begins with an underscore. */
  private static final String SNAPSHOT = "_sync";

  /** The views of one sync; closing removes them, except the snapshots of datasets. */
  final class Open implements Closeable {
    private final RunningOperation operation;
    private final Map<VolumeId, Path> paths = new HashMap<>();
    private final List<Closeable> snapshots = new ArrayList<>();

    private Open(RunningOperation operation) {
      this.operation = operation;
    }

    /** The image, device or directory with the state of a volume that is no dataset. */
    Optional<Path> of(VolumeId volume) {
      return Optional.ofNullable(paths.get(volume));
    }

    @Override
    public void close() throws IOException {
      try (operation) {
        Uninterruptible.run(
            () -> {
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
  Open take(VmId vmid, List<VolumeId> volumes, String snapshot, Progress progress)
      throws IOException, InterruptedException {
    ContainerCgroup cgroup = ContainerCgroup.of(vmid);
    boolean freezes = cgroup.isRunning() && !cgroup.isFrozen();
    Open views =
        new Open(
            journal.begin(
                KIND.of(vmid.toString()).withAllocated(volumes).with("thaw", freezes ? 1 : 0)));
    boolean taken = false;
    try {
      long start = System.nanoTime();
      if (freezes) {
        cgroup.freeze(FREEZE_LIMIT);
      }
      // Freezing empties a file system's journal, so it is at rest while the processes are frozen.
      // It is thawed at once, because a frozen file system cannot be released.
      mounts.freeze(vmid);
      mounts.thaw(vmid);
      for (VolumeId volume : volumes) {
        take(vmid, volume, snapshot, FREEZE_LIMIT.minusNanos(System.nanoTime() - start), views);
      }
      if (freezes) {
        cgroup.thaw();
        progress.line(
            "CT %s was frozen for %d ms".formatted(vmid, (System.nanoTime() - start) / 1_000_000));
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

  private boolean hasSnapshot(VolumeId volume) throws IOException {
    return !volume.isSubvolume() && !storages.definition(volume.storage()).isDirectory();
  }

  private void take(VmId vmid, VolumeId volume, String snapshot, Duration limit, Open views)
      throws IOException, InterruptedException {
    Optional<ZfsStreams> dataset = storages.streams(volume);
    if (dataset.isPresent()) {
      dataset.get().take(snapshot);
      return;
    }
    if (hasSnapshot(volume)) {
      storages.snapshots(volume).orElseThrow().take(SNAPSHOT);
    } else {
      copy(vmid, volume, limit);
      views.paths.put(volume, copyOf(volume));
    }
  }

  private Path copyOf(VolumeId volume) throws IOException {
    Path path = storages.path(volume);
    return path.resolveSibling("." + path.getFileName() + ".sync");
  }

  private void copy(VmId vmid, VolumeId volume, Duration limit)
      throws IOException, InterruptedException {
    List<String> argv =
        List.of(
            "cp",
            "--archive",
            "--reflink=auto",
            "--no-target-directory",
            "--",
            storages.path(volume).toString(),
            copyOf(volume).toString());
    try {
      run(argv, limit);
    } catch (Program.TimedOut slow) {
      throw new IOException(
          ("cannot replicate '%s': its storage has no snapshots, and a copy would freeze CT %s for more than %d s."
                  + " Move the volume to ZFS, thin LVM, btrfs or XFS, or set replicate=0 for it")
              .formatted(volume, vmid, FREEZE_LIMIT.toSeconds()),
          slow);
    }
  }

  private static void run(List<String> argv, Duration limit)
      throws IOException, InterruptedException {
    Program.Result result = Program.of(argv).endWithDaemon().run(limit);
    if (result.exitCode() != 0) {
      throw new IOException(argv.getFirst() + " failed: " + Quoted.of(result.errors()));
    }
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
      if (Flag.isOn(operation.detail("thaw"))) {
        ContainerCgroup.of(vmid).thaw();
      }
    }
  }

  private void remove(Operation operation) throws IOException, InterruptedException {
    for (String name : operation.allocated()) {
      VolumeId volume = VolumeId.parse(name);
      if (storages.definition(volume.storage()).isDirectory()) {
        run(
            List.of("rm", "-rf", "--one-file-system", "--", copyOf(volume).toString()),
            Program.NO_LIMIT);
      } else if (hasSnapshot(volume) && storages.find(volume).isPresent()) {
        VolumeSnapshots snapshots = storages.snapshots(volume).orElseThrow();
        if (snapshots.has(SNAPSHOT)) {
          snapshots.delete(SNAPSHOT);
        }
      }
    }
  }
}
