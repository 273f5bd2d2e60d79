package org.quorate.migration.replication.source;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.quorate.blocks.changes.SyncPoint;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.linux.process.Deadline;
import org.quorate.migration.MigrationOptions;
import org.quorate.migration.replication.Replica;
import org.quorate.migration.replication.SyncRound;
import org.quorate.migration.replication.files.ReplicatedGuests;
import org.quorate.migration.replication.nodes.ReplicaHost;
import org.quorate.migration.replication.nodes.ReplicaInventory;
import org.quorate.migration.replication.replica.LocalReplicas;
import org.quorate.model.GuestType;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.storage.node.Storages;

/**
 * Migrates a guest to the node of its replica: only the changes are sent, and its disks here become
 * the replica. Call with the guest's lock held.
 *
 * <p>A live migration calls {@link #catchUp} and {@link #prepare} while the guest runs, {@link
 * #finishLive} when it is paused, and {@link #confirm} while the last of its memory is sent.
 */
public final class ReplicaHandOver {
  private static final Duration PAUSE = Duration.ofMillis(20);

  private final GuestSettings settings;
  private final ReplicatedGuests store;
  private final LocalReplicas replicas;
  private final ReplicaSource.Factory replicaSourceFactory;
  private final VmDisks.Factory vmDisksFactory;
  private final VmId vmid;
  private final NodeName target;
  private final Supplier<ReplicaHost> way;
  private final MigrationOptions options;
  private final Progress progress;

  /** The last round, prepared while the guest runs; null when there is none. */
  private @Nullable ReplicaSource prepared;

  /** The disks of {@link #prepared} if they are mirrored, and what is not; null otherwise. */
  private @Nullable Mirroring mirroring;

  private record Mirroring(MirroredDisks disks, FirmwareState firmware, int job) {}

  /** What this node's disks are once the guest has left; set by {@link #finish}. */
  private @Nullable ReplicaInventory left;

  private ReplicaHandOver(
      Factory factory,
      VmId vmid,
      NodeName target,
      Supplier<ReplicaHost> way,
      MigrationOptions options,
      Progress progress) {
    this.settings = factory.settings;
    this.store = factory.store;
    this.replicas = factory.replicas;
    this.replicaSourceFactory = factory.replicaSourceFactory;
    this.vmDisksFactory = factory.vmDisksFactory;

    this.vmid = vmid;
    this.target = target;
    this.way = way;
    this.options = options;
    this.progress = progress;
  }

  /**
   * Syncs the replica while the guest runs. Call before the target starts its QEMU: a disk that is
   * sent in full replaces the file that such a QEMU would have open.
   */
  public void catchUp(BooleanSupplier alive) throws IOException, InterruptedException {
    awaitApplied(run(source(alive, false, false)).point(), alive);
  }

  /**
   * Prepares the last round of a live migration, after {@link #catchUp}: starts to mirror the
   * guest's drives into the replica.
   *
   * @param again whether to sync once more first, because much time has passed
   */
  public void prepare(BooleanSupplier alive, boolean again)
      throws IOException, InterruptedException {
    Storages storages = vmDisksFactory.storages();
    FirmwareState firmware =
        new FirmwareState(
            storages, ReplicatedDisks.of(storages, vmid, store.require(vmid), target));
    if (again || !firmware.isEmpty()) {
      var synced = run(source(alive, false, true));
    }
    Replication.Request request = request(alive, true, true);
    MirroredDisks disks = new MirroredDisks(vmDisksFactory, request, progress);
    ReplicaSource last = replicaSourceFactory.create(request, disks, way.get(), progress);
    prepared = last;
    last.prepare();
    disks.start(last.point());
    mirroring = new Mirroring(disks, firmware, request.job());
  }

  /**
   * Sends the last changes of the paused guest. Its QEMU is not needed afterwards.
   *
   * @return false if the target stopped responding first
   */
  public boolean finishLive(BooleanSupplier alive) throws IOException, InterruptedException {
    Mirroring last = mirroring;
    if (last != null) {
      if (!last.disks().end(alive)) {
        return false;
      }
      if (!last.firmware().hasChanged()) {
        return true;
      }
      progress.line("the EFI disk or the TPM state has changed: syncing the replica once more");
      var unused = run(Objects.requireNonNull(prepared));
      mirroring = null;
      prepared = null;
    }
    finish(alive, true);
    return true;
  }

