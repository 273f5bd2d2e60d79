package org.quorate.clusterfs.machine;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.quorate.clusterfs.ClusterInfo;
import org.quorate.clusterfs.Command;
import org.quorate.clusterfs.Continuity;
import org.quorate.clusterfs.Digest;
import org.quorate.clusterfs.Durability;
import org.quorate.clusterfs.Errno;
import org.quorate.clusterfs.Group;
import org.quorate.clusterfs.Identity;
import org.quorate.clusterfs.Input;
import org.quorate.clusterfs.Machine;
import org.quorate.clusterfs.Member;
import org.quorate.clusterfs.Now;
import org.quorate.clusterfs.Outcome;
import org.quorate.clusterfs.Row;
import org.quorate.clusterfs.TreeOperation;
import org.quorate.clusterfs.View;
import org.quorate.clusterfs.Votes;
import org.quorate.clusterfs.epoch.DeviceGuard;
import org.quorate.clusterfs.epoch.EpochRecord;
import org.quorate.clusterfs.epoch.FormingTime;
import org.quorate.clusterfs.epoch.Rules;
import org.quorate.clusterfs.sync.BatchSupport;
import org.quorate.clusterfs.sync.GroupMachine;
import org.quorate.clusterfs.sync.Mode;
import org.quorate.clusterfs.sync.Participant;
import org.quorate.clusterfs.tree.Entry;
import org.quorate.clusterfs.tree.EntryTree;
import org.quorate.clusterfs.tree.TreeLoader;
import org.quorate.clusterfs.tree.TreeRules;
import org.quorate.clusterfs.wire.TreeMessage;
import org.quorate.tree.batch.Steps;

/**
 * The cluster file system of one node: two groups ({@link GroupMachine} has the table of states),
 * the tree, the status values and the log. Needs a {@link Input.Tick} at once and then every
 * second.
 *
 * <p>On a node without a cluster changes apply at once, with writer 0, by the same rules.
 */
public final class ClusterFs implements Machine {
  /** A request that is ordered and acknowledged like a change, but matches no lock. */
  private static final TreeMessage NO_CHANGE =
      new TreeMessage.Unlock(new Digest(new byte[Digest.BYTES]), "priv/lock/none");

  private final Identity identity;
  private final long startTime;
  private final TreeGroup tree;
  private final StatusGroup status;
  private final GroupMachine dcdb;
  private final GroupMachine kvstore;
  private final AckGroup acks;
  private final Stalls stalls;
  private final FormingTime forming = new FormingTime();

  /** The space reserved for requests in flight; released when they complete. */
  private final Reservations reserved = new Reservations();

  /** Of the step that runs; each step begins a new list. */
  private List<Command> commands = new ArrayList<>();

  /** The time of the step that runs. */
  private Now now;

  /** Corosync's last reports: nodes, quorum and reachable members. */
  private Cluster cluster;

  /** The parts of {@link #info} after the last step. */
  private InfoParts parts;

  /** The cluster state for readers; its version increases with every change. */
  private ClusterInfo info;

  /** The complete view for readers; dropped by each step, and built when it is asked for. */
  private @Nullable Snapshot view;

  /**
   * Corosync's votes. They are passed to the epochs again with each node list, since only then may
   * it be clear which nodes they belong to. A change of members discards them.
   */
  private Optional<Input.VotesTold> votes = Optional.empty();

  /** The value written to the virtual file .debug on this node. */
  private boolean debug;

  /** The first {@link Input.Tick} came, at which corosync.conf is offered once. */
  private boolean started;

  /**
   * Why a write to disk failed; never cleared, because the daemon continues with a new state
   * machine.
   */
  private Optional<String> unwritable = Optional.empty();

  /**
   * Starts from the database's rows ({@link TreeLoader#firstStart} when there are none) and the
   * epoch record beside them.
   *
   * @param rules {@link Rules#ALL}, except to show what breaks without one
   * @throws org.quorate.model.InvalidInput when the rows are no tree; the daemon must not start
   */
  public ClusterFs(
      Identity identity, Collection<Row> rows, EpochRecord past, Rules rules, Now now) {
    this(identity, TreeLoader.load(rows), past, rules, now);
  }

