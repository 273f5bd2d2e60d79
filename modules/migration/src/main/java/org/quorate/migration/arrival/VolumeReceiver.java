package org.quorate.migration.arrival;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.ConfigStore;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.LoggedProgress;
import org.quorate.guest.StartObstacle;
import org.quorate.guest.config.EditableConfig;
import org.quorate.guest.moving.Migration;
import org.quorate.guest.moving.MigrationId;
import org.quorate.guest.volume.DetachedVolumeRemoval;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.migration.arrival.CopyAction.GuestLocation;
import org.quorate.migration.arrival.IncomingCopies.Copy;
import org.quorate.migration.nodes.ClusterPeers;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.OperationKind;
import org.quorate.operations.journal.Recovery.Outcome;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;
import org.quorate.storage.node.WrittenVolume;

/**
 * Receives the volumes of migrating guests, and executes the decisions of {@link CopyAction}.
 * Nothing else renames or frees a copy. Call its methods with the guest's lock held, unless they
 * say otherwise.
 */
public abstract class VolumeReceiver<C extends EditableConfig<C>> {
  /** What a receiver uses of its node. */
  public record Node<C extends EditableConfig<C>>(
      NodeName name,
      ConfigStore<C> store,
      Storages storages,
      ClusterPeers cluster,
      Journal journal,
      GuestLocks locks) {}

  /** What has the copies open, besides their transfer. */
  protected enum Use {
    NONE,
    /** A live migration that has not ended. */
    MIGRATION,
    /** The guest, which has arrived and runs on them. */
    GUEST
  }

  protected final Node<C> node;

  /** Orders the changes of each guest's record: a confirmation comes without the guest's lock. */
  private final Map<VmId, ReentrantLock> turns = new ConcurrentHashMap<>();

  protected VolumeReceiver(Node<C> node) {
    this.node = node;
  }

  /**
   * Ends the transfer, so that the source can no longer write to the copies.
   *
   * @return whether this node has itself seen that all of them are complete and durable
   */
  protected abstract boolean stopReceiving(VmId vmid) throws IOException;

  /** The source reports that it has sent everything; returns whether this node can agree. */
  protected abstract boolean finishReceiving(IncomingCopies incoming) throws IOException;

  /** The volume that the copy replaces; empty if the configuration no longer has it. */
  protected abstract Optional<VolumeId> original(C config, Copy copy);

  /** The configuration with the renamed copy in place of its original. */
  protected abstract C adopt(VmId vmid, C config, Copy copy, Volume named) throws IOException;

  /** What keeps the guest from starting on that node. */
  protected abstract List<StartObstacle> obstacles(NodeName other, VmId vmid)
      throws IOException, InterruptedException;

  protected Use use(IncomingCopies incoming) throws IOException {
    return Use.NONE;
  }

  /** Whether the source may still take the guest back, for which the recovery waits. */
  protected boolean awaitsSource(VmId vmid) throws IOException {
    return false;
  }

  /** Whether a start opens this original. */
  protected boolean isAttached(C config, VolumeId original) {
    return true;
  }

  /** Releases what an interrupted transfer has left mounted. */
  protected void release(VmId vmid) throws IOException {}

  /** What locking the guest does for other callers than the recovery. */
  protected void takeOverReplica(VmId vmid) throws IOException, InterruptedException {}

  public final OperationKind kind() {
    return IncomingCopies.kind(node.store().type());
  }

  private <T> T inTurn(VmId vmid, Uninterruptible.Work<T> work)
      throws IOException, InterruptedException {
    ReentrantLock turn = turns.computeIfAbsent(vmid, _ -> new ReentrantLock());
    turn.lock();
    try {
      return work.run();
    } finally {
      turn.unlock();
    }
  }

  private interface Change {
    void apply(IncomingCopies incoming) throws IOException, InterruptedException;
  }

  /** Does nothing for a guest without a record. */
  private void change(VmId vmid, Change change) throws IOException, InterruptedException {
    if (read(vmid).isEmpty()) {
      return;
    }
    var unused =
        inTurn(
            vmid,
            () -> {
              Optional<IncomingCopies> incoming = read(vmid);
              if (incoming.isPresent()) {
                change.apply(incoming.get());
              }
              return true;
            });
  }

