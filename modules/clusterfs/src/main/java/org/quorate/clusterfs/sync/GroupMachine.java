package org.quorate.clusterfs.sync;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.quorate.clusterfs.Command;
import org.quorate.clusterfs.Command.Level;
import org.quorate.clusterfs.Group;
import org.quorate.clusterfs.Member;
import org.quorate.clusterfs.Now;
import org.quorate.clusterfs.sync.Backlog.LeaderDecision;
import org.quorate.clusterfs.sync.MessageQueue.Queued;
import org.quorate.clusterfs.wire.AppendCounts;
import org.quorate.clusterfs.wire.EpochMessage;
import org.quorate.clusterfs.wire.EpochMessage.Kind;
import org.quorate.clusterfs.wire.Exclusion;
import org.quorate.clusterfs.wire.GroupMessage;
import org.quorate.clusterfs.wire.Header;
import org.quorate.clusterfs.wire.Revision;
import org.quorate.clusterfs.wire.RoundId;
import org.quorate.clusterfs.wire.Turn;
import org.quorate.model.InvalidInput;
import org.quorate.model.io.ErrorText;

/**
 * One node in one group (section 3). Every membership change, leaves included, starts a round: the
 * lowest node sends SYNC_START, every member sends its STATE, each elects the same leader, and the
 * leader sends the others what they lack. TranscriptTest shows such a conversation in plain text;
 * GroupMachineTableTest plays every row of this table:
 *
 * <pre>
 * | mode       | event                                       | next          |
 * |------------|---------------------------------------------|---------------|
 * | START      | joined alone                                | SYNCED        |
 * | START      | joined others                               | START_SYNC    |
 * | START      | membership without this node                | START         |
 * | START_SYNC | SYNC_START                                  | START_SYNC    |
 * | START_SYNC | last STATE, own is the leader's             | SYNCED        |
 * | START_SYNC | last STATE, own is behind                   | UPDATE        |
 * | START_SYNC | STATE of a stranger                         | LEAVE         |
 * | START_SYNC | second STATE of a member                    | LEAVE         |
 * | START_SYNC | UPDATE                                      | LEAVE         |
 * | START_SYNC | any of another round                        | START_SYNC    |
 * | START_SYNC | membership change                           | START_SYNC    |
 * | START_SYNC | message of a stranger                       | LEAVE         |
 * | START_SYNC | exclusion of the only other member          | SYNCED        |
 * | START_SYNC | exclusion of this node                      | LEAVE         |
 * | UPDATE     | UPDATE                                      | UPDATE        |
 * | UPDATE     | UPDATE_COMPLETE, result is the leader's     | SYNCED        |
 * | UPDATE     | UPDATE_COMPLETE, result is not the leader's | LEAVE         |
 * | UPDATE     | STATE                                       | LEAVE         |
 * | UPDATE     | membership change                           | START_SYNC    |
 * | SYNCED     | UPDATE_COMPLETE                             | SYNCED        |
 * | SYNCED     | STATE                                       | SYNCED        |
 * | SYNCED     | VERIFY of the same data                     | SYNCED        |
 * | SYNCED     | VERIFY of other data                        | LEAVE         |
 * | SYNCED     | message this node cannot apply              | LEAVE         |
 * | SYNCED     | malformed message                           | LEAVE         |
 * | SYNCED     | membership change                           | START_SYNC    |
 * | SYNCED     | membership without this node                | LEAVE         |
 * | SYNCED     | exclusion of one of two other members       | START_SYNC    |
 * | SYNCED     | exclusion of this node                      | LEAVE         |
 * | SYNCED     | exclusion of this node by an excluded one   | SYNCED        |
 * | SYNCED     | exclusion of this node among other members  | SYNCED        |
 * | SYNCED     | older protocol                              | SYNCED        |
 * | SYNCED     | newer protocol                              | VERSION_ERROR |
 * | SYNCED     | connection lost                             | START         |
 * | SYNCED     | withdrawn                                   | LEAVE         |
 * | SYNCED     | storage failed                              | ERROR         |
 * | LEAVE      | any message                                 | LEAVE         |
 * | LEAVE      | 5 s after the last attempt                  | START         |
 * | ERROR      | 5 s after the last attempt                  | ERROR         |
 * </pre>
 */
