package org.quorate.ha.fencing.driver;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.OpenEpoch;
import org.quorate.fencing.agent.AgentRunner;
import org.quorate.fencing.agent.FenceConfig;
import org.quorate.fencing.agent.FenceSwitch;
import org.quorate.fencing.lease.SelfFencing;
import org.quorate.fencing.ledger.Absence;
import org.quorate.fencing.ledger.AgentOutcome;
import org.quorate.fencing.ledger.Evidence;
import org.quorate.fencing.ledger.FencePolicy;
import org.quorate.fencing.ledger.Ledger;
import org.quorate.fencing.ledger.LedgerCommand;
import org.quorate.fencing.ledger.LedgerInput;
import org.quorate.fencing.ledger.LedgerMachine;
import org.quorate.fencing.ledger.LinkReachability;
import org.quorate.fencing.ledger.Phase;
import org.quorate.fencing.ledger.ProofScope;
import org.quorate.fencing.ledger.Timestamp;
import org.quorate.ha.LockName;
import org.quorate.ha.fencing.FencingDuty;
import org.quorate.ha.fencing.LeaseStart;
import org.quorate.ha.fencing.Loss;
import org.quorate.ha.fencing.device.DeviceQueue;
import org.quorate.ha.fencing.query.QuerySocket;
import org.quorate.ha.files.FenceStates;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.round.AbsentLocks;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.watch.Cluster;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.config.Sites;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives the ledgers of all other nodes in single-threaded rounds: it feeds in cluster state and
 * agent results, runs agents and writes the ledger files. It performs no blocking reads.
 */
