package org.quorate.fencing.ledger;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.quorate.fencing.ledger.DeviceRun.Stage;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/** One step of {@link LedgerMachine}, working on a mutable copy of the ledger's fields. */
final class LedgerStep {
  private final NodeName self;
  private final FencePolicy policy;
  private final Timestamp now;
  private final NodeName node;

  /** The state of the node's absence; changed by this step. */
  private Phase phase;

  /** How this node sees the cluster; replaced by each {@link LedgerInput.View}. */
  LedgerInput.View view;

  /** The node's fence devices as last configured. */
  private List<FenceDevice> devices;

  /**
   * The evidence of the current absence, oldest first; moved to {@link #history} when the absence
   * ends.
   */
  private List<Evidence> evidence;

  /** Evidence of absences that are over. */
  private List<List<Evidence>> history;

  /** The number of the next agent run; increases, so that late results can be recognized. */
  private long nextRun;

  /**
   * When the node went missing, and its lease promise; null while it is a member or the ledger is
   * suspended.
   */
  private @Nullable Absence absence;

  /** The proof for this absence; replaced by a wider one, and reset with {@link #absence}. */
  private Phase.@Nullable ProvenOff proven;

  /**
   * Whether this step found the node missing; the next step, which follows immediately, decides how
   * to proceed.
   */
  private boolean lostNow;

  /** The commands of this step, in order. */
  final List<LedgerCommand> commands = new ArrayList<>();

  LedgerStep(NodeName self, FencePolicy policy, Ledger ledger, Timestamp now) {
    this.self = self;
    this.policy = policy;
    this.now = now;
    this.node = ledger.node();
    this.phase = ledger.phase();
    this.view = ledger.view();
    this.devices = ledger.devices();
    this.evidence = ledger.evidence();
    this.history = ledger.history();
    this.nextRun = ledger.nextRun();
    this.absence = ledger.absence();
    this.proven = ledger.proven();
  }

  Ledger ledger() {
    return new Ledger(node, phase, view, devices, evidence, history, nextRun, absence, proven);
  }

  /**
   * A change of devices cancels the current runs: the old devices may belong to another node by
   * now.
   */
  void devices(List<FenceDevice> known) {
    if (phase instanceof Phase.Fencing fencing && !sameSoFar(fencing, known)) {
      stop(fencing);
      phase = idle();
    }
    devices = known;
  }

  /** Adding or removing a fallback does not disturb the runs in progress. */
  private boolean sameSoFar(Phase.Fencing fencing, List<FenceDevice> known) {
    int priority = fencing.priority();
    return FenceDevice.usable(Ledger.useful(known, view, proven)).stream()
        .filter(device -> device.priority() <= priority)
        .toList()
        .equals(usable().stream().filter(device -> device.priority() <= priority).toList());
  }

  private List<FenceDevice> usable() {
    return FenceDevice.usable(useful());
  }

  private List<FenceDevice> useful() {
    return Ledger.useful(devices, view, proven);
  }

  /** The phase of a lost node while no device is being switched. */
  private Phase idle() {
    return proven == null ? new Phase.Waiting() : proven;
  }

  void queued(long id) {
    change(id, run -> run.until(Long.MAX_VALUE));
  }

  void started(long id) {
    change(id, run -> run.until(now.monotonicMs() + timeoutMs(run)));
  }

  /** A priority with a dead device cannot succeed, so the next one starts beside it. */
  void unreachable(long id) {
    if (phase instanceof Phase.Fencing fencing
        && fencing.runs().stream()
            .anyMatch(run -> run.running() == id && run.device().priority() == fencing.priority())
        && FenceDevice.yieldsIfSilent(useful(), fencing.priority())) {
      phase = level(fencing.level() + 1, fencing.cycles(), now.monotonicMs(), fencing.runs());
    }
  }

  /** Applies to the device whose agent has that number, if it still runs. */
  private void change(long id, UnaryOperator<DeviceRun> change) {
    if (phase instanceof Phase.Fencing fencing) {
      phase =
          fencing.with(
              fencing.runs().stream()
                  .map(run -> run.running() == id ? change.apply(run) : run)
                  .toList());
    }
  }

  private long timeoutMs(DeviceRun run) {
    boolean off = run.stage() instanceof Stage.OffDue || run.stage() instanceof Stage.OffRunning;
    return policy.timeoutMs(run.device(), off ? FenceAction.OFF : FenceAction.STATUS);
  }

  void promised(LedgerInput.Promise promise) {
    if (absence != null) {
      absence = absence.promised(promise);
    }
  }