public final class GroupMachine implements Participant {
  private final Group group;
  private final Member self;
  private final Application application;
  private final Consumer<Command> out;
  private final Outgoing outgoing;
  private final Members members;

  /**
   * Local requests whose messages are in flight; completed when the message is delivered or lost.
   */
  private final Requests requests;

  /**
   * Messages that arrived before the last STATE, and later those of members that are not in sync
   * yet (section 3.4).
   */
  private final DeferredMessages deferred;

  /** Messages that came after the last STATE, until they are applied. Ends with the round. */
  private final Changes changes;

  /** The queue of append turns. Reset in each round. */
  private final AppendQueues turns = new AppendQueues();

  private final DelayedAppends delayed = new DelayedAppends();

  private final BatchSupport batches = new BatchSupport();

  private final Exclusions exclusions = new Exclusions();

  /** The hourly comparison; a membership change aborts it. */
  private final Verification verification = new Verification();

  /** This node's state; the table lists the transitions. */
  private Mode mode = Mode.START;

  /** This process has joined, or is joining; {@link #tick} sets it, {@link #detach} clears it. */
  private boolean attached;

  private final Rejoining rejoining = new Rejoining();

  /** The number of membership changes that this process has seen; makes its round ids unique. */
  private int rounds;

  /** The exclusions of this process that it has received; never reset. */
  private int timesExcluded;

  /**
   * The current round's id: this node's own until the lowest node's SYNC_START sets the shared one.
   */
  private RoundId round = RoundId.NONE;

  public GroupMachine(
      Group group,
      Member self,
      Application application,
      RequestOutcomes outcomes,
      Consumer<Command> out) {
    this.group = group;
    this.self = self;
    this.application = application;
    this.out = out;
    this.outgoing = new Outgoing(group, out);
    this.members = new Members(self);
    this.requests = new Requests(outcomes);
    this.deferred = new DeferredMessages(self, requests);
    this.changes = new Changes(self, application, requests, delayed, new ForChanges());
  }

  @Override
  public Mode mode() {
    return mode;
  }

  /** Whether the leader lets no changes through; see {@link Gate}. */
  public boolean closed() {
    return changes.areRefused();
  }

  /** The number of queued messages and requests in flight. */
  public int queued() {
    return deferred.size() + changes.waiting() + requests.size() + turns.size();
  }

  /** Whether a message can be sent now (it may have to wait for the end of a round). */
  public boolean canSend() {
    return attached && mode != Mode.START && !mode.failed();
  }

  /** Whether this node has the lowest id of the group's nodes (pids do not matter). */
  private boolean isLowest() {
    return members.hasLowestNode(self);
  }

  /** The members, without excluded ones; none while this process is not in the group. */
  public List<Member> members() {
    return members.all();
  }

  /** The number of {@link #members}. */
  public int size() {
    return members.size();
  }

  /** How often the members have changed, exclusions included. */
  public int regroupings() {
    return rounds;
  }

  /** How often the other members have excluded this process. */
  public int timesExcluded() {
    return timesExcluded;
  }

  /** Whether the round waits for this member's state, or for its SYNC_START. */
  public boolean awaitsStateOf(Member member) {
    return mode == Mode.START_SYNC && members.owes(member);
  }

  /** Asks all members to continue without a stalled one. */
  public void exclude(Member member, Now now) {
    if (canSend() && exclusions.propose(member)) {
      outgoing.exclude(member, exclusions.membership(), now);
    }
  }

  /** Sends a message that no caller waits for. */
  public void send(int subtype, byte[] payload, Now now) {
    outgoing.change(subtype, payload, now);
  }

  /** Sends a message whose local delivery answers the request {@code id}. */
  public void request(long id, int subtype, byte[] payload, Now now) {
    request(new SentRequest(id, subtype, payload), now);
  }

  private void request(SentRequest request, Now now) {
    requests.await(outgoing.nextCount(), request);
    send(request.subtype(), request.payload(), now);
  }

  /** Whether {@link #batch} may be called now. */
  public BatchSupport.State batchSupport() {
    if (mode != Mode.SYNCED || !changes.areAccepted()) {
      return BatchSupport.State.UNDECIDED;
    }
    return !changes.areFree() && batches.isAnnouncedBy(members.size())
        ? BatchSupport.State.AVAILABLE
        : BatchSupport.State.UNAVAILABLE;
  }

