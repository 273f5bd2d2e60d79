package org.quorate.clusterfs.epoch;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.quorate.clusterfs.Command;
import org.quorate.clusterfs.Command.Level;
import org.quorate.clusterfs.Durability;
import org.quorate.clusterfs.Errno;
import org.quorate.clusterfs.Group;
import org.quorate.clusterfs.Member;
import org.quorate.clusterfs.Now;
import org.quorate.clusterfs.Outcome;
import org.quorate.clusterfs.RowChange;
import org.quorate.clusterfs.Votes;
import org.quorate.clusterfs.sync.RequestOutcomes;
import org.quorate.clusterfs.sync.SentRequest;
import org.quorate.clusterfs.wire.RoundId;

/**
 * This node's part in the epochs of a group whose members are all Quorate's.
 *
 * <ol>
 *   <li>When the members of a round know each other's history, each promises the round's epoch
 *       number on disk and acknowledges that ({@link Ack}, in the acknowledgement group).
 *   <li>When enough have promised and there is quorum, the leader sends OPEN in the ordered group.
 *       From there each member applies the changes in order and acknowledges those that are on
 *       disk.
 *   <li>A request is answered when members that are a majority have its change on disk.
 *   <li>When the membership changes, each unanswered change is looked up in the history of the next
 *       leader: it is present, absent, or unknown.
 * </ol>
 *
 * <p>The life of a request of this node, which begins when its message is sent. Answered means that
 * its caller gets the result, refused that it was definitely not done (EBUSY), unknown that it may
 * have been (EIO). EpochsTest plays every row of this table:
 *
 * <pre>
 * | request   | event                                            | next      |
 * |-----------|--------------------------------------------------|-----------|
 * | sent      | applied here, in an open epoch                   | applied   |
 * | sent      | applied here, beside a foreign node              | answered  |
 * | sent      | could not be sent                                | refused   |
 * | sent      | a member left that may have applied it           | unknown   |
 * | sent      | the round ended before its order was known       | unordered |
 * | sent      | the same, and quorum is lost                     | unknown   |
 * | applied   | on this node's disk                              | applied   |
 * | applied   | on the disks of a majority                       | answered  |
 * | applied   | another membership, whose leader has the change  | inherited |
 * | applied   | another membership, whose leader lacks it        | refused   |
 * | applied   | another membership, whose leader's past is short | unknown   |
 * | applied   | the leader refuses changes                       | unknown   |
 * | applied   | quorum is lost                                   | unknown   |
 * | applied   | a foreign node joined                            | unknown   |
 * | applied   | this node left the group                         | unknown   |
 * | failed    | another membership, whose leader lacks it        | answered  |
 * | inherited | the leader's tree is on the disks of a majority  | answered  |
 * | inherited | another membership, whose leader has the change  | inherited |
 * | inherited | quorum is lost                                   | unknown   |
 * | unordered | an epoch opens, and nobody had applied it        | sent      |
 * | unordered | an epoch opens, and others had applied more      | unknown   |
 * | unordered | quorum is lost                                   | unknown   |
 * </pre>
 */
public final class Epochs implements RequestOutcomes {
  private final Member self;
  private final Rules rules;
  private final Consumer<Command> out;

  /** Supplies the current version of this node's tree. */
  private final LongSupplier treeVersion;

  /** Each member's latest acknowledgement; {@link #begin} drops those of members that left. */
  private final Acks acks = new Acks();

  /** Locally applied requests whose callers are waiting; the table lists what completes them. */
  private final UnacknowledgedRequests unanswered;

  /** Requests whose round ended before their order was known; the next OPEN decides about them. */
  private final UnorderedRequests unordered = new UnorderedRequests();

  /**
   * The epoch history of this node's tree. Every change is submitted for storage before any message
   * that depends on it is sent.
   */
  private EpochRecord record;

  /** The state that lasts only until the membership changes. */
  private RoundProgress progress = RoundProgress.NONE;

  /** Corosync's last quorum state; set by {@link #quorum}. */
  private boolean quorate;

  /** Whether quorum was lost since this node sent its history; reset by {@link #past}. */
  private boolean lostQuorum;

  /**
   * Whether this process has had quorum continuously since its last epoch opened, and has neither
   * left the group nor been silent in it; sent with the history.
   */
  private boolean unbroken;

