package org.quorate.simulator.ha.world;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.quorate.fencing.lease.SelfFencing;
import org.quorate.fencing.ledger.Absence;
import org.quorate.fencing.ledger.AgentOutcome;
import org.quorate.fencing.ledger.Evidence;
import org.quorate.fencing.ledger.FenceAction;
import org.quorate.fencing.ledger.FenceDevice;
import org.quorate.fencing.ledger.FencePolicy;
import org.quorate.fencing.ledger.Ledger;
import org.quorate.fencing.ledger.LedgerCommand;
import org.quorate.fencing.ledger.LedgerInput;
import org.quorate.fencing.ledger.LedgerMachine;
import org.quorate.fencing.ledger.LinkReachability;
import org.quorate.fencing.ledger.Phase;
import org.quorate.fencing.ledger.ProofScope;
import org.quorate.fencing.ledger.Timestamp;
import org.quorate.fencing.storage.Reservation;
import org.quorate.ha.LockName;
import org.quorate.ha.NodeReading;
import org.quorate.ha.fencing.FencingDuty;
import org.quorate.ha.fencing.LeaseStart;
import org.quorate.ha.fencing.Loss;
import org.quorate.ha.fencing.StorageFencing;
import org.quorate.ha.round.AbsentLocks;
import org.quorate.ha.status.LrmStatus;
import org.quorate.ha.status.RequestedState;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/** Decides which node is responsible for fencing, and runs one ledger for each other node. */
final class FencingLoop {
  private static final long ROUND_MS = 2_000;
  private static final String STORAGE = "ceph";
  private static final int STORAGE_MAX_MS = 1_500;

  final QuestionLoop questions;
  private final HaProcess process;
  private final World world;
  private final SimNode self;
  private final LedgerMachine machine;
  private final DeviceCheckLoop checks;
  private final Map<NodeName, Ledger> ledgers = new TreeMap<>();
  private FencingDuty.Memory duty = FencingDuty.Memory.initial();
  private Map<NodeName, ProofScope> provenBefore = Map.of();
  private FencingDuty.Decision decided = FencingDuty.Decision.initial();
  private AbsentLocks absentLocks = AbsentLocks.NONE;
  private LeaseStart leaseStart = LeaseStart.NONE;
  private long wakeAtMs = Long.MAX_VALUE;

  FencingLoop(HaProcess process) {
    this.process = process;
    this.world = process.world;
    this.self = process.node;
    this.questions = new QuestionLoop(process);
    this.checks = new DeviceCheckLoop(process);
    this.machine = new LedgerMachine(self.name, FencePolicy.DEFAULT);
    for (SimNode node : world.nodes()) {
      if (node != self) {
        ledgers.put(node.name, Ledger.of(node.name));
      }
    }
  }

  void start() {
    checks.look();
    observe();
    process.later(ROUND_MS, this::start);
  }

  Map<NodeName, ProofScope> provenOff() {
    Map<NodeName, ProofScope> proven = new TreeMap<>(provenBefore);
    ledgers.forEach((node, ledger) ->
        ledger
            .provenOff()
            .ifPresent(proof -> proven.merge(node, proof.scope(), ProofScope::wider)));
    return proven;
  }

  /** Whether a proof that its holder is off applies to this state of the lock. */
  boolean covers(LockName lock, Tree.Lock held) {
    return !world.brokenRules.tiesProofsToLocks()
        || absentLocks.covers(held.holder(), lock, Long.toString(held.digest()));
  }

  boolean needsProof(NodeName node) {
    return decided.needsProof(node);
  }