  /** The rules that all members know; valid once their states have arrived. */
  public Revision revision() {
    return batches.revisionOf(members.size());
  }

  /** Like {@link #request}, for a message that is void outside the current round. */
  public void batch(SentRequest request, Now now) {
    batches.sent(outgoing.nextCount());
    requests.await(outgoing.nextCount(), request);
    outgoing.batch(request.subtype(), request.payload(), round, now);
  }

  /** The sync round of the current membership. */
  public RoundId round() {
    return round;
  }

  /** Asks to be the next to append to a file; to be repeated in the next round. */
  public void askForTurn(Turn turn, Now now) {
    outgoing.turn(Kind.TURN, turn, round, now);
  }

  /**
   * Whether it is this node's turn, and everything that was ordered before is applied here. A turn
   * in a round that is not open is worthless: the node may be cut off while the majority appends.
   */
  public boolean hasTurn(Turn turn) {
    return changes.areAccepted()
        && deferred.size() == 0
        && turns.isOn(self, turn, changes.applied());
  }

  /** Like {@link #request}, for a WRITE at the end of a file, in this node's turn. */
  public void append(long id, int subtype, byte[] payload, Now now) {
    delayed.sent(outgoing.nextCount());
    request(id, subtype, payload, now);
  }

  /** Whatever is to be changed in this turn was sent. */
  public void endTurn(Turn turn, Now now) {
    outgoing.turn(Kind.TURN_OVER, turn, round, now);
  }

  /** Joins, or rejoins after the retry interval; starts verifications. */
  @Override
  public void tick(Now now) {
    if (!attached && !mode.isFinal() && rejoining.isDue(now)) {
      join(now);
    }
    if (changes.haveStrayed(now)) {
      leave(Mode.LEAVE, "this node received different changes to /etc/pve than the leader node");
    }
    if (mode == Mode.SYNCED && members.areSettled() && members.size() > 1 && isLowest()) {
      verification
          .due(now)
          .filter(id -> application.checksum().isPresent())
          .ifPresent(id -> outgoing.askToVerify(id, round, now));
    }
  }

  /** Joins at once if this process has left, without the retry interval. */
  public void rejoin(Now now) {
    if (mode == Mode.LEAVE) {
      join(now);
    }
  }

  private void join(Now now) {
    mode = Mode.START;
    attached = true;
    rejoining.attempted(now);
    out.accept(new Command.Join(group));
  }

  /** The connection to the group is lost; waiting callers get an unknown outcome. */
  @Override
  public void lost() {
    rejoining.disconnected(true);
    detach();
    if (!mode.isFinal()) {
      mode = Mode.START;
    }
  }

  /**
   * Suspends applying changes, so waiting callers get an unknown outcome. That includes requests
   * made since the round began, because there will still be no quorum when it ends.
   */
  public void suspend() {
    if (!changes.areFree() || mode != Mode.SYNCED) {
      requests.abandon();
    }
  }

  /** Resumes applying changes once {@link Application#mayApply} is true again. */
  public void resume(Now now) {
    changes.apply(now);
  }

  /** Leaves the group for the others' sake; {@link #tick} joins again. */
  public void withdraw(String reason) {
    leave(Mode.LEAVE, reason);
  }

  /** This node's data can no longer be trusted. */
  public void fail(String reason) {
    leave(Mode.ERROR, reason);
  }

  @Override
  public void multicastFailed(byte[] bytes) {
    Optional<Exclusion> exclusion = Exclusion.parse(bytes);
    if (exclusion.isPresent()) {
      exclusions.notSent(exclusion.get().member());
      return;
    }
    Optional<EpochMessage> own = epochMessage(bytes);
    if (own.filter(message -> message.kind() != Kind.BATCH).isPresent()) {
      leave(Mode.LEAVE, "this node could not send a message that confirms changes to /etc/pve");
      return;
    }
    switch (GroupMessage.parse(own.map(EpochMessage::payload).orElse(bytes))) {
      case GroupMessage.Normal normal -> requests.failed(normal.count());
      case GroupMessage.Update update ->
          log(Level.WARN, "this node could not send its /etc/pve files to the other nodes");
      case GroupMessage.Sync sync ->
          leave(
              Mode.LEAVE, "this node could not send a synchronization message to the other nodes");
    }
  }