  /**
   * Whether the epoch opened and quorum has lasted since. A node that had lost quorum becomes
   * {@link #unbroken} only when a majority has stored the epoch: a member that did not could return
   * and continue its own last one.
   */
  private boolean joining;

  /** Whether this node {@link #discontinue}d since it sent its history; reset by {@link #past}. */
  private boolean discontinued;

  private final Absentees absentees;

  /** Tells whether a loss of the quorum device's vote could have gone unnoticed. */
  private final DeviceGuard device = new DeviceGuard();

  /** Corosync's votes; empty from a change of its members until they are reported again. */
  private Optional<Votes> votes = Optional.empty();

  /** The number of the last {@link Command.ReadVotes}: each round asks, and so does a recount. */
  private long asked;

  /** Whether the votes answer this round's request; {@link #begin} issues the next request. */
  private boolean counted;

  /**
   * Whether other members await this node's acknowledgement of a promise, the epoch's start, or one
   * of their changes. The next transaction takes the flag over.
   */
  private boolean owed;

  private final Deferral deferral;

  /** Replaced when a round begins. */
  private Optional<OwnWaiver> waiver = Optional.empty();

  /**
   * What this node may acknowledge once a transaction is on disk.
   *
   * @param ack empty between rounds
   */
  private record Transaction(Optional<Ack> ack, boolean owed) {}

  /** The transaction in progress, from {@link #storing} until {@link #stored}. */
  private Optional<Transaction> writing = Optional.empty();

  public Epochs(
      Member self,
      EpochRecord record,
      Rules rules,
      Consumer<Command> out,
      LongSupplier treeVersion) {
    this.self = self;
    this.record = record;
    this.rules = rules;
    this.out = out;
    this.treeVersion = treeVersion;
    this.absentees = new Absentees(rules);
    this.deferral = new Deferral(self);
    this.unanswered = new UnacknowledgedRequests(out);
  }

  public EpochRecord record() {
    return record;
  }

  public DeviceGuard device() {
    return device;
  }

  /** Whether this node could continue its last epoch with the quorum device's vote. */
  public boolean isUnbroken() {
    return unbroken;
  }

  /** Whether this node is in an open epoch that it has given up the right to continue. */
  public boolean isDiscontinuedInEpoch() {
    return discontinued && progress.open();
  }

  public boolean isQuorate() {
    return quorate;
  }

  public Absentees absentees() {
    return absentees;
  }

  public Rules rules() {
    return rules;
  }

  /** Whether the members are all Quorate's and their epoch is open. */
  public boolean open() {
    return progress.open();
  }

  /**
   * @param closed the leader refuses changes
   */
  public Durability durability(boolean closed) {
    boolean writable = quorate && !closed;
    return new Durability(
        writable,
        progress.foreign().isEmpty(),
        progress.open() ? record.last() : 0,
        progress.foreign(),
        writable
            ? DurabilityReasons.foreign(progress.foreign())
            : DurabilityReasons.refused(quorate, progress.round(), votes));
  }

  /** The epoch history to send before this node's STATE; empty if this node does not use epochs. */
  public Optional<byte[]> past() {
    lostQuorum = false;
    discontinued = false;
    device.roundBegins();
    return rules.speaks()
        ? Optional.of(new EpochState(record, unbroken).encode())
        : Optional.empty();
  }

  /** How many requests wait for a majority's disks, or for the next epoch. */
  public int waiting() {
    return unanswered.size() + unordered.size();
  }

  // ---- rounds

  /** Handles a membership change: the next round shows whether the pending requests took effect. */
  public void membershipChanged() {
    unanswered.answerRefused();
    progress = RoundProgress.NONE;
  }

  private void giveUp(String why) {
    unanswered.giveUp(why);
    unordered.giveUp(id -> unanswered.unknown(id, why));
  }

  /**
   * Handles this node leaving or being dropped from the group: the outcome of pending requests
   * stays unknown.
   */
  public void left() {
    progress = RoundProgress.NONE;
    absentees.forget();
    if (rules.has(Safeguard.LEAVING_DISCONTINUES)) {
      discontinue();
    }
    giveUp(
        "this node left the cluster file system's group before a majority of nodes had"
            + " stored the change");
  }