  void lockTaken(LedgerInput.LeaseExpired lock) {
    if (absence != null && absence.sinceMs() <= lock.takenMs()) {
      leaseEnded(Evidence.Kind.LEASE_EXPIRED, lock.detail());
    }
  }

  /** Like a fence device, whose place it takes, the answer is used only once the delay is over. */
  void guestsHeld(long askedMs) {
    if (absence != null
        && absence.victimEndMs().isPresent()
        && askedMs > Math.max(absence.sinceMs(), absence.leaseFromMs())
        && view.needed()
        && !usable().isEmpty()
        && !(phase instanceof Phase.Settling)) {
      leaseEnded(
          Evidence.Kind.GUESTS_HELD,
          "it confirmed over another network that its lease has ended and its HA guests are held");
    }
  }

  private void leaseEnded(Evidence.Kind kind, String detail) {
    vouched(kind, new Phase.ProvenOff(Proof.LEASE, ProofScope.LEASE, now), detail);
  }

  void confirmed(String user) {
    vouched(
        Evidence.Kind.OPERATOR_CONFIRMED,
        new Phase.ProvenOff(Proof.OPERATOR, ProofScope.HOST, now),
        user);
  }

  /** Records external evidence that is a proof by itself, unless it adds nothing. */
  private void vouched(Evidence.Kind kind, Phase.ProvenOff proof, String detail) {
    if (proven != null && !proof.scope().isWiderThan(proven.scope())) {
      return;
    }
    switch (phase) {
      case Phase.Settling _, Phase.Waiting _, Phase.ProvenOff _ -> prove(kind, proof, detail);
      case Phase.Fencing fencing -> {
        stop(fencing);
        prove(kind, proof, detail);
      }
      case Phase.Present ignored -> {}
      case Phase.Suspended ignored -> {}
    }
  }

  private void prove(Evidence.Kind kind, Phase.ProvenOff proof, String detail) {
    record(kind, detail);
    proven = proof;
    phase = proof;
  }

  void answered(LedgerInput.AgentAnswered answer) {
    if (answer.said() == AgentOutcome.OFF && phase instanceof Phase.Fencing fencing) {
      for (DeviceRun answering : fencing.runs()) {
        if (answering.running() == answer.run()) {
          List<DeviceRun> runs =
              fencing.runs().stream().map(run -> afterOff(run, answering)).toList();
          phase = new Phase.Fencing(fencing.level(), fencing.cycles(), runs, now.monotonicMs());
        }
      }
    }
    change(answer.run(), run -> after(run, answer));
  }

  /**
   * Power supplies must be off at the same time: one that was read before another was switched may
   * have been switched on since, so its last read-back has to begin after that.
   */
  private DeviceRun afterOff(DeviceRun run, DeviceRun answering) {
    if (!(answering.stage() instanceof Stage.OffRunning)
        || run.device().storage()
        || run.device().priority() != answering.device().priority()) {
      return run;
    }
    int allButOne = policy.readBacks() - 1;
    if (run.stage() instanceof Stage.Proven) {
      return new DeviceRun(
          run.device(), new Stage.ReadDue(now.monotonicMs()), run.failures(), allButOne);
    }
    return run.stage() instanceof Stage.ReadRunning && run.offSeen() == allButOne
        ? new DeviceRun(run.device(), run.stage(), run.failures(), allButOne - 1)
        : run;
  }

  private DeviceRun after(DeviceRun run, LedgerInput.AgentAnswered answer) {
    String name = run.device().name();
    boolean wasOff = run.stage() instanceof Stage.OffRunning;
    return switch (answer.said()) {
      case OFF -> {
        if (wasOff) {
          record(Evidence.Kind.FENCE_AGENT_OFF, name);
          yield run.at(new Stage.ReadDue(now.monotonicMs()));
        }
        int seen = run.offSeen() + 1;
        record(Evidence.Kind.READ_BACK_OFF, name + ": " + seen + " of " + policy.readBacks());
        Stage next =
            seen >= policy.readBacks()
                ? new Stage.Proven()
                : new Stage.ReadDue(askedAtMs(run) + policy.readBackGapMs());
        yield new DeviceRun(run.device(), next, run.failures(), seen);
      }
      case ON ->
          failed(
              run,
              run.device().storage()
                  ? "the node may still have write access to the storage"
                  : "the device reports that the power is on");
      case UNKNOWN -> failed(run, answer.detail());
    };
  }

  /** When the current run began; now for a run that is still queued. */
  private long askedAtMs(DeviceRun run) {
    return Math.min(now.monotonicMs(), run.wakeAtMs() - timeoutMs(run));
  }

  private boolean hasFallback(FenceDevice device) {
    return usable().stream().anyMatch(other -> other.priority() > device.priority());
  }

