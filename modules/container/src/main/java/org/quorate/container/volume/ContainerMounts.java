package org.quorate.container.volume;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.quorate.container.config.ContainerConfig;
import org.quorate.container.config.IdMap;
import org.quorate.container.config.MountPoint;
import org.quorate.container.files.ContainerPaths;
import org.quorate.containment.container.ContainerCgroup;
import org.quorate.containment.container.MountNamespace;
import org.quorate.containment.container.VolumeFreeze;
import org.quorate.containment.container.VolumeRecord;
import org.quorate.containment.container.VolumeRecords;
import org.quorate.containment.container.VolumeRelease;
import org.quorate.linux.kernel.PathHandle;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Mounts containers' volumes on this node, and releases them with proof. Everything is recorded in
 * /run first, so that another daemon can release it. Mounted does not mean running. Thread-safe;
 * call with the container's lock held, or with a lock in its configuration.
 */
public final class ContainerMounts {
  private static final Logger LOG = LoggerFactory.getLogger(ContainerMounts.class);

  /** An unmount writes the dirty pages first. */
  private static final Duration RELEASE_LIMIT = Duration.ofSeconds(60);

  /** The search for abandoned mounts holds a task's lock for a moment. */
  private static final Duration USE_LIMIT = Duration.ofSeconds(2);

  private static final Duration POLL = Duration.ofMillis(20);

  private final ContainerPaths paths;
  private final Storages storages;
  private final VolumeRecords records;
  private final Duration releaseLimit;

  public ContainerMounts(ContainerPaths paths, Storages storages) {
    this(paths, storages, RELEASE_LIMIT);
  }

  ContainerMounts(ContainerPaths paths, Storages storages, Duration releaseLimit) {
    this.paths = paths;
    this.storages = storages;
    this.records = MountUse.records(paths);
    this.releaseLimit = releaseLimit;
  }

  /**
   * Mounts the whole tree of a stopped container at {@link ContainerPaths#rootfs}, in place of what
   * is mounted there. A failure leaves nothing mounted.
   *
   * @param failedNode a node that is proven to be unable to write. Its multi-mount protection and
   *     RBD locks are removed; those of other hosts never are. A mark of this host's earlier boot
   *     is cleared too.
   */
  public void mountRoot(
      VmId vmid, ContainerConfig config, Optional<NodeName> failedNode, Progress progress)
      throws IOException, InterruptedException {
    releaseAbandoned(vmid);
    release(vmid);
    MountUse use = root(vmid);
    Access access = config.isTemplate() ? Access.READ : Access.RUN;
    try {
      Path unused =
          assemble(
              new VolumeAttachment(storages, use, failedNode, _ -> {}, progress),
              new TreeAssembly(use, config.idMap(), access, progress),
              config.mountPoints());
    } catch (IOException | InterruptedException | RuntimeException failed) {
      undo(() -> release(vmid), failed);
      throw failed;
    }
  }

  /**
   * Mounts some of a container's mount points as a tree of their own.
   *
   * @param use names the purpose, in lower-case letters, digits and hyphens; one task at a time
   * @param mounts the root first, and each path before those below it
   */
  public MountedTree mount(
      VmId vmid, String use, IdMap ids, List<MountPoint> mounts, Access access, Progress progress)
      throws IOException, InterruptedException {
    try {
      return mountOnce(vmid, use, ids, mounts, access, progress);
    } catch (IOException failed) {
      if (!(failed.getCause() instanceof TreeAssembly.MissingDirectory)
          || !access.equals(Access.READ)
          || mounts.stream().flatMap(one -> one.volume().stream()).anyMatch(VolumeId::isBase)) {
        throw failed;
      }
      // The container has not run since the mount point was added.
      mountOnce(vmid, use, ids, mounts, Access.WRITE, progress).close();
      return mountOnce(vmid, use, ids, mounts, access, progress);
    }
  }

  /** Mounts one volume by itself, with its owners as they are stored. */
  public MountedTree mount(VmId vmid, String use, VolumeId volume, Access access, Progress progress)
      throws IOException, InterruptedException {
    MountPoint alone = MountPoint.parse(MountPoint.ROOTFS, volume.toString());
    return mount(vmid, use, IdMap.PRIVILEGED, List.of(alone), access, progress);
  }

