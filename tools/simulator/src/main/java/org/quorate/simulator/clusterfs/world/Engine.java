package org.quorate.simulator.clusterfs.world;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.quorate.clusterfs.ClusterInfo;
import org.quorate.clusterfs.Command;
import org.quorate.clusterfs.Errno;
import org.quorate.clusterfs.FileChange;
import org.quorate.clusterfs.Group;
import org.quorate.clusterfs.Identity;
import org.quorate.clusterfs.Input;
import org.quorate.clusterfs.Member;
import org.quorate.clusterfs.Now;
import org.quorate.clusterfs.Outcome;
import org.quorate.clusterfs.PendingRows;
import org.quorate.clusterfs.RowChange;
import org.quorate.clusterfs.daemon.TickSchedule;
import org.quorate.clusterfs.machine.ClusterFs;
import org.quorate.clusterfs.wire.Exclusion;
import org.quorate.model.NodeName;

/**
 * The process around the machine, modelled on {@code org.quorate.clusterfs.daemon.Engine}. Queued
 * inputs are stepped as one batch. One transaction at a time is written in the background, unless
 * the machine's answers must wait for it.
 */
public final class Engine {
  private static final int BATCH_MAX = 64;
  private static final int TICK_MS = 1000;
  private static final int ARRIVAL_MAX_MS = 3;
  private static final int STEP_MAX_MS = 1;
  private static final int WRITE_MAX_MS = 1;
  private static final int SYNC_MAX_MS = 5;
  private static final int HUNG_POLL_MS = 250;
  private static final int BULK_WINDOW = 8;
  private static final int BULK_MAX_MS = 6;

  /** Votequorum uses a different thread than the groups, so it is occasionally late. */
  private static final int LATE_QUORUM_MAX_MS = 2500;

  private static final int LATE_QUORUM_PERCENT = 8;
  private static final int VOTES_PERIOD_MS = 2000;

  /** The sources of inputs. Each is ordered, but there is no order between them. */
  private sealed interface Source {
    record Connection(Group group, long number) implements Source {}

    enum Local implements Source {
      QUORUM,
      VOTES,
      ALARM,
      USERS
    }
  }

  private record Bulk(Group group, byte[] message) {}

  private record Arrival(Source source, Input input, Phase phase) {}

  private final World world;
  private final Host host;
  private final Identity identity;
  private final ClusterFs machine;
  private final Rows rows;
  private final long bornMs;

  private final Deque<Arrival> inbox = new ArrayDeque<>();
  private final Map<Object, Long> lastArrivalMs = new LinkedHashMap<>();
  private final Map<Group, Long> connections = new EnumMap<>(Group.class);
  private final Map<Long, Request> waiting = new TreeMap<>();

  // the batch in progress
  private final Deque<Command> commands = new ArrayDeque<>();
  private final PendingRows unstored = new PendingRows();
  private final Deque<Bulk> bulk = new ArrayDeque<>();
  private final List<Command.Complete> ends = new ArrayList<>();
  private int steps;
  private boolean running;
  private boolean toldStored;
  private boolean failed;
  private boolean tickDue;
  private boolean storesFirst;

  /** Whether a transaction has failed; as with {@code FailStopStore}, all later ones do too. */
  private boolean storeStopped;

  /** The state of the transaction in the background. */
  private enum Background {
    NONE,
    WRITING,
    /** The batch cannot end before it. */
    AWAITED,
    STORED,
    FAILED
  }

  private Background background = Background.NONE;

  private boolean alive = true;
  private boolean paused;
  private boolean wokenWhilePaused;
  private boolean gaveUp;
  private boolean quorate;
  private long votesAsked;

  /** Counts the alarms that were set. */
  private long alarms;

  private Phase phase = Phase.NONE;
  private Configuration configuration = new Configuration(Phase.NONE, List.of());

  Engine(World world, Host host) {
    this.world = world;
    this.host = host;
    this.bornMs = world.schedule.nowMs() - world.between(0, 1_000_000);
    this.identity =
        new Identity(
            new NodeName("n" + host.id), host.id, world.nextPid(), "10.0.0." + host.id, true);
    this.rows = host.disk().rows().copy();
    Rows stored = host.disk().rows();
    this.machine =
        new ClusterFs(
            identity, stored.all(), stored.epoch(), world.brokenRules.rules(host.id), now());
    nodesChanged();
    tick();
  }

  // ---- inspection

  public Host host() {
    return host;
  }

  public Member member() {
    return identity.member();
  }

  /** The rows according to the machine: every change that it requested to store. */
  public Rows rows() {
    return rows;
  }

  public ClusterFs machine() {
    return machine;
  }

  /** What its readers see of the cluster. */
  public ClusterInfo info() {
    return machine.view().info();
  }

  /** The quorum state last reported to it. */
  public boolean isQuorate() {
    return quorate;
  }