  /** Returns when the target has all changes durably, and the catalog says so. */
  public void confirm() throws IOException, InterruptedException {
    Mirroring last = mirroring;
    if (last != null) {
      ReplicaSource round = run(Objects.requireNonNull(prepared));
      left = new ReplicaInventory(last.job(), shows(round.point()), round.copied(), List.of());
    }
  }

  /** Discards the prepared round, because the guest stays. */
  public void release() throws IOException {
    boolean listed = left != null || mirroring != null;
    left = null;
    mirroring = null;
    try {
      if (listed) {
        var unused = store.catalogs().change(vmid, now -> now.without(settings.node()));
      }
    } finally {
      endPrepared();
    }
  }

  private void endPrepared() throws IOException {
    ReplicaSource last = prepared;
    prepared = null;
    if (last != null) {
      last.close();
      try {
        way.get().keep(vmid, last.point());
      } catch (IOException | Refused | InvalidInput silent) {
        progress.line(
            "cannot reach the target node: it will discard the data already sent, and the next"
                + " sync sends it again");
      }
    }
  }

  /**
   * Sends the last changes of a paused or stopped guest.
   *
   * @param open whether the other node has the replica's files open already
   */
  public void finish(BooleanSupplier alive, boolean open) throws IOException, InterruptedException {
    try {
      send(alive, open);
    } catch (Refused | InvalidInput no) {
      throw new IOException(ErrorText.describe(no), no);
    }
  }

  private void send(BooleanSupplier alive, boolean open) throws IOException, InterruptedException {
    ReplicaSource ready = prepared;
    prepared = null;
    ReplicaSource last = run(ready == null ? source(alive, true, open) : ready);
    awaitApplied(last.point(), alive);
    left = new ReplicaInventory(job(), shows(last.point()), last.copied(), List.of());
    var unused = store.catalogs().change(vmid, now -> now.leaving(settings.node(), target));
  }

  /**
   * Records the disks here as the replica. Call only once the handover is final: a guest that
   * resumes here writes to them again.
   *
   * @return false if there was no last sync
   */
  public boolean keepAsReplica() throws IOException {
    ReplicaInventory record = left;
    return record != null && replicas.leave(vmid, record);
  }

  /** What {@link #keepAsReplica} would record. Call after {@link #finish}. */
  public ReplicaInventory left() {
    return Objects.requireNonNull(left);
  }

  private void awaitApplied(SyncPoint point, BooleanSupplier alive)
      throws IOException, InterruptedException {
    Deadline polling = Deadline.never();
    while (!way.get().complete(vmid, point).replica().equals(shows(point))) {
      if (!alive.getAsBoolean()) {
        throw new IOException("node '" + target + "' did not confirm the last changes");
      }
      polling.backOff(PAUSE);
    }
  }

  private int job() throws IOException {
    return ReplicatedDisks.job(store.vms(), vmid, target)
        .orElseThrow(() ->
            new Refused(
                Message.of(
                    "replication.job-removed",
                    "the replication job of {guest} was removed",
                    store.label(vmid))));
  }

  private static Replica shows(SyncPoint point) {
    return new Replica(Optional.of(point), Optional.empty(), Replica.Phase.NOTHING);
  }

  private ReplicaSource source(BooleanSupplier alive, boolean still, boolean inPlace)
      throws IOException {
    return replicaSourceFactory.create(
        request(alive, still, inPlace), way.get(), () -> {}, progress);
  }

  private Replication.Request request(BooleanSupplier alive, boolean still, boolean inPlace)
      throws IOException {
    return new Replication.Request(
        vmid,
        target,
        job(),
        options.bytesPerSecond(),
        options.network(),
        alive,
        true,
        still,
        inPlace);
  }

  private ReplicaSource run(ReplicaSource source) throws IOException, InterruptedException {
    SyncRound end = source.run();
    if (end.stage() != SyncRound.Stage.WHOLE) {
      String guest = store.type(vmid) == GuestType.VM ? "VM" : "container";
      throw new IOException("the " + guest + "'s replica is not up to date: " + end.reason());
    }
    return source;
  }

  /** Creates instances from the dependencies that they share. */
  public record Factory(
      GuestSettings settings,
      ReplicatedGuests store,
      LocalReplicas replicas,
      ReplicaSource.Factory replicaSourceFactory,
      VmDisks.Factory vmDisksFactory) {
    public ReplicaHandOver create(
        VmId vmid,
        NodeName target,
        Supplier<ReplicaHost> way,
        MigrationOptions options,
        Progress progress) {
      return new ReplicaHandOver(this, vmid, target, way, options, progress);
    }
  }
}
