package org.quorate.migration.live;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.quorate.blocks.BlockLayer;
import org.quorate.blocks.CopyProgress;
import org.quorate.blocks.Mirrors;
import org.quorate.blocks.qmp.QmpClient;
import org.quorate.blocks.tls.TlsDirectory;
import org.quorate.guest.moving.Migration;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.guest.volume.CurrentDisks;
import org.quorate.linux.process.Deadline;
import org.quorate.migration.TargetStorages;
import org.quorate.migration.departure.Departures;
import org.quorate.migration.disks.CopiedDisks;
import org.quorate.migration.disks.SourceDiskCleanup;
import org.quorate.migration.nodes.ClusterPeers;
import org.quorate.migration.nodes.DiskRequest;
import org.quorate.migration.replication.source.ReplicaHandOver;
import org.quorate.migration.replication.source.ReplicatedDisks;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.storage.node.Storages;
import org.quorate.vm.config.Drive;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.files.VmConfigStore;
import org.quorate.vm.runtime.QemuProcesses;
import org.quorate.vm.volume.OpenVolumes;

/** The disks that a live migration copies, on the source. */
public final class OutgoingDisks {
  /** The target renames each copy and writes the configuration, which takes seconds on LVM. */
  private static final Duration ADOPTED_WITHIN = Duration.ofSeconds(30);

  private static final Duration ADOPTION_POLL = Duration.ofMillis(100);

  private final GuestSettings settings;
  private final VmConfigStore store;
  private final Storages nodeStorages;
  private final QemuProcesses processes;
  private final ClusterPeers cluster;
  private final SourceDiskCleanup sourceDiskCleanup;
  private final VmId vmid;
  private final NodeName there;
  private final Progress progress;
  private final BlockLayer blocks;

  /** Empty if the disks go to another cluster. */
  private final Optional<ReplicaHandOver> replica;

  private final CopiedDisks copied;

  /** Whether some go by syncing a replica on the target; set by {@link #rooms}. */
  private boolean replicated;

  /** The options of those that are mirrored; set by {@link #mirror}. */
  private List<String> mirrored = List.of();

  /** The options of those that are freed here in the end; set by {@link #rooms}. */
  private Set<String> leaving = Set.of();

  /** Set once, when the stream was continued. */
  private boolean finished;

  /** Set once, by {@link #awaitAdoption}. */
  private boolean adopted;

  /** Why the target last failed to answer {@link #awaitAdoption}; empty if it never did. */
  private String unconfirmed = "";

  /** Set when the last blocks have been sent, and replaced for the last step. */
  private @Nullable DiskConfirmation confirmation;

  private OutgoingDisks(
      Factory factory,
      VmId vmid,
      NodeName there,
      Optional<ReplicaHandOver> replica,
      TargetStorages storages,
      Progress progress) {
    this.settings = factory.settings;
    this.store = factory.store;
    this.nodeStorages = factory.nodeStorages;
    this.processes = factory.processes;
    this.cluster = factory.cluster;
    this.sourceDiskCleanup = factory.sourceDiskCleanup;

    this.vmid = vmid;
    this.there = there;
    this.progress = progress;
    this.replica = replica;
    this.copied = new CopiedDisks(nodeStorages, storages);
    blocks = processes.blocks(vmid);
  }

  /** The disks that the target has to allocate, by option. */
  SortedMap<String, DiskRequest> rooms() throws IOException {
    VmConfig config = store.require(vmid);
    ReplicatedDisks synced = ReplicatedDisks.forMigration(store, nodeStorages, vmid, config, there);
    replicated = !synced.disks().isEmpty();
    SortedMap<String, DiskRequest> rooms = copied.except(synced.keys(config)).rooms(vmid, config);
    leaving = rooms.keySet();
    mirror(config, leaving);
    return rooms;
  }

  /** Chooses the drives to mirror among those that have a new volume on the target. */
  void mirror(VmConfig config, Set<String> allocated) {
    mirrored =
        Drive.in(config.values()).stream()
            .filter(drive -> allocated.contains(drive.key()) && !drive.cdrom() && !isTpm(drive))
            .map(Drive::key)
            .toList();
  }

  private static boolean isTpm(Drive drive) {
    return drive.bus() == Drive.Bus.TPMSTATE;
  }

  /** Whether {@link #copy} has anything to do. */
  boolean needsMirrors() {
    return !replicated || !mirrored.isEmpty();
  }

  /** Prepares the last sync of the replicated ones. */
  void prepareSync(BooleanSupplier alive) throws IOException, InterruptedException {
    if (replicated) {
      replica.orElseThrow().prepare(alive, !mirrored.isEmpty());
    }
  }

  /**
   * Copies the disks and keeps them in sync. The TPM state is part of the memory stream, and the
   * target writes the cloud-init drive itself.
   *
   * @param alive whether the target still responds
   */
  void copy(Mirrors.Peer peer, long bytesPerSecond, BooleanSupplier alive)
      throws IOException, InterruptedException {
    requireConfiguredVolumes();
    if (peer.relay().isEmpty()) {
      try (TlsDirectory identity = settings.identity();
          QmpClient qmp = processes.qmp(vmid)) {
        identity.offer(qmp, Mirrors.TLS, "client");
      }
    }
    for (String key : mirrored) {
      progress.line(key + ": copying to node '" + there + "' (NBD, TLS)");
      new Mirrors(blocks)
          .start(key, peer, bytesPerSecond, alive, CopyProgress.percent(key, progress));
    }
    progress.line("all disk mirrors are in sync");
  }