  /** Nothing is queued or in progress. */
  public boolean isIdle() {
    return !running
        && inbox.isEmpty()
        && waiting.isEmpty()
        && background == Background.NONE
        && !machine.defersStoring();
  }

  public int inboxSize() {
    return inbox.size();
  }

  public int requestsWaiting() {
    return waiting.size();
  }

  /** For how long the oldest unanswered request has waited; 0 without one. */
  public long longestWaitMs() {
    long now = world.schedule.nowMs();
    return waiting.values().stream().mapToLong(asked -> now - asked.invokedMs).max().orElse(0);
  }

  /** It has handled all inputs, but a request is still unanswered. */
  public boolean leavesSomebodyWaiting() {
    return !running
        && inbox.isEmpty()
        && waiting.values().stream().anyMatch(asked -> asked.invokedMs < world.schedule.nowMs());
  }

  /** The machine reported that it needs a restart. */
  public boolean gaveUp() {
    return gaveUp;
  }

  /** The last membership of the configuration group that it received. */
  public Configuration configuration() {
    return configuration;
  }

  /** The phase in which the current input was delivered. */
  public Phase phase() {
    return phase;
  }

  /** A membership of the configuration group; equal on all its members. */
  public record Configuration(Phase phase, List<Member> members) {}

  // ---- inputs

  void arrive(Group group, long connection, Input input, Phase phase) {
    if (input instanceof Input.Delivered said && host.ignores(group, said.message())) {
      return;
    }
    Input understood =
        input instanceof Input.Delivered said
                && !host.knowsBatches
                && Exclusion.parse(said.message()).isPresent()
            ? new Input.Delivered(group, said.sender(), new byte[0]) // malformed
            : input;
    arrive(
        new Source.Connection(group, connection),
        understood,
        world.between(0, ARRIVAL_MAX_MS),
        phase);
  }

  void nodesChanged() {
    NodeList.Version list = host.nodeList();
    arrive(Source.Local.QUORUM, new Input.NodeList("c", list.number(), list.nodes()), 0);
  }

  void quorum(Votes.Standing standing) {
    int late = lateness();
    boolean told = world.brokenRules.quorate(standing.quorate());
    arrive(Source.Local.QUORUM, new Input.QuorumChanged(told, standing.members()), late);
    world.schedule.after(late + lateness(), this::readVotes);
  }

  /** Only the votes have changed, which is noticed at the next poll. */
  void votesChanged() {
    world.schedule.after(world.between(0, VOTES_PERIOD_MS), this::readVotes);
  }

  private int lateness() {
    return world.chance(LATE_QUORUM_PERCENT)
        ? world.between(0, LATE_QUORUM_MAX_MS)
        : world.between(0, ARRIVAL_MAX_MS);
  }

  /** Another thread polls the votes, so the result may be stale when it arrives. */
  private void readVotes() {
    Votes.Standing heard = host.standing();
    if (alive && heard.expected() > 0) {
      arrive(
          Source.Local.VOTES,
          new Input.VotesTold(
              heard.votes(), votesAsked, world.votes.link(host.id, heard.witness())),
          world.between(0, ARRIVAL_MAX_MS));
    }
  }

  void request(Request request) {
    if (request.input instanceof Input.LocalBatch && !host.knowsBatches) {
      request.end(Request.Answer.REFUSED);
      return;
    }
    waiting.put(request.number, request);
    arrive(Source.Local.USERS, request.input, 0);
  }

  private void arrive(Source source, Input input, int delayMs) {
    arrive(source, input, delayMs, Phase.NONE);
  }

  private void arrive(Source source, Input input, int delayMs, Phase during) {
    long at = Math.max(world.schedule.nowMs() + delayMs, lastArrivalMs.getOrDefault(source, 0L));
    lastArrivalMs.put(source, at);
    world.schedule.after(
        at - world.schedule.nowMs(),
        () -> {
          inbox.add(new Arrival(source, input, during));
          wake();
        });
  }

  private void tick() {
    if (alive) {
      tickDue = true;
      wake();
      long wallMs = host.wallSeconds() * 1000 + world.schedule.nowMs() % 1000;
      world.schedule.after(
          world.alignsTicks ? TickSchedule.intervalMillis(wallMs) : TICK_MS, this::tick);
    }
  }

  /** As in the daemon, it replaces the pending alarm. */
  private void setAlarm(long afterMs) {
    long number = ++alarms;
    world.schedule.after(
        afterMs,
        () -> {
          if (number == alarms) {
            arrive(Source.Local.ALARM, new Input.Alarm(), 0);
          }
        });
  }

  // ---- life cycle

  void pause(boolean stopped) {
    paused = stopped;
    if (!stopped && wokenWhilePaused) {
      wokenWhilePaused = false;
      proceed();
    }
    if (!stopped) {
      wake();
    }
  }