  /**
   * Gives up the right to continue the last epoch with the quorum device's vote, because the other
   * nodes may have done so. Only the epoch of a later round restores it.
   */
  public void discontinue() {
    unbroken = false;
    joining = false;
    discontinued = true;
  }

  /** Whether a {@link DeviceGuard#REQUEST} is to be made now; it is then expected to be. */
  public boolean startsConfirmation() {
    return progress.open() && device.startRequest(hasRegainedQuorum());
  }

  /** Handles the end of that request. A loss of quorum meanwhile would have made it fail. */
  public void confirmed(Outcome outcome) {
    device.answered(outcome);
    joining |= outcome instanceof Outcome.Done && hasRegainedQuorum();
  }

  /**
   * A loss of quorum in an earlier ring may be reported after the epoch has opened. If a majority
   * of the configured votes then acknowledges a request in this epoch, nobody has continued it.
   */
  private boolean hasRegainedQuorum() {
    if (unbroken || joining || discontinued || !quorate || !progress.open() || votes.isEmpty()) {
      return false;
    }
    Votes told = votes.get();
    boolean lowered =
        rules.has(Safeguard.REGAIN_NEEDS_CONFIGURED_VOTES) && told.expected() < told.configured();
    return !lowered
        && told.isMajorityOfConfigured(Round.nodeids(progress.round().orElseThrow().members()));
  }

  /**
   * Whether the other members need this node's disk for every change, and could instead continue
   * with the quorum device's vote.
   */
  public boolean othersWaitNeedlessly() {
    if (progress.round().isEmpty() || votes.isEmpty()) {
      return false;
    }
    Round current = progress.round().get();
    Votes told = votesOf(current);
    boolean stored = current.safeWith(acks.holders(current, 0), told);
    return current.waitsNeedlesslyFor(self, told, stored);
  }

  /** Some members are not Quorate's: changes belong to no epoch. */
  public void foreignRound(Set<Member> strangers) {
    progress = RoundProgress.beside(new TreeSet<>(Round.nodeids(strangers)));
    giveUp("a node that runs pmxcfs joined the cluster");
    if (rules.speaks()) {
      out.accept(new Command.LogLine(Level.WARN, DurabilityReasons.foreign(progress.foreign())));
      if (record.comparable()) {
        record = record.withoutEpochs();
        persistRecord();
      }
    }
  }

  /**
   * Begins a round after all members have sent their history.
   *
   * @param start the version of the leader's tree
   */
  public void begin(RoundId id, Election election, long start, Now now) {
    SortedMap<Member, EpochState> told =
        election
            .past()
            .orElseThrow(() -> new IllegalArgumentException("a round has no epoch histories"));
    Round next = Round.of(id, election, told, start, rules);
    boolean leads = next.leader().equals(self);
    progress =
        RoundProgress.of(
            next, leads ? Optional.of(new EpochLeader(next, now, out)) : Optional.empty());
    acks.retain(next.members());
    deferral.roundBegins();
    waiver = Optional.of(new OwnWaiver(self, next, acks, out));
    absentees.roundBegins(next.members(), election.revision());
    counted = false;
    out.accept(new Command.ReadVotes(++asked));
    record = record.promising(next.number());
    owed = true;
    persistRecord();
    unanswered.inherit(next);
  }

  /**
   * The version up to which this node's tree equals the leader's; empty if unknown, as for a tree
   * without epochs.
   */
  public Optional<Long> commonVersion() {
    return progress
        .round()
        .flatMap(now -> record.common(treeVersion.getAsLong(), now.past(), now.start()));
  }

  /** Adopts the leader's tree, and returns the record to store with it. */
  public Optional<RowChange> adopt() {
    return progress
        .round()
        .map(now -> {
          record = record.adopting(now.past());
          return new RowChange.Epoch(record.encode());
        });
  }