  void observe() {
    List<NodeReading> nodes = self.readNodes();
    boolean calm =
        nodes.stream().allMatch(NodeReading::member)
            && ledgers.values().stream().allMatch(l -> l.phase() instanceof Phase.Present);
    absentLocks =
        absentLocks.after(
            absent(nodes).stream().collect(Collectors.toMap(node -> node, this::locks)));
    if (world.brokenRules.tiesProofsToLocks()) {
      for (NodeName node : new TreeSet<>(absentLocks.refreshed())) {
        step(node, new LedgerInput.View(false, false, false, false));
      }
    }
    Map<NodeName, QuestionLoop.Answer> answers = questions.valid();
    FencingDuty.Decision decision =
        FencingDuty.decide(
            duty,
            new FencingDuty.Situation(
                self.clock.monotonicMs(),
                self.name,
                self.quorate(),
                world.brokenRules.mayBeOutdated(mayBeOutdated()),
                nodes,
                world.brokenRules.placesOfServices(self.tree.managerStatus(), absent(nodes)),
                unwanted(),
                losses(nodes),
                !self.seesForeigners(),
                world.around.sites(),
                answers.entrySet().stream()
                    .collect(Collectors.toMap(Map.Entry::getKey, one -> one.getValue().state()))));
    duty = world.brokenRules.fencingMemory(decision.memory());
    decided = decision;
    Membership now = self.membership;
    leaseStart =
        now == null || !now.quorate()
            ? LeaseStart.NONE
            : leaseStart.seeing(now.epoch(), now.formingMs(), self.clock.monotonicMs());
    Map<NodeName, ProofScope> before = provenBefore;
    provenBefore = self.quorate() ? decision.provenBefore() : Map.of();
    if (!before.equals(provenBefore)) {
      process.proofChanged();
    }
    if (calm) {
      return;
    }
    for (NodeReading node : nodes) {
      if (!node.name().equals(self.name)) {
        step(node.name(), new LedgerInput.Devices(devices(world.node(node.name()))));
        OptionalLong promise =
            decision.byLease().contains(node.name()) ? promise(node.name()) : OptionalLong.empty();
        if (world.around.witness() && !node.member()) {
          step(node.name(), leaseStart.promise(promise, self.clock.monotonicMs()));
        }
        step(
            node.name(),
            new LedgerInput.View(
                self.quorate(),
                node.member(),
                decision.toSwitchOff().contains(node.name()),
                decision.needed().contains(node.name()),
                reach(),
                0,
                decision.wholeHost().contains(node.name())));
        if (!world.around.witness() && self.synced()) {
          promised(node.name(), promise);
        }
        QuestionLoop.Answer answer = answers.get(node.name());
        if (answer != null && answer.state() == SelfFencing.DONE) {
          step(node.name(), new LedgerInput.GuestsHeld(answer.askedMs()));
        }
        step(node.name(), new LedgerInput.Tick());
      }
    }
    decision.askAgainAtMs().ifPresent(this::wakeAt);
  }

  private boolean mayBeOutdated() {
    return world.around.witness() && (self.membership == null || self.membership.epoch() == 0);
  }

  /** Varies by membership, so that nodes are waited for in some memberships and not in others. */
  private LinkReachability reach() {
    return switch ((int) (self.lastQuorateRing() % 5)) {
      case 0 -> LinkReachability.SOME;
      case 1, 2 -> LinkReachability.UNKNOWN;
      default -> LinkReachability.NONE;
    };
  }

  /** As {@code ha.daemon.FencerRounds} finds them. */
  private List<FenceDevice> devices(SimNode node) {
    List<FenceDevice> devices = new ArrayList<>();
    if (node.bmc.present()) {
      devices.add(
          new FenceDevice(
              "bmc", 1, false, world.brokenRules.deviceVerified(node.bmc.check().verified())));
    }
    boolean storage =
        !world.around.inStorage().isEmpty()
            && node.profile() == Profile.FAST
            && StorageFencing.suffices(
                node.name,
                self.tree.managerStatus(),
                locks(node.name).keySet(),
                guest -> world.brokenRules.isInStorage(world.around.inStorage().contains(guest)));
    if (storage) {
      Set<ServiceId> checked = new TreeSet<>();
      self.tree
          .managerStatus()
          .services()
          .forEach((guest, service) -> {
            if (service.node().equals(node.name) || node.name.equals(service.target())) {
              checked.add(guest);
            }
          });
      devices.add(new FenceDevice(STORAGE, 2, true, true).fencing(checked));
    }
    return devices;
  }

  private void runStorage(NodeName node, FenceAction action, Consumer<AgentOutcome> answer) {
    world.schedule.after(
        world.between(1, STORAGE_MAX_MS),
        () -> {
          if (action == FenceAction.OFF && told().guards()) {
            world.storage.refuse(node);
          }
          answer.accept(told().refuses(node.value()) ? AgentOutcome.OFF : AgentOutcome.ON);
        });
  }

  private Reservation told() {
    return world.brokenRules.reservation(world.storage.reservation());
  }

  private OptionalLong promise(NodeName node) {
    LrmStatus told = self.tree.lrmStatuses().get(node);
    return told == null || told.promise().isEmpty()
        ? OptionalLong.empty()
        : OptionalLong.of(world.brokenRules.promise(told.promise().getAsLong()));
  }

  /** Passes on a promise that was read after the node was lost. */
  private void promised(NodeName node, OptionalLong promise) {
    Absence absence = ledgers.getOrDefault(node, Ledger.of(node)).absence();
    if (absence != null && self.clock.monotonicMs() > absence.sinceMs()) {
      step(node, new LedgerInput.Promise(promise));
    }
  }