  /**
   * SIGKILL or worse: pending requests do not succeed, and a transaction may or may not be stored.
   */
  void die() {
    alive = false;
    for (Group group : Group.values()) {
      host.corosync.leave(group, member());
    }
    List<Request> unanswered = List.copyOf(waiting.values());
    waiting.clear();
    unanswered.forEach(request -> world.answered(this, request, Request.Answer.UNKNOWN));
  }

  // ---- the thread

  private void wake() {
    if (alive && !running && !paused && (tickDue || !inbox.isEmpty() || hasEnded())) {
      running = true;
      later(world.between(0, STEP_MAX_MS));
    }
  }

  private void later(int delayMs) {
    world.schedule.after(delayMs, this::proceed);
  }

  private void proceed() {
    if (!alive) {
      return;
    }
    if (paused) {
      wokenWhilePaused = true;
      return;
    }
    while (true) {
      Command command = commands.poll();
      if (command != null) {
        carryOut(command);
      } else if (tickDue && steps == 0) {
        tickDue = false;
        step(new Input.Tick());
      } else if (!inbox.isEmpty() && steps < BATCH_MAX && !toldStored && !failed) {
        Arrival next = inbox.remove();
        if (isOfNow(next.source())) {
          phase = next.phase();
          step(next.input());
        }
      } else if (hasEnded()) {
        boolean stored = background == Background.STORED;
        background = Background.NONE;
        if (stored) {
          step(new Input.Stored());
        } else {
          storeFailed();
        }
      } else if (background == Background.WRITING) {
        if (!storesFirst) {
          break;
        }
        background = Background.AWAITED;
        return;
      } else if (unstored.wanted() && storesFirst) {
        store(this::storedFirst);
        return;
      } else if (machine.defersStoring()) {
        if (world.brokenRules.acknowledgesDeferred()) {
          step(new Input.Stored());
        } else {
          break;
        }
      } else if (unstored.wanted()) {
        if (world.brokenRules.marksTransactions()) {
          step(new Input.Storing());
        }
        background = Background.WRITING;
        store(this::storedInBackground);
      } else if (steps > 0 && !toldStored && !failed) {
        toldStored = true;
        step(new Input.Stored());
      } else {
        break;
      }
    }
    steps = 0;
    toldStored = false;
    storesFirst = false;
    failed = false;
    running = false;
    List<Command.Complete> ended = List.copyOf(ends);
    ends.clear();
    world.published(host);
    ended.forEach(this::answer);
    wake();
  }

  private boolean isOfNow(Source source) {
    return switch (source) {
      case Source.Connection(Group group, long number) ->
          connections.getOrDefault(group, 0L) == number;
      case Source.Local local -> true;
    };
  }

  private Now now() {
    long ms = world.brokenRules.clockMs(world.schedule.nowMs() - bornMs);
    return new Now(world.wallSeconds(host), ms);
  }

  private void step(Input input) {
    steps++;
    if (input instanceof Input.QuorumChanged told) {
      quorate = told.quorate();
    }
    if (input instanceof Input.GroupChange change && change.group() == Group.DCDB) {
      configuration = new Configuration(phase, change.members());
    }
    long before = rows.hash();
    storesFirst |= machine.answersNeedOwnDisk() || world.brokenRules.waitsForDisk();
    List<Command> wanted = machine.step(input, now());
    storesFirst |= machine.answersNeedOwnDisk();
    world.stepped();
    commands.addAll(wanted);
    for (Command command : wanted) {
      if (command instanceof Command.Persist persist) {
        persist.changes().forEach(rows::apply);
      } else if (command instanceof Command.PersistLater later) {
        later.changes().forEach(rows::apply);
      }
    }
    if (rows.hash() != before) {
      world.changed(this, input);
    }
    if (input instanceof Input.Delivered(Group group, Member _, byte[] message)
        && world.brokenRules.repeats(group)) {
      commands.add(new Command.Multicast(group, message));
    }
    if (world.brokenRules.answersWhenSent()
        && input instanceof Input.LocalRequest request
        && wanted.stream().anyMatch(Command.Multicast.class::isInstance)) {
      ends.add(new Command.Complete(request.id(), new Outcome.Done(0)));
    }
  }

