package org.quorate.offsite.source;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.quorate.blocks.changes.IdleDisks;
import org.quorate.container.volume.ContainerVolumes;
import org.quorate.container.volume.TreeImage;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.GuestConfig;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.LockWaiters;
import org.quorate.guest.Ownership;
import org.quorate.guest.belongings.Belonging;
import org.quorate.guest.belongings.GuestInventory;
import org.quorate.guest.belongings.GuestOperation;
import org.quorate.guest.belongings.OptionParts;
import org.quorate.guest.config.ConfigFile;
import org.quorate.guest.files.ReplicaCatalogs;
import org.quorate.guest.network.PortFilter;
import org.quorate.migration.replication.SyncRound;
import org.quorate.migration.replication.container.SyncViews;
import org.quorate.migration.replication.files.ReplicatedGuests;
import org.quorate.migration.replication.source.Replication;
import org.quorate.migration.replication.source.SyncStages;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.model.config.FileText;
import org.quorate.model.config.FirewallPaths;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.offsite.sync.SyncProposal;
import org.quorate.offsite.visit.MappedParts;
import org.quorate.offsite.visit.Visit;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;
import org.quorate.tree.Tree;
import org.quorate.tree.identity.GuestIdentities;
import org.quorate.tree.remote.GuestDefinition;
import org.quorate.tree.remote.GuestIdentity;
import org.quorate.tree.remote.GuestOwnership;
import org.quorate.tree.remote.Mappings;
import org.quorate.tree.remote.RemoteApi;
import org.quorate.tree.remote.RemoteName;
import org.quorate.tree.remote.Remotes;
import org.quorate.tree.remote.SenderState;
import org.quorate.tree.replication.ReplicaCatalog;
import org.quorate.vm.runtime.GuestFreeze;
import org.quorate.vm.volume.VmDiskViews;

/** Sends recovery points of this node's guests to other clusters. */
public final class RemoteSyncSource {
  /** Long enough for a short operation, or an incremental sync within the cluster. */
  private static final Duration LOCK_WAIT = Duration.ofSeconds(5);

  /** What a sync needs of the guest's node. */
  public record Node(
      Storages storages,
      Replication replication,
      LockWaiters waiters,
      Ownership ownership,
      VmDiskViews views,
      GuestFreeze freeze,
      SyncViews containers,
      PortFilter filter) {
    GuestLocks.@Nullable Held lock(VmId vmid, Progress progress)
        throws IOException, InterruptedException {
      return replication.lockToRead(vmid, LOCK_WAIT, progress);
    }

    /** Call with the guest's lock held. */
    SentGuest describe(VmId vmid) throws IOException, InterruptedException {
      return SentGuest.read(
          this, vmid, replication.guests().require(vmid), replication.isInUse(vmid));
    }

    /** The staging image of a dataset or directory. */
    TreeImage image(VmId vmid, Volume tree) throws IOException {
      return new TreeImage(
          new ContainerVolumes(storages, containers.mounts()),
          tree,
          storages.remoteStaging(vmid, tree.id()).orElseThrow());
    }
  }

  /** As {@link GuestDefinition#highlyAvailable}. */
  @FunctionalInterface
  public interface HaResources {
    boolean contains(VmId vmid) throws IOException;
  }

  /**
   * @param turn how long it may delay a sync within the cluster
   * @param goOn polled often; false ends the sync like another operation does
   */
  public record Request(
      VmId guest, RemoteName remote, Job job, Duration turn, BooleanSupplier goOn) {}

  /**
   * The settings of the guest's job, as in {@link SenderState}.
   *
   * @param bytesPerSecond the bandwidth limit; 0 for none
   */
  public record Job(String schedule, String rate, long bytesPerSecond, Duration interval) {
    public static final Job NONE = new Job("", "", 0, Duration.ZERO);
  }

  /**
   * @param bytes the data that crossed the link
   * @param warnings what the remote has said about a failover from the point
   * @param disks the options of those that the point has
   * @param missedWrite as in {@link SenderState}
   */
  public record Sent(
      String point, long bytes, List<String> warnings, List<String> disks, long missedWrite) {}

  /**
   * What the remote has of a guest now.
   *
   * @param point the newest; empty text for none
   * @param warnings about a failover from it; empty if the remote's release does not tell
   */
  public record Kept(String point, Optional<List<String>> warnings) {}

  private final Node node;
  private final Tree tree;
  private final Remotes remotes;
  private final GuestOwnership ownership;
  private final HaResources ha;
  private final IdleDisks idleDisks;
  private final StagingVolumes staging;

  /**
   * @param state a directory for what it records about staging volumes and the disks of stopped
   *     guests
   */
  public RemoteSyncSource(
      Node node, Tree tree, Remotes remotes, GuestOwnership ownership, HaResources ha, Path state) {
    this.node = node;
    this.tree = tree;
    this.remotes = remotes;
    this.ownership = ownership;
    this.ha = ha;
    this.idleDisks = new IdleDisks(node.storages(), state);
    this.staging = new StagingVolumes(node, ownership, state.resolve("staging"));
  }