  /** The volumes that are freed in the end must be the ones that are copied. */
  private void requireConfiguredVolumes() throws IOException, InterruptedException {
    OpenVolumes open = new OpenVolumes(nodeStorages, processes);
    for (Drive drive : Drive.in(store.require(vmid).values())) {
      Optional<String> mismatch =
          mirrored.contains(drive.key())
              ? open.mismatch(vmid, drive).map(Message::text)
              : Optional.empty();
      if (mismatch.isPresent()) {
        throw new IOException(mismatch.get());
      }
    }
  }

  /**
   * Sends the last blocks while the guest is paused, and continues the stream. What is left to do
   * before the commit happens while the last memory is sent.
   *
   * @return false if the target stopped responding first
   */
  boolean finish(BooleanSupplier alive) throws IOException, InterruptedException {
    if (finished) { // QEMU needs a moment to continue, and reports that it is waiting until then
      return true;
    }
    if (!new Mirrors(blocks).finish(mirrored, alive)
        || (replicated && !replica.orElseThrow().finishLive(alive))) {
      return false;
    }
    confirmation = new DiskConfirmation(vmid, alive, this::confirmReplica);
    blocks.execute("migrate-continue", Map.of("state", "pre-switchover"));
    finished = true;
    return true;
  }

  private void confirmReplica() throws IOException, InterruptedException {
    if (replica.isPresent()) {
      replica.get().confirm();
    }
  }

  /** The originals may be freed only if the target has recorded its copies. */
  private void confirmCopies(Migration migration) throws IOException {
    cluster.target(there).confirmDisks(migration);
    sourceDiskCleanup.note(migration, there, store.require(vmid), leaving);
  }

  /**
   * Waits until the copies are durable and recorded as complete; call after the end of the stream,
   * and before the handover.
   *
   * @throws IOException if they are not, and the guest has to stay
   */
  void awaitConfirmed(Migration migration, BooleanSupplier alive, BooleanSupplier quorate)
      throws IOException {
    if (confirmation != null) {
      confirmation.await(quorate);
      if (!leaving.isEmpty()) {
        confirmation = new DiskConfirmation(vmid, alive, () -> confirmCopies(migration));
        confirmation.await(quorate);
      }
    } else if (replicated || !leaving.isEmpty() || !mirrored.isEmpty()) {
      throw new IOException("the disks of VM " + vmid + " have not been copied completely");
    }
  }

  /** The guest runs on the target, so what is left here is outdated. */
  void forgetCurrent() throws IOException {
    new CurrentDisks(settings, nodeStorages).forget(vmid);
  }

  /** The guest runs on the target: its replicated disks here become its replica. */
  void keepReplica() throws IOException {
    if (replica.isPresent() && replica.get().keepAsReplica()) {
      progress.line("the VM's replicated disks stay on this node as its replica");
    }
  }

  /** Waits until the target has adopted the copies, or leaves the originals to the journal. */
  void awaitAdoption() throws IOException, InterruptedException {
    Deadline deadline = Deadline.after(ADOPTED_WITHIN);
    while (!adopted
        && sourceDiskCleanup.has(vmid)
        && !deadline.hasPassed()
        && cluster.online().contains(there)) {
      try {
        adopted = sourceDiskCleanup.isAdopted(vmid, cluster);
      } catch (IOException | Refused unanswered) {
        unconfirmed = " (" + ErrorText.describe(unanswered) + ")";
      }
      if (!adopted) {
        Thread.sleep(ADOPTION_POLL);
      }
    }
  }

  /** Frees the originals of the copies, if the target has adopted these. */
  void free() throws IOException {
    if (adopted) {
      sourceDiskCleanup.free(vmid, progress);
    }
  }

  /** Fails the task of a guest that has moved, unless the target is known to have its disks. */
  void requireAdopted() throws IOException {
    if (!leaving.isEmpty() && !adopted) {
      throw new IOException(
          Departures.notAdopted("VM " + vmid, settings.node(), there) + unconfirmed);
    }
  }

  /** Cancels the copies, because the guest stays. After a failure it must be repeated. */
  void release() throws IOException, InterruptedException {
    if (confirmation != null) {
      confirmation.cancel();
    }
    try {
      sourceDiskCleanup.keep(vmid);
      if (processes.find(vmid).isPresent()) {
        new Mirrors(blocks).release();
      }
    } finally {
      if (replica.isPresent()) {
        replica.get().release();
      }
    }
  }

  /** Creates instances from the dependencies that they share. */
  public record Factory(
      GuestSettings settings,
      VmConfigStore store,
      Storages nodeStorages,
      QemuProcesses processes,
      ClusterPeers cluster,
      SourceDiskCleanup sourceDiskCleanup) {
    public OutgoingDisks create(
        VmId vmid,
        NodeName there,
        ReplicaHandOver replica,
        TargetStorages storages,
        Progress progress) {
      return new OutgoingDisks(this, vmid, there, Optional.of(replica), storages, progress);
    }

    /** For a node of another cluster, which has allocated the volumes already. */
    OutgoingDisks toRemote(VmId vmid, NodeName there, Progress progress) {
      return new OutgoingDisks(this, vmid, there, Optional.empty(), TargetStorages.SAME, progress);
    }
  }
}