  protected final Optional<IncomingCopies> read(VmId vmid) throws IOException {
    return node.journal().find(kind(), vmid.toString()).map(IncomingCopies::of);
  }

  protected final Optional<IncomingCopies> read(VmId vmid, MigrationId id) throws IOException {
    return read(vmid).filter(incoming -> incoming.migration().id().equals(id));
  }

  protected final IncomingCopies require(Migration migration) throws IOException {
    return read(migration.vmid())
        .filter(incoming -> incoming.migration().equals(migration))
        .orElseThrow(() ->
            new Refused(
                Message.of(
                    "migration.unexpected",
                    "node '{node}' does not expect this migration of {guest}",
                    node.name(),
                    label(migration.vmid()))));
  }

  protected final IncomingCopies write(IncomingCopies incoming) throws IOException {
    node.journal().write(incoming.toOperation());
    return incoming;
  }

  /** Creates the empty volume of a copy, unless its transfer does that. */
  @FunctionalInterface
  protected interface Creation {
    void create(Copy copy) throws IOException, InterruptedException;
  }

  /** Records a migration, reserves both names of each copy, and creates the copies. */
  protected final void begin(IncomingCopies incoming, Creation creation)
      throws IOException, InterruptedException {
    Operation record = write(incoming).toOperation();
    List<VolumeId> names =
        incoming.copies().stream().flatMap(one -> Stream.of(one.temporary(), one.end())).toList();
    if (names.isEmpty()) {
      return;
    }
    node.storages().reservations().reserve(record.id(), record.task(), names);
    List<WrittenVolume> written = new ArrayList<>();
    for (Copy copy : incoming.copies()) {
      creation.create(copy);
      if (!copy.isGenerated()) {
        node.storages()
            .fingerprint(copy.temporary())
            .ifPresent(found -> written.add(new WrittenVolume(copy.temporary(), found)));
      }
    }
    var unused = write(incoming.with(written));
  }

  /**
   * Fails unless each copy is still the volume that was written.
   *
   * @return the record, also with the copies that their transfer has created
   */
  private IncomingCopies requireIntact(IncomingCopies incoming) throws IOException {
    List<WrittenVolume> written = new ArrayList<>();
    for (Copy copy : incoming.copies()) {
      Optional<WrittenVolume> known = incoming.written(copy);
      if (known.isPresent()) {
        if (incoming.live()) {
          known.get().requireWhileOpen(node.storages());
        } else {
          known.get().require(node.storages(), copy.temporary());
        }
        written.add(known.get());
      } else if (!copy.isGenerated()) {
        written.add(WrittenVolume.of(node.storages(), copy.temporary()));
      }
    }
    return incoming.with(written);
  }

  /** Whether volumes arrive with that migration. */
  public final boolean has(VmId vmid, MigrationId id) throws IOException {
    return read(vmid, id).isPresent();
  }

  /** Ends an earlier migration of a guest that now migrates here again. */
  protected final void supersede(Migration next) throws IOException, InterruptedException {
    change(
        next.vmid(),
        earlier -> {
          boolean sameSource = earlier.migration().source().equals(next.source());
          if (earlier.state().mayBeComplete() && !sameSource) {
            leave(earlier, log(next.vmid()));
          } else {
            free(earlier);
            forget(earlier);
          }
        });
  }

  /**
   * Records that the copies are complete and durable; the source hands the guest over only after
   * that. It needs no lock, which the target of a live migration holds while it awaits the
   * handover.
   */
  public final void confirm(Migration migration) throws IOException, InterruptedException {
    var unused =
        inTurn(
            migration.vmid(),
            () -> {
              IncomingCopies incoming = require(migration);
              boolean complete =
                  switch (incoming.state()) {
                    case COMPLETE -> true;
                    case RECEIVING, UNVERIFIED -> finishReceiving(incoming);
                    case OUTDATED, DISCARDED -> false;
                  };
              if (!complete) {
                throw new Refused(
                    Message.of(
                        "ct.migration.incomplete",
                        "not all volumes have arrived on node '{node}'",
                        node.name()));
              }
              try {
                return complete(requireIntact(incoming));
              } catch (IOException lost) {
                throw new Refused(ErrorText.message(lost), lost);
              }
            });
  }