  private static Set<NodeName> absent(List<NodeReading> nodes) {
    return nodes.stream()
        .filter(node -> !node.member())
        .map(NodeReading::name)
        .collect(Collectors.toSet());
  }

  private Set<ServiceId> unwanted() {
    return self.tree.services().entrySet().stream()
        .filter(service -> service.getValue().requested() != RequestedState.STARTED)
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  private Map<NodeName, Loss> losses(List<NodeReading> nodes) {
    Map<NodeName, Loss.PastProof> proofs = world.brokenRules.proofs(self.tree.proofs());
    Map<NodeName, Loss> losses = new TreeMap<>();
    for (NodeName node : absent(nodes)) {
      LrmStatus told = self.tree.lrmStatuses().get(node);
      losses.put(
          node,
          new Loss(
              locks(node),
              told != null && told.unguarded(),
              ledgers.getOrDefault(node, Ledger.of(node)).provenOff().map(Phase.ProvenOff::scope),
              self.synced() || !self.quorate(),
              Optional.ofNullable(proofs.get(node))));
    }
    return losses;
  }

  private Map<LockName, String> locks(NodeName holder) {
    Map<LockName, String> locks = new TreeMap<>();
    self.tree
        .locks()
        .forEach((lock, held) -> {
          boolean own = lock.equals(LockName.MANAGER) || lock.equals(LockName.agent(holder));
          if (own && held.holder().equals(holder)) {
            locks.put(lock, Long.toString(held.digest()));
          }
        });
    return locks;
  }

  /** Retries until the others can read it, as the real writer does. */
  private void tell(NodeName lost, Loss.PastProof proof) {
    process.write(
        new Tree.Write.RecordProof(lost, proof),
        done -> {
          if (!done) {
            process.later(ROUND_MS, () -> tell(lost, proof));
          }
        });
  }

  private void step(NodeName node, LedgerInput input) {
    Ledger before = ledgers.getOrDefault(node, Ledger.of(node));
    LedgerMachine.Step step = machine.step(before, input, now());
    ledgers.put(node, step.ledger());
    for (LedgerCommand command : step.commands()) {
      switch (command) {
        case LedgerCommand.RunAgent(long run, String d, var action, long ignored) -> {
          Consumer<AgentOutcome> answered =
              said ->
                  process.later(
                      0,
                      () -> {
                        // A run keeps its configuration; here it would get the answer of a new one.
                        step(node, new LedgerInput.Devices(devices(world.node(node))));
                        step(node, new LedgerInput.AgentAnswered(run, said, d));
                      });
          if (d.equals(STORAGE)) {
            runStorage(node, action, answered);
            continue;
          }
          if (action == FenceAction.OFF) {
            world.witnesses.switchedOff(world, self, world.node(node));
          }
          world.node(node).bmc.run(action, answered);
        }
        case LedgerCommand.CancelAgent ignored -> {}
        case LedgerCommand.Record(var evidence) -> {
          world.tell(() ->
              self.name
                  + " ledger of "
                  + node
                  + ": "
                  + evidence.kind().label()
                  + " "
                  + evidence.detail());
          if (evidence.kind() == Evidence.Kind.RETURNED && self.tree.proofs().containsKey(node)) {
            process.write(new Tree.Write.CloseLoss(node), ignored -> {});
          }
        }
      }
    }
    wakeAt(step.ledger().wakeAtMs(FencePolicy.DEFAULT));
    if (!before.provenOff().equals(step.ledger().provenOff())) {
      if (step.ledger().proven() instanceof Phase.ProvenOff proof) {
        world.witnesses.provenOff(world, self, world.node(node));
        Set<String> locks = Set.copyOf(locks(node).values());
        tell(node, new Loss.PastProof(proof.scope(), locks, world.schedule.nowMs()));
      }
      process.proofChanged();
    }
  }

  private void wakeAt(long atMs) {
    long now = self.clock.monotonicMs();
    if (atMs == Long.MAX_VALUE || (wakeAtMs > now && wakeAtMs <= atMs)) {
      return;
    }
    wakeAtMs = atMs;
    process.later(
        Math.max(1, atMs - now),
        () -> {
          if (wakeAtMs == atMs) {
            wakeAtMs = Long.MAX_VALUE;
            observe();
          }
        });
  }

  private Timestamp now() {
    return new Timestamp(self.clock.monotonicMs(), self.clock.wallSeconds() * 1000);
  }
}