  private MountedTree mountOnce(
      VmId vmid, String use, IdMap ids, List<MountPoint> mounts, Access access, Progress progress)
      throws IOException, InterruptedException {
    Task task = begin(vmid, use);
    try {
      TreeAssembly assembly = new TreeAssembly(task.use, ids, access, progress);
      Path root = assemble(task.attachment(progress), assembly, mounts);
      task.expect(MountUse.TREE);
      for (MountPoint mount : mounts) {
        task.expect(mount.key());
      }
      return new MountedTree(root, task);
    } catch (IOException | InterruptedException | RuntimeException failed) {
      undo(task, failed);
      throw failed;
    }
  }

  private static Path assemble(
      VolumeAttachment attachment, TreeAssembly assembly, List<MountPoint> mounts)
      throws IOException, InterruptedException {
    MountUse use = assembly.use();
    if (mounts.isEmpty() || !mounts.getFirst().isRoot()) {
      throw new InvalidInput(
          Message.of(
              "ct.mount.no-rootfs",
              "CT {vmid} has no root volume: set its option 'rootfs'",
              use.vmid()));
    }
    try (PathHandle lock = use.lockRecords()) {
      Path tree = use.tree(assembly.ids());
      for (MountPoint mount : mounts) {
        add(attachment, assembly, tree, mount);
      }
      return tree;
    }
  }

  private static void add(
      VolumeAttachment attachment, TreeAssembly assembly, Path tree, MountPoint mount)
      throws IOException, InterruptedException {
    Message what =
        Message.of(
            "ct.mount.failed",
            "cannot mount {key} of CT {vmid} ('{source}')",
            mount.key(),
            assembly.use().vmid(),
            mount.source());
    try {
      if (mount.isRoot()) {
        assembly.root(tree, mount, attachment.mount(mount, assembly.access()));
        return;
      }
      try (PathHandle target = assembly.target(tree, mount)) {
        assembly.bind(target, mount, attachment.mount(mount, assembly.access()));
      }
    } catch (IOException failed) {
      throw new IOException(what + ": " + ErrorText.describe(failed), failed);
    } catch (InvalidInput invalid) {
      throw new InvalidInput(what.then(": ", ErrorText.message(invalid)));
    }
  }

  /**
   * Adds a mount point to a running container.
   *
   * @return why that has to wait for the next start; empty if it is mounted
   */
  public Optional<String> hotplug(
      VmId vmid, ContainerConfig config, MountPoint mount, Progress progress)
      throws IOException, InterruptedException {
    MountUse use = root(vmid);
    OptionalLong init = ContainerCgroup.of(vmid).initPid();
    Optional<VolumeRecord> tree = use.read(MountUse.TREE);
    if (init.isEmpty() || tree.isEmpty()) {
      return Optional.of("the container was not started by this daemon, or is stopping");
    }
    if (use.read(mount.key()).isPresent()) {
      return Optional.of(mount.key() + " is in use");
    }
    Optional<String> obstacle =
        Hotplug.obstacle(init.getAsLong(), tree.get().mount(), config, mount);
    if (obstacle.isPresent()) {
      return obstacle;
    }
    try (PathHandle lock = use.lockRecords()) {
      if (use.read(MountUse.TREE).isEmpty()) {
        return Optional.of("the container has stopped");
      }
      add(
          new VolumeAttachment(storages, use, Optional.empty(), _ -> {}, progress),
          new TreeAssembly(use, config.idMap(), Access.RUN, progress),
          tree.get().mount(),
          mount);
      return Optional.empty();
    } catch (IOException | InterruptedException | RuntimeException failed) {
      VolumeRecords.Name own = new VolumeRecords.Name(vmid, MountUse.ROOT, mount.key());
      undo(() -> release(vmid, own::equals), failed);
      throw failed;
    }
  }

