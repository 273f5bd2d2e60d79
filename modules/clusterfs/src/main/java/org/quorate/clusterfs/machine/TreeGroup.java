package org.quorate.clusterfs.machine;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.quorate.clusterfs.Command;
import org.quorate.clusterfs.Command.Level;
import org.quorate.clusterfs.CorosyncConfRule;
import org.quorate.clusterfs.Digest;
import org.quorate.clusterfs.Errno;
import org.quorate.clusterfs.FileChange;
import org.quorate.clusterfs.Member;
import org.quorate.clusterfs.Now;
import org.quorate.clusterfs.Outcome;
import org.quorate.clusterfs.RowChange;
import org.quorate.clusterfs.View;
import org.quorate.clusterfs.epoch.Election;
import org.quorate.clusterfs.epoch.EpochRecord;
import org.quorate.clusterfs.epoch.Epochs;
import org.quorate.clusterfs.epoch.Rules;
import org.quorate.clusterfs.sync.Application;
import org.quorate.clusterfs.sync.SentRequest;
import org.quorate.clusterfs.tree.BatchRules;
import org.quorate.clusterfs.tree.Change;
import org.quorate.clusterfs.tree.DiscardFinder;
import org.quorate.clusterfs.tree.Entry;
import org.quorate.clusterfs.tree.EntryTree;
import org.quorate.clusterfs.tree.LockTimers;
import org.quorate.clusterfs.tree.Path;
import org.quorate.clusterfs.tree.TreeRules;
import org.quorate.clusterfs.tree.TreeSync;
import org.quorate.clusterfs.tree.VmList;
import org.quorate.clusterfs.wire.Encoded;
import org.quorate.clusterfs.wire.GroupMessage;
import org.quorate.clusterfs.wire.Index;
import org.quorate.clusterfs.wire.Revision;
import org.quorate.clusterfs.wire.RoundId;
import org.quorate.clusterfs.wire.TreeMessage;
import org.quorate.clusterfs.wire.UpdateEntry;
import org.quorate.model.InvalidInput;
import org.quorate.tree.batch.BatchFormat;
import org.quorate.tree.batch.BatchStep;
import org.quorate.tree.batch.Steps;

/** The configuration files: applies the messages of the dcdb group to this node's tree. */
final class TreeGroup implements Application {
  static final String COROSYNC_CONF = "corosync.conf";

  private final Member self;
  private final Consumer<Command> out;
  private final Consumer<TreeMessage.Unlock> unlock;
  private final Epochs epochs;
  private final Appends appends = new Appends();
  private final Batches batches = new Batches();
  private final LockTimers timers = new LockTimers();

  /**
   * The entries received from the leader in the current update; committed together, or dropped with
   * the round.
   */
  private final List<UpdateEntry> updates = new ArrayList<>();

  /** Replaced by each applied change, and entirely when the leader's tree is adopted. */
  private EntryTree tree;

  /** The guests of the tree; changes together with it. */
  private VmList guests;

  /** Raised by changes, never reset while the process lives. */
  private FileVersions versions = FileVersions.START;

  /** Corosync's last quorum state. */
  private boolean quorate;

  /**
   * Whether quorum was lost during the current membership, in which case further deliveries count
   * for no member. A membership change clears it.
   */
  private boolean lostQuorum;

  /**
   * The index of the tree that all members adopt; present from the last STATE until this node has
   * that tree.
   */
  private Optional<Index> leader = Optional.empty();

  /**
   * Starts with a tree.
   *
   * @param past where the tree's changes come from
   * @param unlock called when a lock has expired
   * @throws InvalidInput when two guests have the same id
   */
  TreeGroup(
      Member self,
      EntryTree tree,
      EpochRecord past,
      Rules rules,
      Consumer<Command> out,
      Consumer<TreeMessage.Unlock> unlock,
      Now now) {
    this.self = self;
    this.out = out;
    this.unlock = unlock;
    this.tree = tree;
    this.guests = new VmList(0, 0, VmList.EMPTY.guests()).rebuilt(tree);
    this.epochs = new Epochs(self, past, rules, out, () -> tree().version());
    timers.restart(tree, now);
  }

  Epochs epochs() {
    return epochs;
  }

  /** This node's pending appends. */
  Appends appends() {
    return appends;
  }

  /** This node's pending batches. */
  Batches batches() {
    return batches;
  }

  EntryTree tree() {
    return tree;
  }

  VmList guests() {
    return guests;
  }

  FileVersions versions() {
    return versions;
  }

  void quorate(boolean now) {
    lostQuorum = !now && (quorate || lostQuorum);
    quorate = now;
  }

  @Override
  public void membership(Set<Integer> nodeids) {
    lostQuorum = false;
    forgetRound();
    epochs.membershipChanged();
  }

  @Override
  public void left() {
    forgetRound();
    epochs.left();
  }

