package org.quorate.simulator.ha.world;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.quorate.fencing.ledger.ProofScope;
import org.quorate.ha.Answers;
import org.quorate.ha.CommandBatch;
import org.quorate.ha.LockName;
import org.quorate.ha.Question;
import org.quorate.ha.crm.CrmMemory;
import org.quorate.ha.lrm.LrmMemory;
import org.quorate.ha.lrm.ShutdownRequest;
import org.quorate.ha.round.LeaseRules;
import org.quorate.model.NodeName;

/**
 * A node's running HA daemon: the real machines, with simulated counterparts of the adapters in
 * {@code ha.daemon}, {@code ha.locks} and {@code ha.watchdog}.
 */
final class HaProcess {
  /** The timeout of a file access; a write may still take effect. */
  static final long FILE_LIMIT_MS = 10_000;

  /** The longest delay from a change to the round that it triggers. */
  private static final int WAKE_MAX_MS = 60;

  /** The same delay where files are polled for changes. */
  private static final int LOOK_MAX_MS = 560;

  /** The interval between rounds when locks are refreshed beside them, unless that is longer. */
  private static final long ROUND_MS = 5_000;

  private static final long BLOCKED_LOOK_MS = 100;

  /** The shutdown timeout, after which the supervisor kills the daemon. */
  private static final long SHUTDOWN_MAX_MS = 80_000;

  private static final long SHUTDOWN_LOOK_MS = 200;
  private static final int READMISSION_MAX_MS = 1_000;
  private static final long STORAGE_LOOK_MS = 10_000;

  final SimNode node;
  final World world;
  final Profile profile;
  final NodeLocks locks = new NodeLocks(this);
  private final CrmLoop crm;
  private final LrmLoop lrm;
  final FencingLoop fencing;
  final HoldLoop holds;

  private @Nullable ShutdownRequest shutdown;
  private boolean stopsCrm;
  private Terms terms = Terms.COMPATIBLE;
  private boolean told;
  private boolean ownLossClosed;

  HaProcess(SimNode node) {
    this.node = node;
    this.world = node.world;
    this.profile = node.profile();
    this.fencing = new FencingLoop(this);
    this.crm = new CrmLoop(this);
    this.lrm = new LrmLoop(this);
    this.holds = new HoldLoop(this, lrm::wake);
  }

  void start() {
    closeOwnLoss();
    lookAtStorage();
    if (profile == Profile.FAST) {
      fencing.start();
    }
    holds.start();
    crm.start();
    lrm.start();
  }

  /** Quorate, and with this node's own old loss closed; see {@code ha.daemon.OwnLedger}. */
  boolean quorate() {
    return node.quorate() && ownLossClosed;
  }

  /** Whether its tree is that of the cluster, or at least of its partition. */
  boolean isFresh() {
    return node.synced() || !node.quorate();
  }

  private void closeOwnLoss() {
    if (!node.quorate()) {
      ownLossClosed = false;
    } else if (!node.synced()) {
      return;
    } else if (world.storage.refuses(node.name)) {
      ownLossClosed = false;
      askForReadmission();
    } else if (profile == Profile.COMPATIBLE || !node.tree.proofs().containsKey(node.name)) {
      ownLossClosed = true;
    } else if (!ownLossClosed) {
      write(
          new Tree.Write.CloseLoss(node.name),
          done -> {
            if (done) {
              ownLossClosed = true;
              crm.wake();
              lrm.wake();
            } else {
              later(SHUTDOWN_LOOK_MS, this::closeOwnLoss);
            }
          });
    }
  }

  /**
   * This node's guests have failed over, so they must be stopped before the storage readmits it.
   */
  private void askForReadmission() {
    if (world.brokenRules.endsGuestsBeforeReadmission() && !stopAllGuests()) {
      later(SHUTDOWN_LOOK_MS, this::closeOwnLoss);
      return;
    }
    world.schedule.after(
        world.between(1, READMISSION_MAX_MS), () -> world.storage.readmit(node.name));
    later(READMISSION_MAX_MS + 1, this::closeOwnLoss);
  }

  private boolean stopAllGuests() {
    holds.discardAll("its node was fenced at the storage");
    return node.stopGuestsExcept(Set.of());
  }