  /**
   * Starts from a tree that was loaded already.
   *
   * @throws org.quorate.model.InvalidInput when two of its guests have the same id
   */
  public ClusterFs(Identity identity, EntryTree loaded, EpochRecord past, Rules rules, Now now) {
    this.identity = identity;
    this.now = now;
    this.startTime = now.wallSeconds();
    this.cluster = Cluster.unknown(identity);
    this.tree =
        new TreeGroup(identity.member(), loaded, past, rules, this::emit, this::unlock, now);
    this.status = new StatusGroup(identity, this::emit, this::sendStatus, now);
    this.dcdb = new GroupMachine(Group.DCDB, identity.member(), tree, tree.epochs(), this::emit);
    this.kvstore =
        new GroupMachine(Group.KVSTORE, identity.member(), status, tree.epochs(), this::emit);
    OwnHeartbeats heartbeats = new OwnHeartbeats(now);
    this.stalls =
        new Stalls(
            identity.member(),
            tree.epochs(),
            dcdb,
            kvstore,
            this::countedVotes,
            heartbeats,
            this::emit);
    this.acks = new AckGroup(identity.member(), tree.epochs(), stalls, heartbeats, this::emit);
    tree.quorate(cluster.quorate());
    this.parts =
        new InfoParts(
            cluster,
            !identity.clustered(),
            durability(),
            Continuity.NONE,
            status.online(),
            status.table());
    this.info = parts.info(identity, 1);
  }

  private void emit(Command command) {
    if (command instanceof Command.Complete(long id, Outcome outcome)
        && id == DeviceGuard.REQUEST) {
      tree.epochs().confirmed(outcome);
      return;
    }
    if (command instanceof Command.Join join && join.group() != Group.ACK) {
      acks.attach(now); // first: only a member of that group can be excluded if it stalls
    }
    commands.add(command);
    if (command instanceof Command.Complete complete) {
      reserved.release(complete.id());
      tree.batches().ended(complete.id());
      tree.appends()
          .ended(complete.id(), dcdb.round())
          .filter(turn -> dcdb.canSend())
          .ifPresent(turn -> dcdb.endTurn(turn, now));
    }
  }

  @Override
  public List<Command> step(Input input, Now time) {
    now = time;
    commands = new ArrayList<>();
    stalls.stepBegins(now);
    switch (input) {
      case Input.GroupChange change -> {
        in(change.group()).change(change.members(), change.joined(), now);
        stalls.groupChanged(change, now);
      }
      case Input.Delivered(Group group, Member sender, byte[] message) -> {
        stalls.spoke(sender);
        in(group).deliver(sender, message, now);
      }
      case Input.GroupLost lost -> in(lost.group()).lost();
      case Input.MulticastFailed failed -> in(failed.group()).multicastFailed(failed.message());
      case Input.LocalRequest request -> request(request.id(), request.operation());
      case Input.LocalBatch batch -> batch(batch.id(), batch.steps());
      case Input.StatusSet set ->
          emit(new Command.Complete(set.id(), status.set(set.key(), set.value(), now)));
      case Input.Log said -> status.log(said, now);
      case Input.LockBreak lock ->
          send(lock.id(), new TreeMessage.Unlock(lock.digest(), lock.path()));
      case Input.QuorumChanged quorum -> {
        if (identity.clustered()) {
          boolean others = !quorum.members().equals(cluster.reachable());
          votes = votes.filter(told -> !others);
          cluster = cluster.with(quorum);
          tree.quorate(quorum.quorate());
          tree.epochs().quorum(quorum.quorate(), others, now);
          if (quorum.quorate()) {
            dcdb.resume(now);
          } else {
            dcdb.suspend();
          }
        }
      }
      case Input.VotesTold told -> {
        votes = Optional.of(told);
        offerVotes();
        stalls.exclude(now);
      }
      case Input.NodeList list -> {
        cluster = cluster.with(list);
        offerVotes();
      }
      case Input.Tick tick -> tick();
      case Input.Alarm _ -> {}
      case Input.Storing storing -> {
        stalls.storing(now);
        tree.epochs().storing();
      }
      case Input.Stored stored -> {
        stalls.stored(now);
        tree.epochs().stored(now);
      }
      case Input.PersistFailed failed -> {
        unwritable = Optional.of(failed.reason());
        dcdb.fail("the database failed: " + failed.reason());
      }
    }
    stalls.stepEnds(now);
    confirmDeviceLink();
    append();
    sendBatches();
    tree.epochs().updateWaiver(now);
    refresh();
    return commands;
  }

  private void offerVotes() {
    votes
        .filter(told -> cluster.isCountedIn(told.votes()))
        .ifPresent(told -> {
          tree.epochs().device().reported(told.link());
          tree.epochs().votes(told.votes(), told.asked(), now);
        });
  }

  private Optional<Votes> countedVotes() {
    return votes.map(Input.VotesTold::votes);
  }

  @Override
  public boolean answersNeedOwnDisk() {
    return !identity.clustered() || !tree.epochs().awaitsAcks();
  }