  /**
   * Handles the leader's OPEN, once this node has the leader's tree.
   *
   * @return this node's requests that did not take effect and must be resent
   */
  public List<SentRequest> opened(byte[] payload) {
    if (progress.round().isEmpty()) {
      return List.of();
    }
    Round round = progress.round().get();
    if (!progress.entered()) {
      Opening opening = Opening.parse(payload).orElse(new Opening(0, 0));
      record = record.entering(round.past(), round.era(opening.majorityOf()));
      persistRecord();
      unbroken &= mayContinueEpoch();
    }
    progress = progress.opened();
    deferral.end();
    owed = true;
    joining = quorate && !discontinued;
    absentees.epochOpened();
    return unordered.decide(
        round,
        id ->
            unanswered.unknown(
                id,
                "the other nodes formed a quorum without this node before the change was confirmed"));
  }

  /** Handles the leader's CLOSED. */
  public void closed() {
    progress = progress.closed();
    giveUp("quorum was lost before a majority of nodes had stored the change");
  }

  /** A change is about to be applied in the open epoch. */
  public void applying(Member sender) {
    progress = progress.applying();
    owed |= !sender.equals(self);
    deferral.applying(sender, progress.position());
  }

  private void persistRecord() {
    out.accept(new Command.Persist(List.of(new RowChange.Epoch(record.encode()))));
  }

  // ---- answers

  /** A request's change was applied here. */
  @Override
  public void answer(long id, Outcome outcome) {
    if (!progress.open() || !rules.awaitsMajority()) {
      out.accept(new Command.Complete(id, outcome));
    } else {
      Era era = record.eras().getLast();
      unanswered.add(
          new PendingRequest(id, outcome, progress.position(), era, treeVersion.getAsLong()));
    }
  }

  @Override
  public void refused(long id, Errno errno) {
    out.accept(new Command.Complete(id, new Outcome.Failed(errno)));
  }

  @Override
  public void unordered(SentRequest sent) {
    Optional<Round> ended = progress.round().filter(now -> quorate);
    if (ended.isPresent()) {
      Round now = ended.get();
      unordered.add(sent, now.era(0), progress.entered() ? treeVersion.getAsLong() : now.start());
    } else {
      unknown(sent.id());
    }
  }

  @Override
  public void unknown(long id) {
    if (rules.speaks()) {
      unanswered.unknown(
          id, "the cluster membership changed before the change was applied on this node");
    } else {
      out.accept(new Command.Complete(id, new Outcome.Failed(Errno.EBUSY)));
    }
  }

  // ---- acknowledgements received and sent

  /** Whether a request is answered only after acknowledgements, as it is without pmxcfs. */
  public boolean awaitsAcks() {
    return rules.speaks() && rules.awaitsMajority() && progress.foreign().isEmpty();
  }

  /** Handles a member's {@link Waiver}. */
  public void waived(Member sender, byte[] payload) {
    deferral.received(sender, Waiver.parse(payload));
  }

  /** Whether the next transaction, and thus its acknowledgement, may wait. */
  public boolean defersStoring() {
    return progress.open() && quorate && deferral.lasts();
  }

  /** To be called after each step. */
  public void updateWaiver(Now now) {
    if (progress.open() && quorate) {
      waiver.orElseThrow().observe(unanswered.oldestPosition(), now);
    }
  }

  /** Called when a transaction begins with everything that was submitted for storage. */
  public void storing() {
    writing = Optional.of(submitted());
  }

  private Transaction submitted() {
    long held = progress.entered() ? progress.position() : Ack.NOTHING;
    Transaction all =
        new Transaction(progress.round().map(now -> new Ack(now.id(), now.number(), held)), owed);
    owed = false;
    deferral.transactionBegins();
    return all;
  }

  /** Called when that transaction is on this node's disk; without one, everything submitted. */
  public void stored(Now now) {
    Transaction done = writing.orElseGet(this::submitted);
    writing = Optional.empty();
    progress.round().ifPresent(current -> tell(current, done));
    diskAdvanced(now);
  }

  /**
   * Other members wait for this node's acknowledgement only if it covers their changes or the epoch
   * itself.
   */
  private void tell(Round current, Transaction done) {
    if (done.ack().filter(ack -> ack.round().equals(current.id())).isEmpty()) {
      return;
    }
    Ack ack = done.ack().get();
    acks.put(self, ack);
    if (done.owed() && !progress.said().equals(done.ack()) && current.members().size() > 1) {
      out.accept(new Command.Multicast(Group.ACK, ack.encode()));
    }
    progress = progress.saying(ack);
  }