  /** A request to fence this node from the storage may arrive after it has returned. */
  private void lookAtStorage() {
    if (ownLossClosed && world.storage.refuses(node.name)) {
      closeOwnLoss();
    }
    later(STORAGE_LOOK_MS, this::lookAtStorage);
  }

  /** The terms that this daemon should use, from what it sees while quorate. */
  private Terms wanted() {
    if (profile == Profile.COMPATIBLE) {
      return Terms.COMPATIBLE;
    }
    if (world.around.proxmoxVe()) {
      return Terms.beside(world.around.witness(), !node.seesForeignManagers());
    }
    if (node.seesForeigners()) {
      return Terms.MIXED;
    }
    return world.around.witness() && world.brokenRules.outlastsTheWitness()
        ? Terms.WITH_WITNESS
        : Terms.FAST;
  }

  /** Chooses the terms again; they take effect immediately, or once the others can read them. */
  Terms lookAtTerms() {
    Terms wanted = wanted();
    if (LeaseRules.countsAtOnce(terms().map(Terms::lease), wanted.lease(), wanted.promiseMs())) {
      terms = wanted;
    }
    return wanted;
  }

  /** The others can read these terms. */
  void termsTold(Terms read) {
    terms = read;
    told = true;
  }

  /** The terms in effect; none until they are published. */
  Optional<Terms> terms() {
    return told || profile == Profile.COMPATIBLE ? Optional.of(terms) : Optional.empty();
  }

  /** Reports to the watchdog that the lock was refreshed. */
  boolean show(Watchdog.Client client, LockName lock) {
    return terms().isPresent() && node.watchdog.show(client, locks.ageMs(lock), terms);
  }

  /** The interval between rounds, short enough to refresh locks in time. */
  long period() {
    return world.cluster.mayStall() ? Math.max(ROUND_MS, renewMs()) : renewMs();
  }

  long renewMs() {
    return terms.lease().renewMs();
  }

  boolean actsAsMaster() {
    return crm.actsAsMaster();
  }

  boolean managesUnchecked() {
    return crm.watchdog.wroteUnchecked();
  }

  Optional<CrmMemory> crmMemory() {
    return crm.memoryBetweenRounds();
  }

  Optional<LrmMemory> lrmMemory() {
    return lrm.memoryBetweenRounds();
  }

  @Nullable ShutdownRequest shutdown() {
    return shutdown;
  }

  boolean stopsCrm() {
    return stopsCrm;
  }

  void shutDown(ShutdownRequest request) {
    shutdown = request;
    if (node.isShuttingDown()) {
      holds.shutDown();
    }
    awaitEnd(request, world.schedule.nowMs());
  }

  private void awaitEnd(ShutdownRequest request, long beganMs) {
    long waitedMs = world.schedule.nowMs() - beganMs;
    stopsCrm |= request.stopsCrm(lrm.ended(), waitedMs, SHUTDOWN_MAX_MS);
    if (crm.ended() && lrm.ended() || waitedMs > SHUTDOWN_MAX_MS) {
      node.daemonEnded(request);
      return;
    }
    crm.wake();
    lrm.wake();
    later(SHUTDOWN_LOOK_MS * 5, () -> awaitEnd(request, beganMs));
  }

  /** Continues after the delay and after any pause, if this process is still alive. */
  void later(long delayMs, Runnable what) {
    world.schedule.after(
        delayMs,
        () -> {
          if (node.runs(this)) {
            if (node.pausedForMs() > 0) {
              later(node.pausedForMs(), what);
            } else if (!node.isInterrupted()) {
              what.run();
            } else {
              later(node.pausedForMs(), what); // dropped if the process is dead
            }
          }
        });
  }

  void membershipChanged() {
    var unused = holds.disturbances();
    closeOwnLoss();
    lrm.membershipChanged();
    if (profile == Profile.FAST) {
      later(
          world.between(1, WAKE_MAX_MS),
          () -> {
            fencing.observe();
            crm.wake();
            lrm.wake();
          });
    }
  }