  @Override
  public boolean defersStoring() {
    return tree.epochs().defersStoring();
  }

  private void confirmDeviceLink() {
    if (tree.epochs().startsConfirmation()) {
      send(DeviceGuard.REQUEST, NO_CHANGE);
    }
  }

  @Override
  public View view() {
    if (view == null) {
      view = snapshot();
    }
    return view;
  }

  /** This node's state in a group; for diagnosis. */
  public Mode mode(Group group) {
    return in(group).mode();
  }

  /**
   * The number of messages and requests that this node has queued; bounded regardless of what other
   * nodes send.
   */
  public int queued() {
    return dcdb.queued() + kvstore.queued() + tree.epochs().waiting();
  }

  private Participant in(Group group) {
    return switch (group) {
      case DCDB -> dcdb;
      case KVSTORE -> kvstore;
      case ACK -> acks;
    };
  }

  EntryTree tree() {
    return tree.tree();
  }

  private void tick() {
    if (!started) {
      started = true;
      tree.writeCorosyncConf(false);
    }
    status.tick(now);
    if (identity.clustered()) {
      acks.tick(now);
      if (!stalls.staysOutOf(Group.DCDB, now)) {
        dcdb.tick(now);
      }
      tree.epochs().tick(now);
      if (!stalls.staysOutOf(Group.KVSTORE, now)) {
        kvstore.tick(now);
      }
    }
  }

  private void request(long id, TreeOperation operation) {
    if (operation.path().equals(VirtualFiles.DEBUG)) {
      Optional<byte[]> written = Writes.bytes(operation);
      if (written.isPresent()) {
        emit(new Command.Complete(id, writeDebug(written.get())));
        return;
      }
    }
    Optional<Errno> refusal = LocalRules.refusal(operation, tree.tree(), reserved, writable());
    if (refusal.isPresent()) {
      emit(new Command.Complete(id, new Outcome.Failed(refusal.get())));
      return;
    }
    reserved.reserve(id, operation, tree.tree());
    switch (operation) {
      case TreeOperation.Create create -> send(id, new TreeMessage.Create(create.path()));
      case TreeOperation.Mkdir mkdir -> send(id, new TreeMessage.Mkdir(mkdir.path()));
      case TreeOperation.Delete delete -> send(id, new TreeMessage.Delete(delete.path()));
      case TreeOperation.Rename rename -> rename(id, rename);
      case TreeOperation.Write write -> send(id, Writes.message(write, tree.tree()));
      case TreeOperation.Append append when identity.clustered() -> tree.appends().add(id, append);
      case TreeOperation.Append append -> send(id, Appends.write(append, tree.tree()));
      case TreeOperation.SetTimes times -> setTimes(id, times);
    }
  }

  private void batch(long id, Steps steps) {
    if (refusal().isPresent() || !LocalRules.admits(steps.list(), tree.tree(), reserved)) {
      decline(id, steps);
    } else if (identity.clustered()) {
      reserved.reserve(id, Reservations.room(steps.list()));
      tree.batches().add(id, steps);
    } else {
      emit(new Command.Complete(id, tree.apply(steps, 0, now.wallSeconds(), true, now)));
    }
  }

  /** Advances the batches that wait for a round to be decided. */
  private void sendBatches() {
    if (tree.batches().hasUnsent()) {
      switch (refusal().isPresent() ? BatchSupport.State.UNAVAILABLE : dcdb.batchSupport()) {
        case AVAILABLE -> {
          tree.batches().send(dcdb, now);
          tree.batches().unsent().forEach(this::decline);
        }
        case UNAVAILABLE -> tree.batches().unsent().forEach(this::decline);
        case UNDECIDED -> {}
      }
    }
  }

  /** A client would retry through the mount, which may be writable by then and checks no lock. */
  private void decline(long id, Steps steps) {
    Errno why = refusal().filter(_ -> steps.lock().isPresent()).orElse(Errno.ENOTSUP);
    emit(new Command.Complete(id, new Outcome.Failed(why)));
  }

  /** Advances the appends that wait for their turn. */
  private void append() {
    if (tree.appends().size() > 0) {
      refusal()
          .ifPresentOrElse(
              errno ->
                  tree.appends()
                      .refuse(
                          errno,
                          (id, why) -> emit(new Command.Complete(id, new Outcome.Failed(why)))),
              () -> tree.appends().proceed(dcdb, tree.tree(), now));
    }
  }

  /** Whether changes are accepted now, or as soon as the members have synchronized. */
  private boolean writable() {
    return cluster.quorate() && !dcdb.closed();
  }