  /** A membership change (section 3.1). */
  @Override
  public void change(List<Member> memberList, List<Member> joined, Now now) {
    if (!attached || mode.failed()) {
      return;
    }
    rejoining.disconnected(false);
    exclusions.reset(memberList);
    regroup(memberList, joined, now);
  }

  private void excluded(Member member, Now now) {
    if (member.equals(self)) {
      timesExcluded++;
      leave(Mode.LEAVE, "the other nodes continued without this one, because its daemon stalled");
    } else if (members.include(member)) {
      log(
          Level.WARN,
          "quorate-clusterfs on node "
              + member.nodeid()
              + " does not respond: continuing without it. Check that node's disk and load");
      exclusions.add(member);
      regroup(members.all().stream().filter(one -> !one.equals(member)).toList(), List.of(), now);
    }
  }

  private void regroup(List<Member> memberList, List<Member> joined, Now now) {
    round = new RoundId(++rounds, (int) now.wallSeconds(), self.nodeid(), self.pid());
    verification.forget();
    turns.forget();
    delayed.forgetLists();
    changes.end();
    batches.endRound().forEach(requests::unordered);
    if (!members.areAllIn(memberList)) {
      deferred.doubtOwn(group != Group.DCDB);
    }
    members.become(memberList);
    if (!members.include(self)) {
      if (mode != Mode.START) {
        leave(Mode.LEAVE, "this node is no longer a member of the Corosync process group");
      }
      return;
    }
    if (members.size() > 1) {
      if (!joined.isEmpty()) {
        for (Queued own : deferred.takeOwn()) {
          outgoing.again(own.bytes());
        }
      }
      become(Mode.START_SYNC);
      if (isLowest()) {
        outgoing.start(round, now);
      }
      online();
    } else {
      members.allSynced();
      online();
      alone(now);
    }
  }

  /** A sole member has no states to compare; with epochs it still runs a normal round. */
  private void alone(Now now) {
    Optional<byte[]> past = application.past();
    if (past.isPresent()) {
      delayed.list(self, delayed.own());
      batches.announce(self, Revision.CURRENT);
      members.tellPast(self, past.get());
      members.tellState(self, application.state());
      compare(now);
    } else {
      becomeSynced(now);
    }
  }

  private void online() {
    application.membership(members.nodeids());
  }

  /** An ordered message (section 3.2). */
  @Override
  public void deliver(Member sender, byte[] bytes, Now now) {
    if (!attached || mode.failed() || mode == Mode.START || exclusions.include(sender)) {
      return;
    }
    try {
      long version = Header.parse(bytes).protocolVersion();
      if (version > group.protocolVersion()) {
        leave(
            Mode.VERSION_ERROR,
            "node " + sender.nodeid() + " uses a newer protocol version: upgrade this node");
      } else if (version == group.protocolVersion()) {
        Optional<Exclusion> exclusion = Exclusion.parse(bytes);
        if (exclusion.isEmpty()) {
          receive(sender, GroupMessage.parse(bytes), bytes, now);
        } else if (members.include(sender)
            && exclusion.get().membership() == exclusions.membership()) {
          excluded(exclusion.get().member(), now);
        }
      } else {
        epochMessage(bytes).ifPresent(message -> receiveEpoch(sender, message, now));
      }
    } catch (InvalidInput refused) {
      leave(Mode.LEAVE, ErrorText.describe(refused) + ", from node " + sender.nodeid());
    }
  }

  private void receive(Member sender, GroupMessage message, byte[] bytes, Now now) {
    switch (message) {
      case GroupMessage.Normal normal -> receiveNormal(new Queued(sender, normal, bytes), now);
      case GroupMessage.SyncStart start when mode == Mode.START_SYNC ->
          syncStart(sender, start, now);
      case GroupMessage.Sync sync when sync.round().equals(round) -> receiveSync(sender, sync, now);
      case GroupMessage.Sync otherRound -> {}
    }
  }

  private Optional<EpochMessage> epochMessage(byte[] bytes) {
    return group == Group.DCDB ? EpochMessage.parse(bytes) : Optional.empty();
  }