  void treeChanged(Tree before, Tree now) {
    if (profile == Profile.FAST) {
      int seenWithinMs = world.around.proxmoxVe() ? LOOK_MAX_MS : WAKE_MAX_MS;
      if (now.services() != before.services()) {
        holds.wake();
      }
      if (now.proofs() != before.proofs()) {
        later(world.between(1, seenWithinMs), fencing::observe);
      }
      if (now.managerStatus() != before.managerStatus()) {
        later(world.between(1, seenWithinMs), lrm::statusMayHaveChanged);
      }
      if (now.lrmStatuses() != before.lrmStatuses()) {
        later(world.between(1, seenWithinMs), crm::resultsMayHaveChanged);
      }
    }
  }

  void proofChanged() {
    crm.wake();
  }

  Map<NodeName, ProofScope> provenOff() {
    Set<NodeName> absent = new TreeSet<>();
    node.readNodes().stream().filter(n -> !n.member()).forEach(n -> absent.add(n.name()));
    return world.brokenRules.provenOff(fencing.provenOff(), absent);
  }

  /** Reads files; the read fails or times out when the file system has a fault. */
  void read(Runnable then, Runnable failed) {
    if (node.filesFail()) {
      later(1, failed);
    } else if (node.filesSlowMs() > FILE_LIMIT_MS) {
      later(FILE_LIMIT_MS, failed);
    } else {
      later(node.filesSlowMs(), () -> readWithin(FILE_LIMIT_MS, then, failed));
    }
  }

  private void readWithin(long leftMs, Runnable then, Runnable failed) {
    Cluster.Access access = world.cluster.access(node);
    if (access == Cluster.Access.ANSWERED) {
      then.run();
    } else if (access == Cluster.Access.FAILED || leftMs <= 0) {
      failed.run();
    } else {
      later(BLOCKED_LOOK_MS, () -> readWithin(leftMs - BLOCKED_LOOK_MS, then, failed));
    }
  }

  /** Writes; the result is also false when the outcome is unknown. */
  void write(Tree.Write write, Consumer<Boolean> answer) {
    long slowMs = node.filesSlowMs();
    if (node.filesFail() || node.isDiskFull()) {
      later(1, () -> answer.accept(false));
    } else if (node.holdsUp(write, () -> world.cluster.write(node, write, late -> {}))) {
      later(FILE_LIMIT_MS, () -> answer.accept(false));
    } else if (slowMs > FILE_LIMIT_MS) {
      long boot = node.boots();
      world.schedule.after(
          slowMs,
          () -> {
            if (node.boots() == boot) {
              world.cluster.write(node, write, late -> {});
            }
          });
      later(FILE_LIMIT_MS, () -> answer.accept(false));
    } else {
      later(
          slowMs,
          () -> world.cluster.write(node, write, done -> later(0, () -> answer.accept(done))));
    }
  }

  /** Writes on the condition that this node holds the lock, where the file system checks that. */
  void writeHolding(LockName lock, Tree.Write write, Consumer<Boolean> answer) {
    boolean checked = world.checksLocks() && world.brokenRules.writesDependOnLocks();
    write(checked ? new Tree.Write.Holding(lock, node.name, write) : write, answer);
  }

  /** Answers a machine's question. */
  void answer(Question question, Answers answers, Consumer<Answers> next) {
    switch (question) {
      case Question.TakeLock(LockName lock, Set<NodeName> breakIfHeldBy) ->
          locks.take(lock, breakIfHeldBy, held -> next.accept(answers.with(lock, held)));
      case Question.TakeCommandLines() -> takeCommands(batch -> next.accept(answers.with(batch)));
      case Question.DoJob ignored ->
          throw new IllegalStateException("jobs run beside the rounds here");
    }
  }

  private void takeCommands(Consumer<CommandBatch> taken) {
    if (!node.tree.commands().batch().isEmpty()) {
      taken.accept(batch());
    } else if (node.tree.commands().waiting().isEmpty()) {
      taken.accept(CommandBatch.NONE);
    } else {
      crm.watchdog.write(
          new Tree.Write.TakeCommands("%016x".formatted(world.entropy())),
          done -> taken.accept(done ? batch() : CommandBatch.NONE));
    }
  }

  private CommandBatch batch() {
    Tree.Commands commands = node.tree.commands();
    List<String> lines = commands.taken().stream().map(Line::text).toList();
    return world.brokenRules.commands(new CommandBatch(commands.batch(), lines));
  }
}
