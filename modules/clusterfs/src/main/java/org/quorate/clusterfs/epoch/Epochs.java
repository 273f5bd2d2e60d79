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
 *   <li>When the members of a round know each other's past, each promises the round's epoch number
 *       on disk and says so ({@link Ack}, in the group of acknowledgements).
 *   <li>When enough have promised and there is quorum, the leader says OPEN in the ordered group.
 *       From there each member applies the changes in order and says how far it has them on disk.
 *   <li>A request is answered when members that are a majority have its change on disk.
 *   <li>When the membership changes, what was not answered is looked for in the past of the next
 *       leader: there, not there, or unknown.
 * </ol>
 *
 * <p>The life of a request of this node, which begins when its message is sent. Answered means that
 * its caller hears the result, refused that it was surely not done (EBUSY), unknown that it may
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

  /** Of this node's tree, as it is when asked. */
  private final LongSupplier treeVersion;

  /**
   * What each member last said it has on disk; those of members that left go with {@link #begin}.
   */
  private final Acks acks = new Acks();

  /** Requests applied here whose callers wait; the table tells what ends their waiting. */
  private final UnacknowledgedRequests unanswered;

  /** Requests whose round ended before their order was known; the next OPEN decides about them. */
  private final UnorderedRequests unordered = new UnorderedRequests();

  /**
   * Where this node's tree comes from. Every change of it is given to be stored before anything is
   * said that follows from it.
   */
  private EpochRecord record;

  /** Everything that lasts only as long as the members stay the same. */
  private RoundProgress progress = RoundProgress.NONE;

  /** Corosync's last word, by {@link #quorum}. */
  private boolean quorate;

  /** Quorum was lost since this node told its past; {@link #past} begins anew. */
  private boolean lostQuorum;

  /** This process had quorum ever since its last epoch opened; told to others with the past. */
  private boolean unbroken;

  /** How Corosync counts; empty from a change of its members until it is told anew. */
  private Optional<Votes> votes = Optional.empty();

  /** The number of the last {@link Command.ReadVotes}: each round asks once. */
  private long asked;

  /** The votes are the answer to this round's question; {@link #begin} asks the next. */
  private boolean counted;

  /**
   * Others wait to hear what is on this disk: a promise, the begin of the epoch, or a change of
   * theirs. {@link #stored} tells them and clears it.
   */
  private boolean owed;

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
    this.unanswered = new UnacknowledgedRequests(out);
  }

  public EpochRecord record() {
    return record;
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

  /** What to say before this node's STATE; empty for one that takes no part. */
  public Optional<byte[]> past() {
    lostQuorum = false;
    return rules.speaks()
        ? Optional.of(new EpochState(record, unbroken).encode())
        : Optional.empty();
  }

  /** How many requests wait for a majority's disks, or for the next epoch. */
  public int waiting() {
    return unanswered.size() + unordered.size();
  }

  // ---- rounds

  /** The membership changed: whether what waits was done shows in the next round. */
  public void membershipChanged() {
    unanswered.answerRefused();
    progress = RoundProgress.NONE;
  }

  private void giveUp(String why) {
    unanswered.giveUp(why);
    unordered.giveUp(id -> unanswered.unknown(id, why));
  }

  /**
   * This node left the group, or was thrown out: nobody here will learn what became of what waits.
   */
  public void left() {
    progress = RoundProgress.NONE;
    giveUp("this node left the group before a majority had it on disk");
  }

  /** Some members are not Quorate's: changes belong to no epoch. */
  public void foreignRound(Set<Member> strangers) {
    progress = RoundProgress.beside(new TreeSet<>(Round.nodeids(strangers)));
    giveUp("a member without epoch support joined");
    if (rules.speaks()) {
      out.accept(new Command.LogLine(Level.WARN, DurabilityReasons.foreign(progress.foreign())));
      if (record.comparable()) {
        record = record.withoutEpochs();
        persistRecord();
      }
    }
  }

  /**
   * All members told their past.
   *
   * @param start the version of the leader's tree
   */
  public void begin(RoundId id, Election election, long start, Now now) {
    SortedMap<Member, EpochState> told =
        election
            .past()
            .orElseThrow(() -> new IllegalArgumentException("a round has no epoch histories"));
    Round next = Round.of(id, election, told, start);
    boolean leads = next.leader().equals(self);
    progress =
        RoundProgress.of(
            next, leads ? Optional.of(new EpochLeader(next, now, out)) : Optional.empty());
    acks.retain(next.members());
    counted = false;
    out.accept(new Command.ReadVotes(++asked));
    record = record.promising(next.number());
    owed = true;
    persistRecord();
    unanswered.inherit(next);
  }

  /**
   * The version up to which this node's tree is also the leader's; empty when that is not known, as
   * for a tree without epochs.
   */
  public Optional<Long> commonVersion() {
    return progress
        .round()
        .flatMap(now -> record.common(treeVersion.getAsLong(), now.past(), now.start()));
  }

  /** This node takes over the leader's tree; what is to be stored with it. */
  public Optional<RowChange> adopt() {
    return progress
        .round()
        .map(
            now -> {
              record = record.adopting(now.past());
              return new RowChange.Epoch(record.encode());
            });
  }

  /**
   * The leader said OPEN, and this node has the leader's tree.
   *
   * @return this node's requests that were not done, to be sent again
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
    }
    progress = progress.opened();
    owed = true;
    unbroken = quorate;
    return unordered.decide(
        round, id -> unanswered.unknown(id, "other nodes had continued without this node"));
  }

  /** The leader said CLOSED. */
  public void closed() {
    progress = progress.closed();
    giveUp("quorum was lost before a majority had it on disk");
  }

  /** A change is about to be applied in the open epoch. */
  public void applying(Member sender) {
    progress = progress.applying();
    owed |= !sender.equals(self);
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
      unanswered.unknown(id, "the membership changed before it was applied here");
    } else {
      out.accept(new Command.Complete(id, new Outcome.Failed(Errno.EBUSY)));
    }
  }

  // ---- what the others have, and what they are told

  /** All that was to be stored so far is on this node's disk. */
  public void stored(Now now) {
    progress.round().ifPresent(this::tell);
    proceed(now);
  }

  /** Others wait for this node's word only when it is about their changes, or the epoch itself. */
  private void tell(Round current) {
    long held = progress.entered() ? progress.position() : Ack.NOTHING;
    Ack ack = new Ack(current.id(), current.number(), held);
    acks.put(self, ack);
    if (owed && !progress.said().equals(Optional.of(ack)) && current.members().size() > 1) {
      out.accept(new Command.Multicast(Group.ACK, ack.encode()));
    }
    owed = false;
    progress = progress.saying(ack);
  }

  /** Members joined the group of acknowledgements and may have missed this node's last one. */
  public void sayAgain() {
    if (progress.round().filter(current -> current.members().size() > 1).isPresent()) {
      progress.said().ifPresent(ack -> out.accept(new Command.Multicast(Group.ACK, ack.encode())));
    }
  }

  /** A member told what it has on disk. */
  public void acknowledged(Member sender, byte[] message, Now now) {
    Optional<Ack> ack = Ack.parse(message);
    if (ack.isPresent() && !sender.equals(self)) {
      acks.put(sender, ack.get());
      proceed(now);
    }
  }

  /** Corosync said whether there is quorum; with other members the votes are to be told anew. */
  public void quorum(boolean nowQuorate, boolean membersChanged, Now now) {
    quorate = nowQuorate;
    if (!nowQuorate) {
      unbroken = false;
      lostQuorum = true;
      giveUp("quorum was lost before a majority had it on disk");
    }
    if (membersChanged) {
      votes = Optional.empty();
    }
    proceed(now);
  }

  /**
   * How Corosync counts.
   *
   * @param answered the number of the question that was asked before they were counted
   */
  public void votes(Votes told, long answered, Now now) {
    votes = Optional.of(told);
    counted |= answered == asked;
    proceed(now);
  }

  /** Time passes. */
  public void tick(Now now) {
    proceed(now);
  }

  private void proceed(Now now) {
    if (progress.open() && progress.round().isPresent() && votes.isPresent()) {
      Round current = progress.round().get();
      Votes counted = votes.get();
      unanswered.answer(wanted -> current.safeWith(acks.holders(current, wanted), counted));
    }
    progress.leading().ifPresent(leader -> lead(leader, now));
  }

  private void lead(EpochLeader leader, Now now) {
    if (!rules.needsQuorum()) {
      leader.open(1, now);
    } else if (!quorate) {
      leader.close(now);
    } else if (votes.isPresent()) {
      leader.proceed(votes.get(), counted, acks, progress.entered(), lostQuorum, now);
    }
  }
}