  /** For copies that this node knows to be complete without a confirmation. */
  protected final void recordComplete(VmId vmid, MigrationId id)
      throws IOException, InterruptedException {
    change(
        vmid,
        incoming -> {
          if (incoming.migration().id().equals(id)) {
            var unused = complete(incoming);
          }
        });
  }

  private IncomingCopies complete(IncomingCopies incoming) throws IOException {
    return switch (incoming.state()) {
      case RECEIVING, UNVERIFIED -> write(incoming.in(CopyState.COMPLETE));
      case COMPLETE, OUTDATED, DISCARDED -> incoming;
    };
  }

  /** Frees the copies at the request of the source, which keeps the guest. */
  public final void drop(VmId vmid, MigrationId id) throws IOException, InterruptedException {
    change(
        vmid,
        incoming -> {
          if (incoming.migration().id().equals(id) && node.store().read(vmid).isEmpty()) {
            free(incoming);
            forget(incoming);
          }
        });
  }

  /**
   * This node has given a live migration up before the handover, so the source may resume the
   * guest. Without quorum, it may just have missed the handover.
   */
  public final void giveUp(VmId vmid) throws IOException, InterruptedException {
    change(
        vmid,
        incoming -> {
          if (node.cluster().quorate() && node.store().read(vmid).isEmpty()) {
            giveUp(incoming);
          }
        });
  }

  private void giveUp(IncomingCopies incoming) throws IOException {
    if (incoming.state().mayBeComplete()) {
      outdate(incoming);
    } else {
      discard(incoming);
    }
  }

  /** Ends the migration of a guest that is on this node, as far as that is possible. */
  public final void settle(VmId vmid) throws IOException, InterruptedException {
    change(
        vmid,
        incoming -> {
          if (node.store().read(vmid).isPresent()) {
            resolve(incoming, log(vmid));
          }
        });
  }

  /** Whether the guest must stay locked, because its copies may still be adopted. */
  public final boolean isUndecided(VmId vmid) throws IOException {
    return read(vmid)
        .filter(one -> one.state() != CopyState.OUTDATED && one.state() != CopyState.DISCARDED)
        .isPresent();
  }

  /** Precedes each start. No option overrides its refusal. */
  public final void requireVolumes(VmId vmid, Message undone)
      throws IOException, InterruptedException {
    settle(vmid);
    Optional<Message> why = explain(vmid);
    if (why.isPresent()) {
      throw new Refused(undone.then(": ", why.get()));
    }
  }

  /** Recovers {@link #kind}, and takes the lock itself. It is also called during a migration. */
  public final Outcome recover(Operation operation, Progress progress)
      throws IOException, InterruptedException {
    VmId vmid = VmId.parse(operation.subject());
    try (GuestLocks.Held held = node.locks().take(vmid, Duration.ZERO)) {
      if (held == null || !node.cluster().quorate() || awaitsSource(vmid)) {
        return Outcome.RETRY;
      }
      if (node.store().read(vmid).isPresent()) {
        takeOverReplica(vmid);
      }
      change(vmid, incoming -> resolve(incoming, progress));
      Optional<Message> why = explain(vmid);
      if (why.isPresent()) { // the journal logs and lists the reason
        throw new Refused(
            Message.of(
                "start.blocked", "cannot start {guest}: {obstacles}", label(vmid), why.get()));
      }
      return read(vmid).isPresent() ? Outcome.RETRY : Outcome.DONE;
    }
  }

