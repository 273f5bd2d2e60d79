package org.quorate.guest.lxc.replication;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.quorate.guest.GuestConfig;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.lxc.files.ContainerPaths;
import org.quorate.guest.lxc.launch.LaunchFiles;
import org.quorate.guest.lxc.volume.ContainerMounts;
import org.quorate.guest.replication.source.ReplicatedDisks;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Quoted;
import org.quorate.model.VmId;
import org.quorate.model.config.Flag;
import org.quorate.model.container.ContainerCgroup;
import org.quorate.model.io.DurableFile;
import org.quorate.model.io.ReadLimit;
import org.quorate.model.process.Program;
import org.quorate.model.process.Uninterruptible;
import org.quorate.model.replication.LocalDisks;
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

  /** The file systems on which a copy can share its blocks with the original. */
  private static final Set<String> WITH_REFLINKS = Set.of("btrfs", "xfs");

  private static final String REMEDY =
      "Move the volume to ZFS, thin LVM, btrfs or XFS, or set replicate=0 for it";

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
    if (freezes) {
      requireNoOverrun(vmid, volumes);
      warning(vmid, volumes).ifPresent(progress::warn);
    }
    Open views =
        new Open(
            journal.begin(
                KIND.of(vmid.toString()).withAllocated(volumes).with("thaw", freezes ? 1 : 0)));
    boolean taken = false;
    try {
      long start = System.nanoTime();
      if (freezes) {
        cgroup.freeze(freezeLimit);
      }
      // Freezing empties a file system's journal, so it is at rest while the processes are frozen.
      // It is thawed at once, because a frozen file system cannot be released.
      mounts.freeze(vmid);
      mounts.thaw(vmid);
      for (VolumeId volume : volumes) {
        if (!take(volume, snapshot, freezeLimit.minusNanos(System.nanoTime() - start), views)) {
          if (freezes) {
            DurableFile.writeUnsynced(overrun(vmid), names(volumes));
          }
          throw tooSlow(vmid, volumes);
        }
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

  /** Returns false if a copy has exceeded the limit. */
  private boolean take(VolumeId volume, String snapshot, Duration limit, Open views)
      throws IOException, InterruptedException {
    Optional<ZfsStreams> dataset = storages.streams(volume);
    if (dataset.isPresent()) {
      dataset.get().take(snapshot);
      return true;
    }
    if (hasSnapshot(volume)) {
      storages.snapshots(volume).orElseThrow().take(SNAPSHOT);
      return true;
    }
    views.paths.put(volume, copyOf(volume));
    return copy(volume, limit);
  }

  private Path copyOf(VolumeId volume) throws IOException {
    Path path = storages.path(volume);
    return path.resolveSibling("." + path.getFileName() + ".sync");
  }

  private boolean copy(VolumeId volume, Duration limit) throws IOException, InterruptedException {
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
      return true;
    } catch (Program.TimedOut slow) {
      return false;
    }
  }

  /** Lists the volumes of a sync that has met the limit. The container's stop removes it. */
  private Path overrun(VmId vmid) {
    return new LaunchFiles(paths, vmid).run("sync-overrun");
  }

  private void requireNoOverrun(VmId vmid, List<VolumeId> volumes) throws IOException {
    try {
      if (names(volumes).containsAll(ReadLimit.DEFAULT.readLines(overrun(vmid)))) {
        throw tooSlow(vmid, volumes);
      }
    } catch (NoSuchFileException none) {
      // No sync has met the limit since the container's start.
    }
  }

  /** Lets the next sync freeze the container, even if an earlier one has met the limit. */
  public void allowRetry(VmId vmid) throws IOException {
    Files.deleteIfExists(overrun(vmid));
  }

  private IOException tooSlow(VmId vmid, List<VolumeId> volumes) throws IOException {
    return new IOException(
        ("cannot replicate '%s': its storage has no snapshots, and a copy would freeze CT %s for more than %d s."
                + " %s. To try the copy again, run 'pvesr schedule-now'")
            .formatted(
                String.join("', '", names(copied(volumes))),
                vmid,
                freezeLimit.toSeconds(),
                REMEDY));
  }

  private static List<String> names(List<VolumeId> volumes) {
    return volumes.stream().map(VolumeId::toString).toList();
  }

  /** The volumes whose view is a copy. */
  private List<VolumeId> copied(List<VolumeId> volumes) throws IOException {
    List<VolumeId> copied = new ArrayList<>();
    for (VolumeId volume : volumes) {
      if (storages.definition(volume.storage()).isDirectory()) {
        copied.add(volume);
      }
    }
    return copied;
  }

  /** A warning if the freeze for a sync to that node grows with the container's data. */
  public Optional<String> warning(VmId vmid, GuestConfig config, NodeName target)
      throws IOException {
    return warning(
        vmid,
        ReplicatedDisks.of(storages, vmid, config, target).disks().stream()
            .filter(disk -> disk.use() == LocalDisks.Use.DRIVE)
            .map(disk -> VolumeId.parse(disk.volume()))
            .toList());
  }

  private Optional<String> warning(VmId vmid, List<VolumeId> volumes) throws IOException {
    for (VolumeId volume : copied(volumes)) {
      if (lacksReflinks(volume)) {
        return Optional.of(
            ("each sync freezes CT %s while it copies '%s', and fails after %d s:"
                    + " the storage has neither snapshots nor reflinks. %s")
                .formatted(vmid, volume, freezeLimit.toSeconds(), REMEDY));
      }
    }
    return Optional.empty();
  }

  private boolean lacksReflinks(VolumeId volume) {
    try {
      return !WITH_REFLINKS.contains(
          Files.getFileStore(storages.definition(volume.storage()).directory()).type());
    } catch (IOException unknown) {
      return false; // the copy reports a storage that is unavailable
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