  private void carryOut(Command command) {
    switch (command) {
      case Command.Join(Group group) -> join(group);
      case Command.Leave(Group group) -> {
        connections.merge(group, 1L, Long::sum);
        bulk.removeIf(message -> message.group() == group);
        host.corosync.leave(group, member());
      }
      case Command.Multicast(Group group, byte[] message) -> send(group, message);
      case Command.MulticastBulk(Group group, List<byte[]> messages) -> {
        messages.forEach(message -> bulk.add(new Bulk(group, message)));
        sendBulk();
      }
      case Command.Persist persist -> unstored.now(kept(persist.changes()));
      case Command.PersistLater later -> unstored.later(kept(later.changes()));
      case Command.ReadVotes(long asked) -> {
        votesAsked = asked;
        world.schedule.after(lateness(), this::readVotes);
      }
      case Command.SetAlarm(long afterMillis) -> {
        setAlarm(afterMillis);
        if (world.brokenRules.overwritesAlarms()) {
          setAlarm(afterMillis + TICK_MS);
        }
      }
      case Command.Complete complete -> {
        if (world.brokenRules.answers(complete.outcome())) {
          ends.add(complete);
        }
      }
      case Command.Fatal fatal -> {
        gaveUp = true;
        world.trace(() -> "host " + host.id + ": FATAL " + fatal.reason());
      }
      case Command.LogLine line -> world.trace(() -> "host " + host.id + ": " + line.text());
      case Command.WriteCorosyncConf conf -> host.reload(NodeList.Version.parse(conf.text()));
      case Command.Changed(FileChange change) -> world.applied(this, change);
      case Command.KeepCopy _, Command.Discarded _, Command.InfoChanged _ -> {}
    }
  }

  private List<RowChange> kept(List<RowChange> changes) {
    return changes.stream().filter(change -> world.brokenRules.stores(host.id, change)).toList();
  }

  private void send(Group group, byte[] message) {
    if (host.ignores(group, message)) {
      return;
    }
    if (host.corosync.hasClient(group)) {
      host.corosync.send(new Item.Message(group, member(), message));
    } else {
      long number = connections.getOrDefault(group, 0L);
      arrive(group, number, new Input.MulticastFailed(group, message), Phase.NONE);
    }
  }

  /** The data that a joining member lacks is sent after everything else, one window at a time. */
  private void sendBulk() {
    for (int i = 0; i < BULK_WINDOW && !bulk.isEmpty(); i++) {
      Bulk next = bulk.remove();
      send(next.group(), next.message());
    }
    if (!bulk.isEmpty()) {
      world.schedule.after(
          world.between(1, BULK_MAX_MS),
          () -> {
            if (alive) {
              sendBulk();
            }
          });
    }
  }

  private void join(Group group) {
    long number = connections.merge(group, 1L, Long::sum);
    bulk.removeIf(message -> message.group() == group);
    if (host.corosync.up) {
      host.corosync.join(group, member(), number);
    } else {
      arrive(group, number, new Input.GroupLost(group), Phase.NONE);
    }
  }

  private boolean hasEnded() {
    return background == Background.STORED || background == Background.FAILED;
  }

  private void storedFirst(boolean stored) {
    if (!stored && alive) {
      storeFailed();
    }
    proceed();
  }

  private void storedInBackground(boolean stored) {
    boolean awaited = background == Background.AWAITED;
    background = stored ? Background.STORED : Background.FAILED;
    if (awaited) {
      proceed();
    } else {
      wake();
    }
  }

  /** First the transaction is written, then it is synchronized. */
  private void store(Consumer<Boolean> ended) {
    store(unstored.take(), host.disk(), ended);
  }

  private void store(List<RowChange> transaction, Disk disk, Consumer<Boolean> ended) {
    if (disk.isHung()) {
      if (alive) {
        world.schedule.after(HUNG_POLL_MS, () -> store(transaction, disk, ended));
      }
      return;
    }
    int slow = disk.slowMs() == 0 ? 0 : world.between(disk.leastMs(), disk.slowMs());
    if (slow > 0) {
      world.schedule.after(slow, disk.delay());
    }
    if (disk.isFailing() || storeStopped) {
      storeStopped = true;
      world.schedule.after(world.between(0, WRITE_MAX_MS) + slow, () -> ended.accept(false));
      return;
    }
    world.schedule.after(
        world.between(0, WRITE_MAX_MS),
        () -> {
          if (host.disk() == disk && (alive || world.chance(50))) {
            disk.write(transaction);
          }
        });
    world.schedule.after(
        WRITE_MAX_MS + world.between(0, SYNC_MAX_MS) + slow,
        () -> {
          if (host.disk() == disk && world.brokenRules.syncs()) {
            disk.sync();
          }
          ended.accept(true);
        });
  }

  private void storeFailed() {
    ends.replaceAll(end -> new Command.Complete(end.id(), new Outcome.Failed(Errno.EIO)));
    failed = true;
    step(new Input.PersistFailed("input/output error"));
  }

  private void answer(Command.Complete complete) {
    Request request = waiting.get(complete.id());
    if (request != null) {
      waiting.remove(complete.id());
      world.answered(
          this, request, request.interpret(complete.outcome(), world.brokenRules.rules().speaks()));
    }
  }

  @Override
  public String toString() {
    return "host " + host.id + " (" + rows + ")";
  }
}