  private void resolve(IncomingCopies recorded, Progress progress)
      throws IOException, InterruptedException {
    VmId vmid = recorded.vmid();
    Use use = use(recorded);
    if (use == Use.GUEST) {
      if (node.store().read(vmid).isPresent()) {
        adopt(complete(recorded));
      }
      return;
    }
    if (use == Use.MIGRATION) {
      if (node.store().read(vmid).filter(config -> !ConfigLock.isMigrating(config)).isPresent()) {
        outdate(recorded);
      }
      return;
    }
    GuestLocation guest = locate(recorded);
    boolean received = guest != GuestLocation.ON_SOURCE_LOCKED && stopReceiving(vmid);
    IncomingCopies incoming = received ? complete(recorded) : recorded;
    switch (CopyAction.of(incoming.state(), received ? locate(incoming) : guest)) {
      case WAIT -> {
        if (incoming.live()) { // its QEMU has ended, as in a reboot of this node
          giveUp(incoming);
        }
      }
      case ADOPT -> adopt(incoming);
      case KEEP -> {
        outdate(incoming);
        if (guest == GuestLocation.HERE && missing(incoming).isEmpty()) {
          leave(incoming, progress);
        }
      }
      case DISCARD -> {
        discard(incoming);
        if (missing(incoming).isEmpty()) {
          forget(incoming);
        }
      }
      case FREE -> {
        free(incoming);
        forget(incoming);
        progress.line("removed the copies of the aborted migration of " + label(vmid));
      }
      case LEAVE -> leave(incoming, progress);
    }
  }

  private GuestLocation locate(IncomingCopies incoming) throws IOException, InterruptedException {
    VmId vmid = incoming.vmid();
    NodeName source = incoming.migration().source();
    // In this order, a file that is handed over meanwhile is seen at least once.
    if (node.store().read(source, vmid).filter(ConfigLock::isMigrating).isPresent()) {
      return GuestLocation.ON_SOURCE_LOCKED;
    }
    Optional<C> here = node.store().read(vmid);
    if (here.isPresent()) {
      return ConfigLock.isMigrating(here.get()) ? GuestLocation.HERE_LOCKED : GuestLocation.HERE;
    }
    NodeName owner = node.store().everywhere().get(vmid);
    if (owner == null) {
      return GuestLocation.AWAY;
    }
    Optional<C> there = node.store().read(owner, vmid);
    if (there.isEmpty() || ConfigLock.isMigrating(there.get())) {
      return GuestLocation.AWAY_LOCKED;
    }
    if (!incoming.state().mayBeComplete() || !hasVolumes(owner, there.get(), incoming)) {
      return GuestLocation.AWAY_UNPROVEN;
    }
    return owner.equals(source) ? GuestLocation.ON_SOURCE : GuestLocation.AWAY;
  }

  /** A node's name proves nothing: it may have been installed again. */
  private boolean hasVolumes(NodeName owner, C config, IncomingCopies incoming)
      throws InterruptedException {
    try {
      List<StartObstacle> obstacles = obstacles(owner, incoming.vmid());
      return incoming.copies().stream()
          .flatMap(copy -> original(config, copy).stream())
          .noneMatch(volume -> obstacles.stream().anyMatch(one -> one.concerns(volume)));
    } catch (IOException | Refused | InvalidInput unknown) {
      return false;
    }
  }

  private void adopt(IncomingCopies incoming) throws IOException {
    VmId vmid = incoming.vmid();
    C config = node.store().require(vmid);
    for (Copy copy : incoming.copies()) { // before the first rename, or after an interrupted one
      Optional<WrittenVolume> written = incoming.written(copy);
      if (written.isPresent() && original(config, copy).isPresent()) {
        written.get().require(node.storages(), copy.end());
      }
    }
    for (Copy copy : incoming.copies()) {
      if (original(config, copy).isPresent()) {
        config = adopt(vmid, config, copy, node.storages().renamed(copy.temporary(), copy.end()));
      }
    }
    node.store().write(vmid, ConfigLock.isMigrating(config) ? config.without("lock") : config);
    leave(incoming, log(vmid));
  }

  /** From here on the copies are an administrator's to attach or free. */
  private void outdate(IncomingCopies incoming) throws IOException {
    if (incoming.state() == CopyState.COMPLETE) {
      var unused = write(incoming.in(CopyState.OUTDATED));
    }
    releaseNames(incoming);
  }