  /**
   * Resends the last acknowledgement, which members that just joined the acknowledgement group may
   * have missed.
   */
  public void sayAgain() {
    if (progress.round().filter(current -> current.members().size() > 1).isPresent()) {
      progress.said().ifPresent(ack -> out.accept(new Command.Multicast(Group.ACK, ack.encode())));
    }
  }

  /** Handles a member's acknowledgement. */
  public void acknowledged(Member sender, byte[] message, Now now) {
    Optional<Ack> ack = Ack.parse(message);
    if (ack.isPresent() && !sender.equals(self)) {
      acks.put(sender, ack.get());
      diskAdvanced(now);
    }
  }

  /** Once an epoch is open, the leader's decisions depend only on quorum, votes and time. */
  private void diskAdvanced(Now now) {
    if (progress.open()) {
      countAcks();
    } else {
      proceed(now);
    }
  }

  /** Handles a quorum notification; if the members changed, the votes must be reported again. */
  public void quorum(boolean nowQuorate, boolean membersChanged, Now now) {
    quorate = nowQuorate;
    if (!nowQuorate) {
      unbroken = false;
      joining = false;
      lostQuorum = true;
      giveUp("quorum was lost before a majority of nodes had stored the change");
    }
    if (membersChanged) {
      votes = Optional.empty();
      absentees.ringChanged();
    }
    proceed(now);
  }

  /**
   * Handles Corosync's votes.
   *
   * @param answered the number of the last request issued before they were read
   */
  public void votes(Votes told, long answered, Now now) {
    votes = Optional.of(told);
    counted |= answered == asked;
    absentees.counted(answered);
    proceed(now);
  }

  /** Handles a heartbeat of this process that was sent after the one before it had come back. */
  public void heartbeatCameBack() {
    if (absentees.isRecountDue(asked + 1)) {
      out.accept(new Command.ReadVotes(++asked));
    }
  }

  /** Handles a timer tick. */
  public void tick(Now now) {
    deferral.end();
    proceed(now);
  }

  private void proceed(Now now) {
    countAcks();
    progress.leading().ifPresent(leader -> lead(leader, now));
  }

  /**
   * Lowered votes count only if they were read in this round, with all of its members. An outdated
   * report would let a node that was alone before take its own disk for a majority.
   */
  private Votes votesOf(Round current) {
    Votes told = votes.orElseThrow();
    boolean fresh = counted && told.nodes().keySet().containsAll(Round.nodeids(current.members()));
    return fresh ? told : told.unlowered();
  }

  private void countAcks() {
    if (progress.open() && progress.round().isPresent() && votes.isPresent()) {
      Round current = progress.round().get();
      Votes counted = votesOf(current);
      joining |= !rules.has(Safeguard.REGAIN_NEEDS_REQUEST) && hasRegainedQuorum();
      if (joining && hasTakenPart(current, counted)) {
        joining = false;
        unbroken = true;
        device.epochStored();
      }
      unanswered.answer(wanted -> current.safeWith(acks.holders(current, wanted), counted));
    }
  }

  /**
   * Whether no other node can continue an earlier epoch any more. Lowered expected votes do not
   * show that: they open an epoch whatever the absent nodes have done.
   */
  private boolean hasTakenPart(Round current, Votes counted) {
    Set<Member> holders = acks.holders(current, 0);
    return (current.safeWith(holders, counted) || !rules.has(Safeguard.EPOCH_IS_STORED))
        && (mayContinueEpoch() || counted.isMajorityOfConfigured(Round.nodeids(holders)));
  }

  private boolean mayContinueEpoch() {
    return record.eras().getLast().strong() || !rules.has(Safeguard.WEAK_DISCONTINUES);
  }

  private void lead(EpochLeader leader, Now now) {
    if (!rules.needsQuorum()) {
      leader.open(1, now);
    } else if (!quorate) {
      leader.close(now);
    } else if (votes.isPresent()) {
      boolean mayHaveLost = lostQuorum || discontinued || !device.isSteady();
      Round current = progress.round().orElseThrow();
      boolean ofRound = counted && current.isCountedBy(votes.get(), absentees);
      leader.proceed(votesOf(current), ofRound, acks, progress.entered(), mayHaveLost, now);
    }
  }
}