  private void receiveEpoch(Member sender, EpochMessage message, Now now) {
    if (!message.round().equals(round) || !members.include(sender)) {
      return;
    }
    switch (message.kind()) {
      case STATE -> {
        if (mode == Mode.START_SYNC) {
          members.tellPast(sender, message.payload());
        }
      }
      case APPENDS -> {
        if (mode == Mode.START_SYNC) {
          AppendCounts.parse(message.payload()).ifPresent(counts -> delayed.list(sender, counts));
        }
      }
      case BATCHES -> {
        if (mode == Mode.START_SYNC) {
          batches.announce(sender, Revision.parse(message.payload()));
        }
      }
      case BATCH -> {
        if (!changes.areFree()
            && GroupMessage.parse(message.payload()) instanceof GroupMessage.Normal change) {
          if (sender.equals(self)) {
            batches.arrived(change.count());
          }
          receiveNormal(new Queued(sender, change, message.payload()), now);
        }
      }
      case OPEN -> hear(sender, new LeaderDecision.Pass(Gate.OPEN, message.payload()), now);
      case CLOSED -> hear(sender, new LeaderDecision.Pass(Gate.CLOSED, message.payload()), now);
      case ORDER -> {
        if (sender.equals(self)) {
          changes.heardOwnOrder();
        }
        ChangePosition.parse(message.payload())
            .ifPresent(to -> hear(sender, new LeaderDecision.Order(to), now));
      }
      case WAIVER -> application.waived(sender, message.payload());
      case TURN ->
          Turn.parse(message.payload())
              .ifPresent(turn -> turns.asked(sender, turn, changes.delivered()));
      case TURN_OVER ->
          Turn.parse(message.payload())
              .ifPresent(turn -> turns.over(sender, turn, changes.delivered()));
    }
  }

  private void hear(Member sender, LeaderDecision decision, Now now) {
    if (members.areLedBy(sender)) {
      changes.hear(decision, now);
    }
  }

  private void receiveNormal(Queued queued, Now now) {
    if (mode != Mode.SYNCED && !members.include(queued.sender())) {
      leave(
          Mode.LEAVE,
          "received a message from node "
              + queued.sender().nodeid()
              + ", which is not a member of the Corosync process group");
    } else if (mode == Mode.START_SYNC) {
      deferred.add(queued);
    } else {
      changes.add(queued);
      changes.apply(now);
    }
  }

  private void syncStart(Member sender, GroupMessage.SyncStart start, Now now) {
    if (!members.hasLowestNode(sender)) {
      log(
          Level.WARN,
          "node "
              + sender.nodeid()
              + " started a synchronization, but only the node with the lowest node ID may start one");
    }
    round = start.round();
    members.ask();
    batches.forgetMembers();
    delayed.forgetLists();
    Optional<byte[]> past = application.past();
    if (past.isPresent()) {
      outgoing.announceBatches(round, now);
      outgoing.appends(delayed.own(), round, now);
      outgoing.past(past.get(), round, now);
    }
    outgoing.state(application.state(), round, now);
  }

  private void receiveSync(Member sender, GroupMessage.Sync sync, Now now) {
    switch (mode) {
      case START_SYNC -> {
        switch (sync) {
          case GroupMessage.State state -> collect(sender, state, now);
          case GroupMessage.VerifyRequest late -> {}
          case GroupMessage.Verify late -> {}
          case GroupMessage.Sync other -> leave(Mode.LEAVE, unexpected(sender, other));
        }
      }
      case UPDATE -> {
        switch (sync) {
          case GroupMessage.Update update -> application.update(update.payload());
          case GroupMessage.UpdateComplete complete -> commit(now);
          case GroupMessage.VerifyRequest early -> {}
          case GroupMessage.Verify early -> {}
          case GroupMessage.Sync other -> leave(Mode.LEAVE, unexpected(sender, other));
        }
      }
      case SYNCED -> {
        switch (sync) {
          case GroupMessage.UpdateComplete complete -> settle(now);
          case GroupMessage.VerifyRequest request -> verify(sender, request, now);
          case GroupMessage.Verify verify -> compare(verify);
          case GroupMessage.Sync known -> {}
        }
      }
      case START, LEAVE, VERSION_ERROR, ERROR -> {}
    }
  }