public final class Fencer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Fencer.class);
  private static final Duration IDLE = Duration.ofSeconds(10);

  /** An input for one ledger in the next round. */
  private record Message(NodeName node, LedgerInput input) {}

  /**
   * The data read from the files about a lost node.
   *
   * @param victimEndMs how long it may act, according to its published lease
   * @param unguarded it may run services indefinitely, because no watchdog resets it
   * @param proof in the shared ledger
   * @param reach whether links to it were up when it was found missing
   * @param readAtMs when reading began, on the ledgers' clock
   */
  public record LostNodeFacts(
      OptionalLong victimEndMs,
      boolean unguarded,
      Optional<Loss.PastProof> proof,
      LinkReachability reach,
      long readAtMs) {}

  /**
   * The input of one round.
   *
   * @param info empty while the cluster file system daemon is unavailable, in which case nothing is
   *     decided
   * @param status {@code manager_status}
   * @param unwanted services that are not requested to run
   * @param locks of lost nodes: the manager lock and their own agent locks, with their digests
   * @param leasesCount see {@link FencingDuty.Situation}
   * @param told the data about lost nodes, as read from the tree
   * @param linked the lost nodes that a link still reached when they left
   * @param devices the configured switches, and the storages that can fence a lost node
   * @param onStorage the guests of each lost node whose disks those storages fence
   * @param states which switches are verified, and the delays
   * @param sites of the nodes
   * @param answers of the lost nodes that are alive
   */
  public record Reading(
      Optional<ClusterInfo> info,
      ManagerStatus status,
      Set<ServiceId> unwanted,
      Map<NodeName, Map<LockName, String>> locks,
      boolean leasesCount,
      Map<NodeName, LostNodeFacts> told,
      Set<NodeName> linked,
      FenceConfig devices,
      Map<NodeName, Set<ServiceId>> onStorage,
      FenceStates states,
      Sites sites,
      Map<NodeName, QuerySocket.Answer> answers) {
    private static final Reading NOTHING =
        new Reading(
            Optional.empty(),
            ManagerStatus.empty(),
            Set.of(),
            Map.of(),
            false,
            Map.of(),
            Set.of(),
            FenceConfig.empty(),
            Map.of(),
            FenceStates.NONE,
            Sites.NONE,
            Map.of());

    private LinkReachability reach(NodeName lost) {
      if (linked.contains(lost)) {
        return LinkReachability.SOME;
      }
      LostNodeFacts known = told.get(lost);
      return known == null ? LinkReachability.UNKNOWN : known.reach();
    }

    private Set<String> digests(NodeName lost) {
      return Set.copyOf(locks.getOrDefault(lost, Map.of()).values());
    }
  }

  private record StartRequest(NodeName node, LedgerCommand.RunAgent command) {}

  private record RunKey(NodeName node, long run) {}

  private final NodeName self;
  private final FencePolicy policy;
  private final LedgerMachine machine;
  private final Agents agents;
  private final DeviceProbes probes;
  private final DeviceQueue queue;
  private final LedgerWriter writer;
  private final Supplier<Timestamp> clock;
  private final Runnable wake;
  private final Runnable proofChanged;

  /**
   * The ledger of each other node. A node is added when it is first listed and never removed; each
   * step replaces its ledger.
   */
  private final Map<NodeName, Ledger> ledgers = new TreeMap<>();

  /** Running fence agents. An entry is removed when the agent answers or is cancelled. */
  private final Map<RunKey, AgentRunner.Running> running = new ConcurrentHashMap<>();

  /** Set once, by a thread that does not wait for the round in progress. */
  private volatile boolean closed;

  /**
   * Agents that the ledgers requested in this round; started and cleared at the end of the round.
   */
  private final List<StartRequest> toStart = new ArrayList<>();

  /**
   * Members whose losses from earlier processes were closed. Only grows: each is closed once per
   * process.
   */
  private final Set<NodeName> seenAsMember = new HashSet<>();

  /** Agent results and messages from other threads; each round drains the queue. */
  private final ConcurrentLinkedQueue<Message> inbox = new ConcurrentLinkedQueue<>();

  /** The input of the current or last round; replaced at the start of each round. */
  private volatile Reading read = Reading.NOTHING;

  /** The last fencing duty decision; its memory is the input of the next one. */
  private volatile FencingDuty.Decision duty = FencingDuty.Decision.initial();

  /** From when leases count if there is a quorum device; replaced at the start of each round. */
  private LeaseStart leaseStart = LeaseStart.NONE;

  /** The nodes that are proven off, and the states of their locks to which that applies. */
  private record Proofs(Map<NodeName, ProofScope> off, AbsentLocks locks) {}

  /** For other threads; replaced at the end of each round. */
  private volatile Proofs proofs = new Proofs(Map.of(), AbsentLocks.NONE);

  /**
   * @param wake asks for a round soon
   * @param proofChanged called after {@link #proofs} changed
   */
  public Fencer(
      NodeName self,
      FencePolicy policy,
      Agents agents,
      DeviceQueue queue,
      HaFiles files,
      Supplier<Timestamp> clock,
      Runnable wake,
      Runnable proofChanged) {
    this.self = self;
    this.policy = policy;
    this.machine = new LedgerMachine(self, policy);
    this.agents = agents;
    this.probes = new DeviceProbes(agents);
    this.queue = queue;
    this.writer = new LedgerWriter(files, self);
    this.clock = clock;
    this.wake = wake;
    this.proofChanged = proofChanged;
  }

  /** The proofs known here for the nodes' current absences. May be called at any time. */
  public Map<NodeName, ProofScope> proofs() {
    return proofs.off();
  }

  /** Whether the holder is proven off since its lock has had this digest. */
  public boolean mayBreak(NodeName holder, LockName lock, String digest) {
    Proofs now = proofs;
    return now.off().containsKey(holder) && now.locks().covers(holder, lock, digest);
  }

  /** Inspects the agents of these devices before they are needed; may take seconds. */
  public void learn(FenceConfig devices) {
    agents.learn(devices);
  }

  /** Pre-starts agents for the devices of these nodes, one of which may have to be fenced soon. */
  public void expect(Set<NodeName> nodes) {
    probes.suspect(nodes);
    FenceStates states = read.states();
    agents.expect(
        nodes.stream()
            .flatMap(node ->
                states.config().firstOf(node).stream().filter(states.usable(node)::contains))
            .collect(Collectors.toUnmodifiableSet()));
  }

  /** Prepares the storages for fencing a lost node; may take long. */
  public void prepareStorages() throws IOException {
    agents.prepare();
  }

  /** Whether the node is lost, and may have to be fenced. May be called at any time. */
  public boolean needsProof(NodeName node) {
    return duty.needsProof(node);
  }

  /** Lost nodes that this node must power off. May be called at any time. */
  public Set<NodeName> switchingOff() {
    return duty.toSwitchOff();
  }

  private static boolean mayBeOutdated(ClusterInfo info) {
    return info.epoch().device() && info.epoch().number() == 0 && !info.foreign();
  }

  /** Records that this node acquired the expired agent lock of a lost node, beginning then. */
  public void leaseExpired(NodeName node, long takenMs) {
    inbox.add(
        new Message(
            node, new LedgerInput.LeaseExpired("ha_agent_" + node + "_lock taken", takenMs)));
    wake.run();
  }

  /**
   * One round.
   *
   * @return when the next round is due at the latest
   */
  public Duration round(Reading reading) {
    Timestamp now = clock.get();
    Optional<ClusterInfo> info = reading.info();
    boolean quorate = info.isPresent() && info.get().quorate();
    AbsentLocks absent = proofs.locks().after(reading.locks());
    for (NodeName returned : absent.refreshed()) { // unnoticed, so its absence begins again
      step(returned, new LedgerInput.View(false, false, false, false), now);
    }
    duty =
        FencingDuty.decide(
            duty.memory(),
            new FencingDuty.Situation(
                now.monotonicMs(),
                self,
                quorate,
                info.filter(Fencer::mayBeOutdated).isPresent(),
                info.map(Cluster::nodes).orElse(List.of()),
                reading.status(),
                reading.unwanted(),
                losses(reading),
                reading.leasesCount(),
                reading.sites(),
                reading.answers().entrySet().stream()
                    .collect(Collectors.toMap(Map.Entry::getKey, one -> one.getValue().state()))));
    read = reading;
    OpenEpoch epoch = info.map(ClusterInfo::epoch).orElse(OpenEpoch.NONE);
    leaseStart = leaseStart.seeing(epoch.number(), epoch.formingMs(), now.monotonicMs());
    info.ifPresent(this::addNodes);
    info.filter(ClusterInfo::quorate).ifPresent(this::closeOldLosses);
    for (NodeName node : List.copyOf(ledgers.keySet())) {
      boolean member = info.flatMap(i -> i.node(node)).map(n -> n.member()).orElse(false);
      boolean known = info.flatMap(i -> i.node(node)).isPresent();
      step(node, devices(node, reading), now);
      LostNodeFacts told = duty.byLease().contains(node) ? reading.told().get(node) : null;
      if (epoch.device() && !member) { // first, since the view could let an outdated promise expire
        step(node, promiseInEpoch(told), now);
      }
      step(
          node,
          new LedgerInput.View(
              quorate && known,
              member,
              duty.toSwitchOff().contains(node),
              duty.needed().contains(node),
              reading.reach(node),
              reading.states().delayMs(node),
              duty.wholeHost().contains(node)),
          now);
      if (!epoch.device()) {
        promised(node, told, now);
      }
      QuerySocket.Answer answer = reading.answers().get(node);
      if (answer != null && answer.state() == SelfFencing.DONE) {
        step(node, new LedgerInput.GuestsHeld(answer.askedMs()), now);
      }
    }
    for (Message message = inbox.poll(); message != null; message = inbox.poll()) {
      if (message.input() instanceof LedgerInput.AgentAnswered answer) {
        running.remove(new RunKey(message.node(), answer.run()));
      }
      step(message.node(), message.input(), now);
    }
    ledgers.keySet().stream().toList().forEach(node -> step(node, new LedgerInput.Tick(), now));
    probes.follow(
        ledgers.values().stream()
            .filter(one ->
                !duty.provenBefore().containsKey(one.node())
                    || duty.wholeHost().contains(one.node()))
            .toList(),
        reading.devices());
    run(reading.devices());
    publishProofs(quorate, absent);
    if (quorate) {
      writer.catchUp();
    }
    return pause(now);
  }

  private Map<NodeName, Loss> losses(Reading reading) {
    Set<NodeName> lost = new HashSet<>(reading.locks().keySet());
    lost.addAll(reading.told().keySet());
    Map<NodeName, ProofScope> provenHere = provenHere();
    lost.addAll(provenHere.keySet());
    Map<NodeName, Loss> losses = new TreeMap<>();
    for (NodeName node : lost) {
      LostNodeFacts told = reading.told().get(node);
      losses.put(
          node,
          new Loss(
              reading.locks().getOrDefault(node, Map.of()),
              told != null && told.unguarded(),
              Optional.ofNullable(provenHere.get(node)),
              told != null,
              told == null ? Optional.empty() : told.proof()));
    }
    return losses;
  }

  private Map<NodeName, ProofScope> provenHere() {
    Map<NodeName, ProofScope> scopes = new TreeMap<>();
    ledgers.forEach(
        (node, ledger) -> ledger.provenOff().ifPresent(proof -> scopes.put(node, proof.scope())));
    return scopes;
  }

  private LedgerInput promiseInEpoch(@Nullable LostNodeFacts told) {
    return told == null
        ? new LedgerInput.Promise(OptionalLong.empty())
        : leaseStart.promise(told.victimEndMs(), told.readAtMs());
  }

  /** Ignores data read before the loss: the node may have published a longer lease since. */
  private void promised(NodeName node, @Nullable LostNodeFacts told, Timestamp now) {
    Ledger ledger = ledgers.get(node);
    Absence absence = ledger == null ? null : ledger.absence();
    if (told != null && absence != null && told.readAtMs() > absence.sinceMs()) {
      step(node, new LedgerInput.Promise(told.victimEndMs()), now);
    }
  }

  private void addNodes(ClusterInfo info) {
    info.nodes().stream()
        .map(node -> node.name())
        .filter(node -> !node.equals(self))
        .forEach(node -> ledgers.computeIfAbsent(node, Ledger::of));
  }

  /** Closes a loss that an earlier process recorded for a node that is now a member. */
  private void closeOldLosses(ClusterInfo info) {
    info.nodes().stream()
        .filter(node -> node.member() && !node.name().equals(self))
        .filter(node -> seenAsMember.add(node.name()))
        .forEach(node -> writer.closed(node.name(), List.of()));
  }

  private static LedgerInput devices(NodeName node, Reading reading) {
    return new LedgerInput.Devices(
        reading.devices().of(node).stream()
            .map(one -> reading.states().device(node, one))
            .map(one -> one.fencing(reading.onStorage().getOrDefault(node, Set.of())))
            .toList());
  }

  private void step(NodeName node, LedgerInput input, Timestamp now) {
    Ledger before = ledgers.get(node);
    if (before == null) {
      return;
    }
    LedgerMachine.Step step = machine.step(before, input, now);
    ledgers.put(node, step.ledger());
    for (LedgerCommand command : step.commands()) {
      switch (command) {
        case LedgerCommand.RunAgent run -> toStart.add(new StartRequest(node, run));
        case LedgerCommand.CancelAgent cancel -> cancel(new RunKey(node, cancel.run()));
        case LedgerCommand.Record(Evidence entry) -> record(step.ledger(), entry);
      }
    }
  }

  private void record(Ledger ledger, Evidence entry) {
    LOG.info("{}: {} ({})", ledger.node(), entry.kind().label(), entry.detail());
    switch (entry.kind()) {
      case RETURNED -> writer.closed(ledger.node(), ledger.history().getLast());
      case MEMBERSHIP_LOST -> {
        if (duty.onDuty()
            .contains(ledger.node())) { // otherwise every node would write the same entry
          writer.open(ledger, read.digests(ledger.node()));
        }
      }
      case FENCE_AGENT_OFF, READ_BACK_OFF -> {
        if (ledger.phase() instanceof Phase.ProvenOff) {
          writer.open(ledger, read.digests(ledger.node()));
        } else {
          writer.gather(ledger, read.digests(ledger.node()));
        }
      }
      case STORAGE_FENCE, FENCE_FAILED, LEASE_EXPIRED, GUESTS_HELD, OPERATOR_CONFIRMED, POWER_ON ->
          writer.open(ledger, read.digests(ledger.node()));
    }
  }

  private void run(FenceConfig devices) {
    for (StartRequest request : List.copyOf(toStart)) {
      LedgerCommand.RunAgent run = request.command();
      RunKey key = new RunKey(request.node(), run.run());
      Optional<FenceSwitch> device =
          devices.of(request.node()).stream()
              .filter(one -> one.name().equals(run.device()))
              .findFirst();
      if (device.isEmpty()) {
        answered(key, AgentOutcome.UNKNOWN, "the device was removed from ha/fence.cfg");
      } else {
        inbox.add(new Message(key.node(), new LedgerInput.AgentQueued(key.run())));
        running.put(
            key,
            queue.start(
                device.get(),
                run.action(),
                Duration.ofMillis(run.timeoutMs()),
                () -> tell(key.node(), new LedgerInput.AgentStarted(key.run())),
                result -> {
                  LOG.info(
                      "{}: device {}, action {}: {} after {} ms",
                      key.node(),
                      run.device(),
                      run.action(),
                      result.said(),
                      result.took().toMillis());
                  answered(key, result.said(), result.detail());
                }));
        probes.whenSilent(
            device.get(), () -> tell(key.node(), new LedgerInput.DeviceSilent(key.run())));
      }
    }
    toStart.clear();
    if (closed) {
      cancelAll();
    }
  }

  private void answered(RunKey key, AgentOutcome said, String detail) {
    tell(key.node(), new LedgerInput.AgentAnswered(key.run(), said, detail));
  }

  private void tell(NodeName node, LedgerInput input) {
    inbox.add(new Message(node, input));
    wake.run();
  }

  private void cancel(RunKey key) {
    toStart.removeIf(
        request -> request.node().equals(key.node()) && request.command().run() == key.run());
    AgentRunner.Running agent = running.remove(key);
    if (agent != null) {
      agent.cancel();
    }
  }

  /** Without quorum nothing is decided: a node that was proven off may have returned unnoticed. */
  private void publishProofs(boolean quorate, AbsentLocks absent) {
    Map<NodeName, ProofScope> proven = provenHere();
    if (quorate) {
      duty.provenBefore().forEach((node, scope) -> proven.merge(node, scope, ProofScope::wider));
    }
    boolean changed = !proven.equals(proofs.off());
    proofs = new Proofs(Map.copyOf(proven), absent);
    if (changed) {
      LOG.info("nodes confirmed as fenced: {}", proven.keySet());
      proofChanged.run();
    }
  }

  private Duration pause(Timestamp now) {
    long due = duty.askAgainAtMs().orElse(Long.MAX_VALUE);
    for (Ledger ledger : ledgers.values()) {
      due = Math.min(due, ledger.wakeAtMs(policy));
    }
    long ms = Math.max(0, Math.min(IDLE.toMillis(), due - now.monotonicMs()));
    return Duration.ofMillis(ms);
  }

  private void cancelAll() {
    running.values().forEach(AgentRunner.Running::cancel);
  }

  @Override
  public void close() {
    closed = true;
    cancelAll();
    writer.close();
  }
}