  private void forgetRound() {
    updates.clear();
    leader = Optional.empty();
  }

  @Override
  public Optional<byte[]> past() {
    return epochs.past();
  }

  @Override
  public byte[] state() {
    forgetRound();
    return tree.index().encode();
  }

  @Override
  public Round round(
      RoundId round,
      SortedMap<Member, byte[]> states,
      Map<Member, byte[]> pasts,
      Revision revision,
      Now now) {
    SortedMap<Member, Index> indexes = Index.parseAll(states);
    Election election = Election.of(indexes, pasts, epochs.rules().byEpoch(), revision);
    Index leading = election.index();
    leader = Optional.of(leading);
    boolean gated = election.past().isPresent();
    if (gated) {
      epochs.begin(round, election, leading.version(), now);
    } else {
      epochs.foreignRound(election.foreign());
    }
    List<byte[]> missing = List.of();
    if (election.leader().equals(self)) {
      List<Index> others =
          indexes.values().stream().filter(i -> !i.equals(leading)).distinct().toList();
      missing = new Encoded<>(TreeSync.missing(tree, leading, others), UpdateEntry::encode);
    }
    return new Round(election.synced(), Optional.of(election.leader()), missing, gated);
  }

  @Override
  public List<SentRequest> opened(byte[] payload) {
    return batches.takeBack(appends.takeBack(epochs.opened(payload)));
  }

  @Override
  public void closed() {
    epochs.closed();
  }

  @Override
  public void waived(Member sender, byte[] payload) {
    epochs.waived(sender, payload);
  }

  @Override
  public void update(byte[] payload) {
    if (updates.size() > View.Usage.ENTRIES_MAX) {
      throw new InvalidInput(
          "the leader node sent more files and directories than the limit of "
              + View.Usage.ENTRIES_MAX
              + " for /etc/pve");
    }
    updates.add(UpdateEntry.parse(payload));
  }

  @Override
  public void commit(Now now) {
    Index wanted =
        leader.orElseThrow(() ->
            new InvalidInput(
                "the leader node ended a transfer of /etc/pve files that it never started"));
    TreeSync.Committed committed = TreeSync.commit(tree, wanted, updates);
    EntryTree before = tree;
    Optional<Long> common = epochs.commonVersion();
    List<RowChange> rows = new ArrayList<>(committed.rows());
    epochs.adopt().ifPresent(rows::add);
    guests = guests.rebuilt(committed.tree());
    tree = committed.tree();
    versions = versions.allChanged();
    timers.restart(tree, now);
    updates.clear();
    leader = Optional.empty();
    if (!before.isFresh() && !committed.rows().isEmpty()) {
      out.accept(new Command.KeepCopy());
    }
    common.ifPresent(version ->
        out.accept(new Command.Discarded(DiscardFinder.discarded(before, version, tree))));
    out.accept(new Command.Persist(rows));
    announce(
        before,
        committed.paths(),
        before.isFresh() ? new FileChange.FirstCopy() : new FileChange.Synced());
    writeCorosyncConf(false);
  }

  @Override
  public void synced(Now now) {
    leader = Optional.empty();
    out.accept(new Command.LogLine(Level.INFO, "all configuration files are up to date"));
  }

  /** Corosync reports a new ring to the group first, and its quorum shortly afterwards. */
  @Override
  public boolean awaitsQuorum() {
    return !quorate && !lostQuorum && epochs.rules().needsQuorum();
  }

  @Override
  public boolean mayApply() {
    return quorate || !epochs.rules().needsQuorum();
  }

  @Override
  public boolean awaitsOrder() {
    return epochs.rules().awaitsOrder();
  }

  @Override
  public Delivery deliver(Member sender, GroupMessage.Normal message, Now now) {
    if (epochs.open()) {
      epochs.applying(sender);
    } else if (!quorate) {
      return new Delivery(
          new Outcome.Failed(Errno.EPERM),
          Optional.of(
              "a change to /etc/pve arrived while this node had no quorum: synchronizing again"));
    }
    if (message.subtype() == TreeMessage.BATCH) {
      Steps steps = BatchFormat.parse(message.payload());
      return Delivery.of(apply(steps, sender.nodeid(), message.time(), sender.equals(self), now));
    }
    TreeMessage change = TreeMessage.parse(message.subtype(), message.payload());
    return Delivery.of(apply(change, sender.nodeid(), message.time(), sender.equals(self), now));
  }

  @Override
  public GroupMessage.Normal atCurrentEnd(GroupMessage.Normal append) {
    if (!(TreeMessage.parse(append.subtype(), append.payload()) instanceof TreeMessage.Write old)) {
      throw new InvalidInput("a request to append to a file in /etc/pve is not a WRITE message");
    }
    byte[] payload = Appends.write(old.path(), old.data(), tree).encode();
    return new GroupMessage.Normal(
        append.subtype(), append.protocolVersion(), append.time(), append.count(), payload);
  }