  /**
   * Releases what an interrupted {@link #hotplug} has left, unless it has reached the container.
   *
   * @return whether it is mounted in the container
   */
  public boolean settleHotplug(VmId vmid, MountPoint mount) throws IOException {
    VolumeRecord tree = mounted(vmid, MountUse.TREE).orElse(null);
    if (tree == null || mounted(vmid, mount.key()).isEmpty()) {
      return false;
    }
    Path target = Path.of(tree.mount().toString(), mount.path()).normalize();
    if (MountNamespace.named(tree.namespace()).isMounted(target)) {
      return true;
    }
    release(vmid, new VolumeRecords.Name(vmid, MountUse.ROOT, mount.key())::equals);
    return false;
  }

  /** Whether anything of {@link #mountRoot} is left. */
  public boolean isMounted(VmId vmid) throws IOException {
    return !root(vmid).names().isEmpty();
  }

  /** The record of a mount point of {@link #mountRoot}; empty if it is not mounted. */
  public Optional<VolumeRecord> mounted(VmId vmid, String key) throws IOException {
    return root(vmid).read(key);
  }

  /**
   * Releases what {@link #mountRoot} and {@link #hotplug} have mounted, and the views of it ({@link
   * Access#LIVE}).
   *
   * @throws IOException unless it is proven that this node no longer writes to the volumes
   */
  public void release(VmId vmid) throws IOException {
    Set<String> uses = new HashSet<>(Set.of(MountUse.ROOT));
    for (VolumeRecords.Name name : records.names(vmid)) {
      if (VolumeUsers.readable(records, name).filter(ContainerMounts::isLiveView).isPresent()) {
        uses.add(name.use());
      }
    }
    release(vmid, name -> uses.contains(name.use()));
  }

  /** As {@link #release(VmId)}, for the mounts of a task that a crash has interrupted. */
  public void release(VmId vmid, String use) throws IOException {
    release(vmid, name -> name.use().equals(use));
  }

  /** As {@link VolumeRelease#discardIfHeld}. */
  public void discardIfHeld(VmId vmid) throws IOException {
    new VolumeRelease(records).discardIfHeld(vmid);
  }

  /** As {@link #release(VmId)}, for everything that is mounted for a stopped container. */
  public void releaseAll(VmId vmid) throws IOException {
    release(vmid, _ -> true);
  }

  /**
   * Checks that nothing is mounted for a container, after releasing what dead tasks have left.
   *
   * @throws Refused if something is
   */
  public void requireReleased(VmId vmid) throws IOException {
    releaseAbandoned(vmid);
    if (records.hasAny(vmid)) {
      throw new Refused(
          Message.of(
              "ct.mount.still-mounted",
              "the volumes of CT {vmid} are still mounted: stop it, wait for its tasks, or run 'pct unmount {vmid}'",
              vmid));
    }
  }

  /**
   * Links the system calls, which would delay the first failover, and releases what the tasks of an
   * earlier daemon have left. Failures are logged.
   */
  public void prepare() {
    try {
      var unused = PathHandle.status(Path.of("/"));
      releaseAbandoned();
    } catch (IOException failed) {
      LOG.warn("cannot look for abandoned mounts of containers: {}", ErrorText.describe(failed));
    }
  }

  private void releaseAbandoned() throws IOException {
    for (VmId vmid : records.containers()) {
      try {
        releaseAbandoned(vmid);
      } catch (IOException failed) {
        LOG.warn("{}", ErrorText.describe(failed));
      }
    }
  }

  /** Releases the mounts of tasks that have ended, in this process or in another. */
  public void releaseAbandoned(VmId vmid) throws IOException {
    for (String use : taskUses(vmid)) {
      try (PathHandle lock =
          PathHandle.open(new MountUse(paths, vmid, use).directory(), PathHandle.DIRECTORY)) {
        if (lock.tryLock()) {
          release(vmid, use);
        }
      }
    }
  }

  private static boolean isLiveView(VolumeRecord record) {
    return record.kind() == VolumeRecord.Kind.BIND && !record.volume().startsWith("/");
  }

  private List<String> taskUses(VmId vmid) throws IOException {
    return records.names(vmid).stream()
        .map(VolumeRecords.Name::use)
        .filter(use -> !use.equals(MountUse.ROOT))
        .distinct()
        .toList();
  }