  private DeviceRun failed(DeviceRun run, String why) {
    int failures = run.failures() + 1;
    record(
        Evidence.Kind.FENCE_FAILED,
        "%s: attempt %d of %d: %s"
            .formatted(run.device().name(), failures, policy.attempts(), why));
    boolean slow = now.monotonicMs() - askedAtMs(run) >= policy.patienceMs();
    Stage next =
        failures >= policy.attempts() || slow && hasFallback(run.device())
            ? new Stage.GivenUp()
            : new Stage.OffDue(now.monotonicMs() + policy.backoffAfter(failures));
    return new DeviceRun(run.device(), next, failures, 0);
  }

  /** Applies the transition table until no further transition is due. */
  void advance() {
    for (Phase before = null; before != phase; ) {
      before = phase;
      phase = next();
    }
  }

  private Phase next() {
    if (!view.quorate()) {
      absence = null;
      proven = null;
      if (phase instanceof Phase.Fencing fencing) {
        stop(fencing);
      }
      return phase instanceof Phase.Suspended ? phase : new Phase.Suspended();
    }
    if (view.member()) {
      return returned();
    }
    if (view.needed() && absence != null && absence.leaseEndsAtMs() <= now.monotonicMs()) {
      leaseEnded(Evidence.Kind.LEASE_EXPIRED, leaseStory(absence));
    }
    return switch (phase) {
      case Phase.Present ignored -> lost();
      case Phase.Suspended ignored -> lost();
      case Phase.Settling(long since) ->
          lostNow || now.monotonicMs() - since < policy.settleMs(view)
              ? phase
              : fenceOr(new Phase.Waiting());
      case Phase.Waiting ignored -> fenceOr(phase);
      case Phase.Fencing fencing -> {
        if (mayFence()) {
          yield drive(fencing);
        }
        stop(fencing);
        yield idle();
      }
      case Phase.ProvenOff ignored -> fenceOr(phase);
    };
  }

  private boolean mayFence() {
    return view.onDuty() && lacksProof() && !usable().isEmpty();
  }

  private boolean lacksProof() {
    return proven == null
        ? view.needed() || view.wholeHost()
        : view.wholeHost() && ProofScope.HOST.isWiderThan(proven.scope());
  }

  private String leaseStory(Absence over) {
    return "missing for %.1f s, longer than its lease of %.1f s allows"
        .formatted(
            (now.monotonicMs() - over.leaseFromMs()) / 1000.0,
            over.victimEndMs().orElseThrow() / 1000.0);
  }

  private Phase lost() {
    lostNow = true;
    absence = new Absence(now.monotonicMs(), now.monotonicMs(), OptionalLong.empty());
    if (evidence.isEmpty()) {
      record(Evidence.Kind.MEMBERSHIP_LOST, "left Corosync's quorum membership");
    }
    return new Phase.Settling(now.monotonicMs());
  }

  private Phase returned() {
    absence = null;
    proven = null;
    if (phase instanceof Phase.Fencing fencing) {
      stop(fencing);
    }
    if (!evidence.isEmpty()) {
      record(Evidence.Kind.RETURNED, "rejoined the cluster; earlier fencing evidence is discarded");
      history = closed(history, evidence);
      evidence = List.of();
    }
    return phase instanceof Phase.Present ? phase : new Phase.Present();
  }

  private static List<List<Evidence>> closed(
      List<List<Evidence>> history, List<Evidence> evidence) {
    List<List<Evidence>> longer = new ArrayList<>(history);
    longer.add(evidence);
    return longer.subList(Math.max(0, longer.size() - Ledger.HISTORY_MAX), longer.size());
  }

  private Phase fenceOr(Phase waiting) {
    if (view.onDuty() && lacksProof()) {
      recordUnverified();
    }
    return mayFence() ? level(0, 0, now.monotonicMs(), List.of()) : waiting;
  }

  /** Records once, for the administrator, why configured devices are not used. */
  private void recordUnverified() {
    List<String> names =
        devices.stream().filter(device -> !device.verified()).map(FenceDevice::name).toList();
    String detail = String.join(", ", names) + ": not verified, so not used";
    if (!names.isEmpty() && evidence.stream().noneMatch(entry -> entry.detail().equals(detail))) {
      record(Evidence.Kind.FENCE_FAILED, detail);
    }
  }

  private Phase.Fencing level(int level, int cycles, long atMs, List<DeviceRun> earlier) {
    List<DeviceRun> runs = new ArrayList<>(earlier);
    usable().stream()
        .filter(device -> device.priority() == priorities().get(level))
        .forEach(device -> runs.add(DeviceRun.start(device, atMs)));
    return new Phase.Fencing(level, cycles, runs, atMs);
  }