  private static String unexpected(Member sender, GroupMessage.Sync sync) {
    return "received an unexpected "
        + sync.getClass().getSimpleName()
        + " message from node "
        + sender.nodeid();
  }

  private void collect(Member sender, GroupMessage.State state, Now now) {
    if (!members.tellState(sender, state.payload())) {
      leave(Mode.LEAVE, unexpected(sender, state));
      return;
    }
    if (members.haveAllTold()) {
      compare(now);
    }
  }

  /** Compares the states once all have arrived. */
  private void compare(Now now) {
    Application.Round decided =
        application.round(round, members.takeStates(), members.pasts(), revision(), now);
    members.decide(decided);
    changes.begin(decided.gated());
    if (members.amLeader() && members.size() > 1) {
      outgoing.updates(decided.updates(), round, now);
    }
    if (members.amSynced()) {
      becomeSynced(now);
    } else {
      become(Mode.UPDATE);
      takeQueue();
    }
  }

  private void commit(Now now) {
    rejoining.adopting();
    application.commit(now); // throws if it rejects the data
    become(Mode.SYNCED);
    application.synced(now);
    settle(now);
  }

  /** After the update, applies the deferred messages in arrival order. */
  private void settle(Now now) {
    members.allSynced();
    takeQueue();
    changes.apply(now);
  }

  private void becomeSynced(Now now) {
    become(Mode.SYNCED);
    application.synced(now);
    takeQueue();
    changes.apply(now);
  }

  /** Section 3.4: without epochs, messages from unsynced senders keep waiting, in order. */
  private void takeQueue() {
    for (Queued queued : deferred.take()) {
      if (!members.include(queued.sender())) {
        continue;
      }
      if (changes.areFree() && !members.isSynced(queued.sender())) {
        deferred.add(queued);
      } else {
        changes.add(queued);
      }
    }
  }

  private void verify(Member sender, GroupMessage.VerifyRequest request, Now now) {
    if (!members.areSettled() || !changes.areApplied()) {
      return;
    }
    application
        .checksum()
        .ifPresent(own -> {
          verification.remember(request, own);
          if (sender.equals(self)) {
            outgoing.verify(request, own, now);
          }
        });
  }

  private void compare(GroupMessage.Verify verify) {
    if (verification.differs(verify)) {
      leave(Mode.LEAVE, "this node's data differs from the cluster's (wrong checksum)");
    }
  }

  private void become(Mode next) {
    if (next == Mode.SYNCED) {
      rejoining.synced();
    }
    if (next != mode) {
      log(Level.INFO, mode + " -> " + next + " with " + members.size() + " members");
    }
    mode = next;
  }

  private void leave(Mode failure, String reason) {
    if (mode.failed() && mode.compareTo(failure) >= 0) {
      return;
    }
    log(Level.ERROR, "leaving the Corosync process group: " + reason);
    mode = failure;
    if (attached) {
      out.accept(new Command.Leave(group));
    }
    detach();
    if (failure.isFinal()) {
      out.accept(new Command.Fatal(group.groupName() + ": " + reason));
    }
  }

  private void detach() {
    attached = false;
    members.become(List.of());
    exclusions.reset(List.of());
    deferred.forget();
    turns.forget();
    changes.forget();
    requests.abandon();
    application.left();
  }

  private void log(Level level, String text) {
    out.accept(new Command.LogLine(level, group.groupName() + ": " + text));
  }

  /** The view of this machine that the changes use. */
  private final class ForChanges implements Changes.Machine {
    @Override
    public boolean isSynced() {
      return mode == Mode.SYNCED;
    }

    @Override
    public boolean isLeader() {
      return members.amLeader();
    }

    @Override
    public int memberCount() {
      return members.size();
    }

    @Override
    public void tellOrder(ChangePosition upTo, Now now) {
      outgoing.order(upTo, round, now);
    }

    @Override
    public void sendAgain(SentRequest sent, Now now) {
      request(sent, now);
    }

    @Override
    public void leave(String reason) {
      GroupMachine.this.leave(Mode.LEAVE, reason);
    }

    @Override
    public void log(Level level, String text) {
      GroupMachine.this.log(level, text);
    }
  }
}