  private void release(VmId vmid, Predicate<VolumeRecords.Name> which) throws IOException {
    List<VolumeRecords.Name> names = records.names(vmid).stream().filter(which).toList();
    if (names.isEmpty()) {
      return;
    }
    List<VolumeId> active =
        names.stream()
            .flatMap(name -> VolumeUsers.readable(records, name).stream())
            .filter(record -> record.kind() == VolumeRecord.Kind.DEVICE)
            .flatMap(record -> VolumeUsers.volume(record).stream())
            .toList();
    VolumeRelease.Outcome outcome =
        Uninterruptible.get(() ->
            new VolumeRelease(records)
                .release(vmid, which, VolumeRelease.Mode.ORDERLY, releaseLimit));
    if (!outcome.released()) {
      throw new IOException("cannot release the volumes of CT " + vmid + ": " + outcome.reason());
    }
    active.forEach(this::deactivate);
  }

  /** A mapping of shared LVM goes stale when another node changes the volume. */
  void deactivate(VolumeId volume) {
    try {
      storages.deactivate(volume);
    } catch (IOException | InvalidInput failed) {
      LOG.warn("'{}' remains active: {}", volume, ErrorText.describe(failed));
    }
  }

  /**
   * Makes the file systems of a container with frozen processes consistent for a snapshot. Call
   * {@link #thaw} afterwards, also after a failure or a crash.
   */
  public void freeze(VmId vmid) throws IOException {
    freeze(vmid, ContainerMounts::needsFreeze);
  }

  /** As {@link #freeze}, for a copy: also on LVM, which can then take no snapshot. */
  public void freezeAll(VmId vmid) throws IOException {
    freeze(vmid, volume -> volume.device().isPresent());
  }

  private void freeze(VmId vmid, Predicate<VolumeRecord> which) throws IOException {
    for (var volume : writableVolumes(root(vmid)).entrySet()) {
      VolumeFreeze freeze = new VolumeFreeze(records, volume.getKey());
      if (!which.test(volume.getValue())
          || !Uninterruptible.get(() -> freeze.freeze(VolumeFreeze.Holder.SNAPSHOT))) {
        flush(volume.getValue());
      }
    }
  }

  /** Writes the dirty pages of a running container's volumes. */
  public void flush(VmId vmid) throws IOException {
    flush(root(vmid));
  }

  private static void flush(MountUse use) throws IOException {
    for (VolumeRecord volume : writableVolumes(use).values()) {
      flush(volume);
    }
  }

  private static void flush(VolumeRecord volume) throws IOException {
    try (PathHandle mounted = PathHandle.open(volume.mount(), PathHandle.DIRECTORY)) {
      mounted.syncFileSystem();
    }
  }

  /** Undoes {@link #freeze}; does nothing for what is not frozen. A held volume stays frozen. */
  public void thaw(VmId vmid) throws IOException {
    IOException first = null;
    for (var volume : writableVolumes(root(vmid)).entrySet()) {
      try {
        VolumeFreeze freeze = new VolumeFreeze(records, volume.getKey());
        if (needsFreeze(volume.getValue()) || freeze.isFrozenFor(VolumeFreeze.Holder.SNAPSHOT)) {
          Uninterruptible.run(() -> freeze.thaw(VolumeFreeze.Holder.SNAPSHOT));
        }
      } catch (IOException failed) {
        first = first == null ? failed : first;
      }
    }
    if (first != null) {
      throw first;
    }
  }

  /** LVM freezes the file system itself, and fails if it is frozen. */
  private static boolean needsFreeze(VolumeRecord volume) {
    return volume.device().filter(device -> !device.isMapped()).isPresent();
  }

  private static Map<VolumeRecords.Name, VolumeRecord> writableVolumes(MountUse use)
      throws IOException {
    Map<VolumeRecords.Name, VolumeRecord> volumes = new LinkedHashMap<>();
    for (VolumeRecords.Name name : use.names()) {
      use.read(name.key())
          .filter(record -> record.writable() && VolumeUsers.volume(record).isPresent())
          .ifPresent(record -> volumes.put(name, record));
    }
    return volumes;
  }

  /** Work on a volume's block device. */
  @FunctionalInterface
  interface DeviceWork {
    void run(Path device) throws IOException, InterruptedException;
  }