  /** A lock that the guest has after this belongs to another migration. */
  private void discard(IncomingCopies incoming) throws IOException {
    if (incoming.state() == CopyState.DISCARDED) {
      return;
    }
    free(incoming);
    Optional<C> here = node.store().read(incoming.vmid());
    if (here.filter(ConfigLock::isMigrating).isPresent()) {
      node.store().write(incoming.vmid(), here.get().without("lock"));
    }
    var unused = write(incoming.in(CopyState.DISCARDED));
  }

  private void free(IncomingCopies incoming) throws IOException {
    if (incoming.state() == CopyState.DISCARDED) {
      return;
    }
    boolean unused = stopReceiving(incoming.vmid());
    release(incoming.vmid());
    try {
      for (Copy copy : incoming.copies()) {
        if (isUnused(copy.temporary())) {
          var done = DetachedVolumeRemoval.free(node.storages(), copy.temporary());
        }
      }
    } finally { // a storage that has failed permanently must be removable
      releaseNames(incoming);
    }
  }

  private void leave(IncomingCopies incoming, Progress progress) throws IOException {
    for (VolumeId copy : kept(incoming)) {
      if (isUnused(copy)) {
        progress.warn(
            "a migration of %s from node '%s' has left the copy '%s': remove it with 'pvesm free' if you do not need it"
                .formatted(label(incoming.vmid()), incoming.migration().source(), copy));
      }
    }
    forget(incoming);
  }

  private void releaseNames(IncomingCopies incoming) {
    if (!incoming.copies().isEmpty()) {
      node.storages().reservations().release(incoming.toOperation().id());
    }
  }

  private void forget(IncomingCopies incoming) throws IOException {
    releaseNames(incoming);
    node.journal().remove(kind(), incoming.vmid().toString());
  }

  private boolean isUnused(VolumeId volume) throws IOException {
    return node.storages().usage().of(volume).isEmpty();
  }

  /** The copies that still have their temporary names. */
  private List<VolumeId> kept(IncomingCopies incoming) throws IOException {
    List<VolumeId> kept = new ArrayList<>();
    for (Copy copy : incoming.copies()) {
      if (!copy.isGenerated() && node.storages().find(copy.temporary()).isPresent()) {
        kept.add(copy.temporary());
      }
    }
    return kept;
  }

  /** The originals that a guest of this node needs, and that this node lacks. */
  private List<VolumeId> missing(IncomingCopies incoming) throws IOException {
    Optional<C> here = node.store().read(incoming.vmid());
    List<VolumeId> missing = new ArrayList<>();
    for (Copy copy : incoming.copies()) {
      Optional<VolumeId> volume =
          here.flatMap(config -> original(config, copy).filter(one -> isAttached(config, one)));
      if (!copy.isGenerated() && volume.isPresent() && !exists(volume.get())) {
        missing.add(volume.get());
      }
    }
    return missing;
  }

  private boolean exists(VolumeId volume) throws IOException {
    return node.storages()
            .config()
            .storage(volume.storage())
            .filter(storage -> storage.refusal(node.name()).isEmpty())
            .isPresent()
        && node.storages().find(volume).isPresent();
  }

  /** Empty unless the guest is on this node without volumes that its migration was to bring. */
  private Optional<Message> explain(VmId vmid) throws IOException {
    IncomingCopies incoming = read(vmid).orElse(null);
    if (incoming == null) {
      return Optional.empty();
    }
    boolean arriving =
        incoming.state() == CopyState.COMPLETE
            || (incoming.state() == CopyState.UNVERIFIED && use(incoming) != Use.NONE);
    List<VolumeId> missing = arriving ? List.of() : missing(incoming);
    return missing.isEmpty()
        ? Optional.empty()
        : Optional.of(incoming.explain(missing, kept(incoming)));
  }

  private String label(VmId vmid) {
    return node.store().type().label(vmid);
  }

  private Progress log(VmId vmid) {
    return new LoggedProgress(node.store().type(), vmid);
  }
}