  private List<Integer> priorities() {
    return usable().stream().map(FenceDevice::priority).distinct().sorted().toList();
  }

  /**
   * Starts due runs, abandons overdue ones, and checks whether a priority has succeeded or failed.
   */
  private Phase drive(Phase.Fencing fencing) {
    for (DeviceRun run : fencing.runs()) {
      List<DeviceRun> peers = peers(fencing.runs(), run);
      if (peers.stream().allMatch(peer -> peer.stage() instanceof Stage.Proven)) {
        stop(fencing);
        proven = proofBy(peers.stream().map(DeviceRun::device).toList());
        return proven;
      }
    }
    List<DeviceRun> runs =
        fencing.runs().stream()
            .map(run ->
                peers(fencing.runs(), run).stream().anyMatch(LedgerStep::givenUp)
                    ? giveUp(run)
                    : drive(run))
            .toList();
    long at = now.monotonicMs();
    if (!runs.equals(fencing.runs())) {
      return fencing.with(runs);
    }
    if (fencing.level() + 1 < priorities().size()) {
      return givenUp(runs.getLast()) || fencing.fallbackAtMs(useful(), policy) <= at
          ? level(fencing.level() + 1, fencing.cycles(), at, runs)
          : fencing;
    }
    return runs.stream().allMatch(LedgerStep::givenUp)
        ? level(0, fencing.cycles() + 1, at + pauseAfterCycle(fencing.cycles()), List.of())
        : fencing;
  }

  /** The proof that these devices of one priority give together. */
  private Phase.ProvenOff proofBy(List<FenceDevice> level) {
    if (!level.stream().allMatch(FenceDevice::storage)) {
      return new Phase.ProvenOff(Proof.FENCE_AGENT, ProofScope.HOST, now);
    }
    Set<ServiceId> guests = new HashSet<>();
    level.forEach(device -> guests.addAll(device.guests()));
    return new Phase.ProvenOff(Proof.STORAGE, new ProofScope.FencedDisks(guests), now);
  }

  /** The runs of the same priority, this one included. */
  private static List<DeviceRun> peers(List<DeviceRun> runs, DeviceRun run) {
    return runs.stream()
        .filter(peer -> peer.device().priority() == run.device().priority())
        .toList();
  }

  private static boolean givenUp(DeviceRun run) {
    return run.stage() instanceof Stage.GivenUp;
  }

  private DeviceRun giveUp(DeviceRun run) {
    if (run.running() >= 0) {
      commands.add(new LedgerCommand.CancelAgent(run.running()));
    }
    return run.at(new Stage.GivenUp());
  }

  private long pauseAfterCycle(int cycles) {
    return policy.backoffAfter(policy.attempts() + cycles);
  }

  private DeviceRun drive(DeviceRun run) {
    long at = now.monotonicMs();
    return switch (run.stage()) {
      case Stage.OffDue(long due) when due <= at ->
          run.at(new Stage.OffRunning(launch(run, FenceAction.OFF), at + timeoutMs(run)));
      case Stage.ReadDue(long due) when due <= at ->
          run.at(new Stage.ReadRunning(launch(run, FenceAction.STATUS), at + timeoutMs(run)));
      case Stage.OffRunning(long id, long deadline) when deadline <= at -> silent(run, id);
      case Stage.ReadRunning(long id, long deadline) when deadline <= at -> silent(run, id);
      case Stage.OffDue ignored -> run;
      case Stage.ReadDue ignored -> run;
      case Stage.OffRunning ignored -> run;
      case Stage.ReadRunning ignored -> run;
      case Stage.Proven ignored -> run;
      case Stage.GivenUp ignored -> run;
    };
  }

  private long launch(DeviceRun run, FenceAction action) {
    long id = nextRun++;
    if (run.device().storage() && action == FenceAction.OFF) {
      record(Evidence.Kind.STORAGE_FENCE, run.device().name());
    }
    commands.add(new LedgerCommand.RunAgent(id, run.device().name(), action, timeoutMs(run)));
    return id;
  }

  private DeviceRun silent(DeviceRun run, long id) {
    commands.add(new LedgerCommand.CancelAgent(id));
    return failed(run, "no response within " + timeoutMs(run) + " ms");
  }

  private void stop(Phase.Fencing fencing) {
    for (DeviceRun run : fencing.runs()) {
      if (run.running() >= 0) {
        commands.add(new LedgerCommand.CancelAgent(run.running()));
      }
    }
  }

  private void record(Evidence.Kind kind, String detail) {
    Evidence entry = new Evidence(kind, now, self, detail);
    evidence = Ledger.append(evidence, entry);
    commands.add(new LedgerCommand.Record(entry));
  }
}