  @Override
  public Optional<Digest> checksum() {
    return Optional.of(tree.checksum());
  }

  /** Applies one ordered change; the same on every node. */
  Outcome apply(TreeMessage message, int writer, long mtime, boolean local, Now now) {
    TreeRules rules = new TreeRules(tree, guests, writer, mtime);
    return switch (message) {
      case TreeMessage.Create create -> take(message, rules.create(create.path()), local, now);
      case TreeMessage.Mkdir mkdir -> take(message, rules.mkdir(mkdir.path()), local, now);
      case TreeMessage.Delete delete -> take(message, rules.delete(delete.path()), local, now);
      case TreeMessage.Rename rename ->
          take(message, rules.rename(rename.path(), rename.to()), local, now);
      case TreeMessage.Write write ->
          take(
              message,
              rules.write(write.path(), write.offset(), write.data(), write.truncate()),
              local,
              now);
      case TreeMessage.SetMtime set ->
          take(message, rules.setMtime(set.path(), set.mtime()), local, now);
      case TreeMessage.UnlockRequest request -> {
        if (holds(request.path(), request.digest())
            && timers.expired(request.path(), request.digest(), now)) {
          unlock.accept(new TreeMessage.Unlock(request.digest(), request.path()));
        }
        yield new Outcome.Done(0);
      }
      case TreeMessage.Unlock broken -> {
        boolean held = holds(broken.path(), broken.digest());
        Outcome outcome =
            held ? take(message, rules.delete(broken.path()), local, now) : new Outcome.Done(0);
        yield outcome.equals(new Outcome.Done(0)) && held ? new Outcome.Done(1) : outcome;
      }
    };
  }

  /** Applies an ordered batch up to the first step that is refused; the same on every node. */
  Outcome apply(Steps batch, int writer, long mtime, boolean local, Now now) {
    if (batch.lock().filter(lock -> !BatchRules.isHeldBy(lock, writer, tree)).isPresent()) {
      return new Outcome.Partial(0, Errno.ESTALE);
    }
    List<BatchStep> steps = batch.list();
    for (int i = 0; i < steps.size(); i++) {
      BatchStep step = steps.get(i);
      Optional<Change> change;
      do {
        change = BatchRules.next(step, new TreeRules(tree, guests, writer, mtime));
        if (change.isPresent()
            && take(change.get(), false, local, now) instanceof Outcome.Failed(Errno errno)) {
          return new Outcome.Partial(i, errno);
        }
      } while (change.isPresent() && step instanceof BatchStep.Directories);
    }
    return new Outcome.Done(steps.size());
  }

  private boolean holds(String path, Digest digest) {
    Entry entry = tree.find(path);
    return entry != null && TreeRules.isLock(path, entry) && entry.lockDigest().equals(digest);
  }

  private Outcome take(TreeMessage message, Change change, boolean local, Now now) {
    return take(change, message instanceof TreeMessage.SetMtime, local, now);
  }

  private Outcome take(Change change, boolean onlyMtime, boolean local, Now now) {
    return switch (change) {
      case Change.Refused refused -> new Outcome.Failed(refused.errno());
      case Change.Applied applied -> {
        EntryTree before = tree;
        tree = applied.tree();
        guests = applied.guests();
        versions = versions.changed(applied.paths());
        applied.paths().forEach(path -> timers.touch(path, tree, now));
        out.accept(
            onlyMtime && isRefresh(applied)
                ? new Command.PersistLater(applied.rows())
                : new Command.Persist(applied.rows()));
        announce(before, applied.paths(), new FileChange.Ordered());
        if (!onlyMtime && applied.paths().contains(COROSYNC_CONF)) {
          writeCorosyncConf(local);
        }
        yield new Outcome.Done(applied.value());
      }
    };
  }

  /**
   * Holders refresh their locks every few seconds; after a crash of all nodes every lock's timer
   * restarts anyway (section 8).
   */
  private static boolean isRefresh(Change.Applied newMtime) {
    return Path.isLock(newMtime.paths().getFirst());
  }

  private void announce(EntryTree before, List<String> paths, FileChange.Cause cause) {
    FileChanges.between(before, tree, paths, cause)
        .forEach(change -> out.accept(new Command.Changed(change)));
  }

  /** Offers the tree's corosync.conf to the local one (section 9). */
  void writeCorosyncConf(boolean reload) {
    Entry entry = tree.find(COROSYNC_CONF);
    if (entry == null || entry.isDirectory()) {
      return;
    }
    long version = CorosyncConfRule.version(entry.data());
    if (version == 0) {
      out.accept(
          new Command.LogLine(
              Level.ERROR,
              "/etc/pve/corosync.conf has no config_version, so /etc/corosync/corosync.conf is not updated"));
      return;
    }
    out.accept(new Command.WriteCorosyncConf(entry.data(), version, reload));
  }
}