  /** Attaches an image that is not mounted, for the duration of the work. */
  void withDevice(VmId vmid, String use, VolumeId volume, DeviceWork work)
      throws IOException, InterruptedException {
    try (Task task = begin(vmid, use);
        VolumeAttachment.Attached attached = task.attach(volume)) {
      work.run(attached.device());
    }
  }

  /**
   * Refuses a volume that this node may be writing to; with {@code writing}, any that is mounted.
   */
  public void requireUnmounted(VolumeId volume, boolean writing) throws IOException {
    new VolumeUsers(paths).requireFree(volume, writing, Optional.empty());
  }

  /** The record of a volume that {@link #mount(VmId, String, VolumeId, Access, Progress)} holds. */
  VolumeRecord recordOf(VmId vmid, String use) throws IOException {
    return new MountUse(paths, vmid, use)
        .read(MountPoint.ROOTFS)
        .orElseThrow(
            () -> new IOException("the volumes of CT " + vmid + " were released meanwhile"));
  }

  private MountUse root(VmId vmid) {
    return new MountUse(paths, vmid, MountUse.ROOT);
  }

  private Task begin(VmId vmid, String name) throws IOException, InterruptedException {
    if (name.equals(MountUse.ROOT)) {
      throw new IllegalArgumentException("the use '" + name + "' is the running container's");
    }
    releaseAbandoned(vmid);
    MountUse use = new MountUse(paths, vmid, name);
    PathHandle lock = PathHandle.open(use.directory(), PathHandle.DIRECTORY);
    try {
      long start = System.nanoTime();
      while (!lock.tryLock()) {
        if (System.nanoTime() - start > USE_LIMIT.toNanos()) {
          throw new Refused(
              Message.of(
                  "ct.mount.busy",
                  "another task is using the volumes of CT {vmid}: wait for it",
                  vmid));
        }
        Thread.sleep(POLL);
      }
      release(vmid, name);
      return new Task(use, lock);
    } catch (IOException | InterruptedException | Refused failed) {
      lock.close();
      throw failed;
    }
  }

  private static void undo(Closeable release, Exception cause) {
    try {
      release.close();
    } catch (IOException failed) {
      LOG.warn("{}", ErrorText.describe(failed));
      cause.addSuppressed(failed);
    }
  }

  /** The mounts of one task, which count as abandoned once its lock is gone. */
  private final class Task implements Closeable {
    private final MountUse use;
    private final PathHandle lock;
    private final List<Closeable> afterRelease = new ArrayList<>();
    private final List<VolumeRecord> expected = new ArrayList<>();
    private final AtomicBoolean closed = new AtomicBoolean();

    Task(MountUse use, PathHandle lock) {
      this.use = use;
      this.lock = lock;
    }

    VolumeAttachment attachment(Progress progress) {
      return new VolumeAttachment(storages, use, Optional.empty(), afterRelease::add, progress);
    }

    VolumeAttachment.Attached attach(VolumeId volume) throws IOException, InterruptedException {
      try (PathHandle held = use.lockRecords()) {
        return attachment(Progress.SILENT).attach(MountPoint.ROOTFS, volume, true);
      }
    }

    /** Makes {@link #close} fail unless this is still mounted then. */
    void expect(String key) throws IOException {
      expected.add(use.read(key).orElseThrow(this::lost));
    }

    /** After a fence or a stop, the task has read an empty directory, or its writes are dropped. */
    private void requireMounted() throws IOException {
      for (VolumeRecord record : expected) {
        if (!MountNamespace.named(record.namespace()).isMounted(record.mount())) {
          throw lost();
        }
      }
    }

    private IOException lost() {
      return new IOException(
          "a volume of CT %s was unmounted while this task used it: try again"
              .formatted(use.vmid()));
    }

    @Override
    public void close() throws IOException {
      if (closed.getAndSet(true)) {
        return;
      }
      try (lock;
          Closeable release = this::unmount) {
        flush(use); // an unmount does not report failed writes
        requireMounted();
      }
    }

    private void unmount() throws IOException {
      release(use.vmid(), use.name());
      for (Closeable step : afterRelease) {
        step.close();
      }
    }
  }
}