  public StagingVolumes staging() {
    return staging;
  }

  public ReplicatedGuests guests() {
    return node.replication().guests();
  }

  /** Refuses a guest of any node whose disks cannot be replicated. */
  public void requireSupported(VmId vmid, GuestConfig config) throws IOException {
    SentGuest.requireSupported(vmid, config);
    SentGuest.requireUnshared(node.storages(), vmid, config);
  }

  /** Asks the remote. */
  public Kept kept(RemoteName remote, GuestIdentity guest)
      throws IOException, InterruptedException {
    return new SyncPeer(remotes.api(remote), guest).kept();
  }

  /** Lets the next sync freeze a container although its last copy took too long. */
  public void allowRetry(VmId vmid) throws IOException {
    node.containers().admission().allowRetry(vmid);
  }

  /**
   * Returns when the remote has a new recovery point.
   *
   * @return empty if the guest is busy with another operation; the next sync resumes this one
   * @throws LinkFailure if the remote was not reached, or the link broke
   */
  public Optional<Sent> sync(Request request, Progress progress)
      throws IOException, InterruptedException {
    VmId vmid = request.guest();
    RemoteName remote = request.remote();
    RemoteApi api = remotes.api(remote);
    SentGuest guest;
    GuestOwnership.Claim claim;
    SenderState state;
    try (GuestLocks.Held held = node.lock(vmid, progress)) {
      if (held == null) {
        return Optional.empty();
      }
      guest = node.describe(vmid);
      claim = ownership.own(vmid, identity(vmid), remote);
      state = state(request, claim.identity());
      GuestConfig config = guests().require(vmid);
      if (!ConfigLock.isSwitchingOver(config)) { // its first sync has said that
        GuestInventory.read(tree.root(), config.type(), vmid, config.text())
            .warning(GuestOperation.REMOTE_FAILOVER)
            .ifPresent(dropped -> progress.line("note: " + dropped));
      }
      for (SentGuest.Disk disk : guest.disks()) {
        Optional<VolumeId> staged = node.storages().remoteStaging(vmid, disk.volume().id());
        if (guest.type() == GuestType.CONTAINER && staged.isPresent()) {
          staging.record(vmid, staged.get());
        }
      }
    }
    var definition =
        new GuestDefinition(
            guest.type(),
            vmid,
            guest.config(),
            tree.read(FirewallPaths.guest(vmid)),
            ha.contains(vmid),
            state);
    var proposal =
        new SyncProposal(
            ReplicaCatalogs.random(),
            claim.generation(),
            !guest.inUse(),
            remotes.targetId(remote, vmid),
            definition,
            remotes.mappings(remote),
            guest.proposed());
    SyncPeer peer = new SyncPeer(api, claim.identity());
    try (OutgoingSync sync =
        new OutgoingSync(node, idleDisks, request, peer, guest, proposal, progress)) {
      SyncRound end = SyncStages.run(sync);
      if (end.stage() == SyncRound.Stage.WHOLE) {
        return Optional.of(
            new Sent(
                proposal.point(),
                sync.sentBytes(),
                sync.warnings(),
                OptionParts.copiedDisks(
                    guest.type(),
                    ConfigFile.parse(
                            guest.type(),
                            FileText.of(guest.config().getBytes(StandardCharsets.UTF_8)))
                        .values(),
                    Belonging.NOT_REPLICATED),
                Objects.requireNonNullElse(state.missedWrite(), 0L)));
      } else if (sync.hasPassed()) {
        progress.line(
            sync.hasGrown()
                ? "a staging image has grown: the sync starts again"
                : node.replication().passed(vmid));
        return Optional.empty();
      }
      Message why =
          Message.of(
              "remote.sync.failed",
              "cannot replicate {guest} to remote '{remote}': {cause}",
              guest.type().label(vmid),
              remote,
              end.reason());
      throw sync.hasLostLink() ? new LinkFailure(why) : new ExplainedIOException(why);
    }
  }

  private SenderState state(Request request, GuestIdentity identity) throws IOException {
    GuestConfig config = guests().require(request.guest());
    Map<String, String> placement = MappedParts.of(config.type(), config.values());
    Mappings mappings = remotes.mappings(request.remote());
    long missedWrite = node.storages().changeTracking().read(request.guest()).lastMissedWrite();
    return new SenderState(
        node.filter().guards(request.guest(), config),
        placement,
        Visit.read(tree.root(), request.guest(), identity)
            .map(visit -> visit.returning(placement, mappings))
            .orElse(Map.of()),
        request.job().schedule(),
        request.job().rate(),
        request.job().interval().toSeconds(),
        Optional.of(new GuestIdentities(tree.root()).require(request.guest())),
        missedWrite == 0 ? null : missedWrite);
  }

  private GuestIdentity identity(VmId vmid) throws IOException {
    Optional<GuestOwnership.Claim> claim = ownership.of(vmid);
    return claim.isPresent()
        ? claim.get().identity()
        : new GuestIdentity(
            node.replication()
                .register(vmid)
                .map(ReplicaCatalog::guest)
                .orElseGet(ReplicaCatalogs::random));
  }
}