  private Outcome writeDebug(byte[] bytes) {
    if (bytes.length > 0) {
      debug = bytes[0] == '1';
    }
    return new Outcome.Done(bytes.length);
  }

  private void rename(long id, TreeOperation.Rename rename) {
    if (rename.path().equals(rename.to()) && tree.tree().find(rename.path()) != null) {
      emit(new Command.Complete(id, new Outcome.Done(0)));
    } else {
      send(id, new TreeMessage.Rename(rename.path(), rename.to()));
    }
  }

  /** A lock's mtime set to 0 asks the members to remove the lock if it has expired. */
  private void setTimes(long id, TreeOperation.SetTimes times) {
    Entry entry = tree.tree().find(times.path());
    if (times.mtimeSeconds() == 0 && entry != null && TreeRules.isLock(times.path(), entry)) {
      TreeMessage ask = new TreeMessage.UnlockRequest(entry.lockDigest(), times.path());
      if (!identity.clustered()) {
        tree.apply(ask, 0, now.wallSeconds(), true, now);
      } else if (dcdb.canSend()) {
        dcdb.send(ask.subtype(), ask.encode(), now);
      }
    }
    send(id, new TreeMessage.SetMtime(times.path(), times.mtimeSeconds()));
  }

  /** Submits a change for ordering, or applies it directly on a standalone node. */
  private void send(long id, TreeMessage message) {
    Optional<Errno> refusal = refusal();
    if (refusal.isPresent()) {
      emit(new Command.Complete(id, new Outcome.Failed(refusal.get())));
    } else if (!identity.clustered()) {
      Outcome outcome = tree.apply(message, 0, now.wallSeconds(), true, now);
      emit(new Command.Complete(id, outcome));
    } else {
      dcdb.request(id, message.subtype(), message.encode(), now);
    }
  }

  /** Why no change can be sent now. */
  private Optional<Errno> refusal() {
    if (dcdb.mode().isFinal()) {
      return Optional.of(Errno.EROFS); // the change is not sent to any node
    }
    if (!identity.clustered()) {
      return Optional.empty();
    }
    if (!writable()) {
      return Optional.of(Errno.EACCES);
    }
    return dcdb.canSend() ? Optional.empty() : Optional.of(Errno.EBUSY);
  }

  /**
   * Broadcasts the removal of an expired lock. Section 8 leaves this to the lowest member, but each
   * restart of that member would then give every lock its full time again.
   */
  private void unlock(TreeMessage.Unlock unlock) {
    if (!identity.clustered()) {
      tree.apply(unlock, 0, now.wallSeconds(), true, now);
    } else if (dcdb.canSend()) {
      dcdb.send(unlock.subtype(), unlock.encode(), now);
    }
  }

  private void sendStatus(int subtype, byte[] payload) {
    if (kvstore.canSend()) {
      kvstore.send(subtype, payload, now);
    }
  }

  private void refresh() {
    boolean synced =
        !identity.clustered() || (dcdb.mode() == Mode.SYNCED && kvstore.mode() == Mode.SYNCED);
    Durability durability = durability();
    DeviceGuard device = tree.epochs().device();
    Continuity continuity =
        new Continuity(
            forming.of(dcdb.regroupings(), cluster.quorate(), durability.epoch(), now),
            device.hasDevice(),
            device.isEffective(),
            durability.epoch() == 0 ? Set.of() : tree.epochs().record().eras().getLast().nodeids(),
            stalls.hungDisks(),
            durability.epoch() != 0 && tree.epochs().record().eras().getLast().strong());
    InfoParts next =
        new InfoParts(cluster, synced, durability, continuity, status.online(), status.table());
    boolean changed = !next.isSame(parts);
    parts = next;
    if (changed) {
      ClusterInfo same = next.info(identity, info.version());
      if (!same.equals(info)) {
        info = next.info(identity, info.version() + 1);
        emit(new Command.InfoChanged());
      }
    }
    view = null;
  }

  private Durability durability() {
    return unwritable
        .map(Durability::unwritable)
        .or(() -> stalls.absence(now))
        .orElseGet(() ->
            identity.clustered() ? tree.epochs().durability(dcdb.closed()) : Durability.STANDALONE);
  }

  private Snapshot snapshot() {
    return new Snapshot(
        tree.tree(),
        tree.guests(),
        tree.versions(),
        info,
        cluster,
        status.table(),
        status.log().entries(),
        startTime,
        debug,
        Collections.synchronizedMap(new HashMap<>()),
        new Snapshot.LastFound());
  }
}
