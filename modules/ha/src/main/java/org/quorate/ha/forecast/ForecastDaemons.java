package org.quorate.ha.forecast;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.Answers;
import org.quorate.ha.LockAnswer;
import org.quorate.ha.LockName;
import org.quorate.ha.Question;
import org.quorate.ha.Step;
import org.quorate.ha.crm.Crm;
import org.quorate.ha.crm.CrmCommand;
import org.quorate.ha.crm.CrmMemory;
import org.quorate.ha.crm.CrmReading;
import org.quorate.ha.crm.CrmState;
import org.quorate.ha.crm.ManagerMemory;
import org.quorate.ha.lrm.FinishedJob;
import org.quorate.ha.lrm.Lrm;
import org.quorate.ha.lrm.LrmCommand;
import org.quorate.ha.lrm.LrmMemory;
import org.quorate.ha.lrm.LrmReading;
import org.quorate.ha.lrm.Remedy;
import org.quorate.ha.placement.Rebalancing;
import org.quorate.ha.status.LrmState;
import org.quorate.ha.status.LrmStatus;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.NodeState;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.config.Workers;

/** The CRM and the LRM of one simulated node, and the time of each one's next round. */
final class ForecastDaemons {

  private final ForecastCluster world;
  private final NodeName node;
  private final LockName agentLock;

  /** Finished jobs not yet passed to the LRM; its next round consumes them. */
  private final List<FinishedJob> finished = new ArrayList<>();

  /** The CRM's memory; replaced by each of its rounds. */
  private CrmMemory crm = CrmMemory.initial();

  /** The LRM's memory; replaced by each of its rounds. */
  private LrmMemory lrm = LrmMemory.initial();

  /** The LRM's last round; null if it did or changed anything. */
  private @Nullable IdleLrmRound idle;

  /** The node's start order state. */
  private ForecastStartOrder order;

  /** When the CRM's next round is due; sooner when it is woken. */
  private long crmAtMs;

  /** When the LRM's next round is due; sooner when it is woken. */
  private long lrmAtMs;

  ForecastDaemons(ForecastCluster world, NodeName node, long firstMs) {
    this.world = world;
    this.node = node;
    this.agentLock = LockName.agent(node);
    this.order = new ForecastStartOrder(world, node);
    this.crmAtMs = firstMs;
    this.lrmAtMs = firstMs;
  }

  ForecastDaemons copy(ForecastCluster copy) {
    ForecastDaemons same = new ForecastDaemons(copy, node, 0);
    same.finished.addAll(finished);
    same.crm = crm;
    same.lrm = lrm;
    same.idle = idle;
    same.order = order.copy(copy);
    same.crmAtMs = crmAtMs;
    same.lrmAtMs = lrmAtMs;
    return same;
  }

  long nextMs() {
    return Math.min(crmAtMs, lrmAtMs);
  }

  void wakeCrm() {
    crmAtMs = Math.min(crmAtMs, world.nowMs + world.pace.reactionMs());
  }

  /** Wakes only a master; other CRMs ignore LRM updates. */
  void wakeMaster() {
    if (crm.state() == CrmState.MASTER) {
      wakeCrm();
    }
  }

  void wakeLrm() {
    lrmAtMs = Math.min(lrmAtMs, world.nowMs + world.pace.reactionMs());
  }

  /** Called when another node reports a service as ready. */
  void wakeIfWaiting() {
    if (!order.waiting().isEmpty()) {
      wakeLrm();
    }
  }

  /** See {@link ForecastStartOrder#waitsForEver}. */
  Set<ServiceId> waitsForEver(ServiceId sid) {
    return order.waitsForEver(sid);
  }

  void finished(ForecastCluster.GuestAction action) {
    finished.add(
        new FinishedJob(
            action.work().job(),
            action.refusal() == null && !(action.work() instanceof LrmCommand.StopUnhealthy)));
    lrmAtMs = Math.min(lrmAtMs, world.nowMs + world.pace.reactionMs());
  }

  /** Runs the rounds that are due, and returns their number. */
  int work() {
    int rounds = 0;
    if (crmAtMs <= world.nowMs) {
      crmAtMs = world.nowMs + world.pace.roundMs();
      crmRound();
      rounds++;
    }
    if (lrmAtMs <= world.nowMs) {
      lrmAtMs = world.nowMs + world.pace.roundMs();
      lrmRound();
      rounds++;
    }
    return rounds;
  }

  /** Continues the status's clock, by which past evacuations and failures expire. */
  private long wallSeconds() {
    return world.situation.status().timestampSeconds() + world.nowMs / 1000;
  }

  private void crmRound() {
    long entropy = world.entropy();
    if (staysSlave()) {
      assert crmStep(entropy).equals(new Step.Done<>(crm, List.of())) : node + " is no idle slave";
      return;
    }
    if (mayRebalance()) {
      world.origin.mayRebalance = true;
    }
    var done = crmStep(entropy);
    crm = done.memory();
    done.commands().forEach(this::carryOut);
    world.releaseOthers(node);
  }

  private boolean staysSlave() {
    return crm.state() == CrmState.SLAVE
        && !world.services.isEmpty()
        && world.status.fenced(node) == 0
        && world.isRefused(LockName.MANAGER, node, world.proofs.keySet());
  }

  private boolean mayRebalance() {
    ManagerMemory manager = crm.manager();
    return Rebalancing.mayChoose(
        manager == null ? 0 : manager.rebalanceRounds(), world.placement.settings());
  }

  private Step.Done<CrmMemory, CrmCommand> crmStep(long entropy) {
    CrmReading reading =
        new CrmReading(
            world.nowMs,
            wallSeconds(),
            entropy,
            node,
            true,
            true,
            world.nodes(),
            world.status,
            world.lrms,
            world.services,
            false,
            world.proofs,
            world.placement,
            false,
            world.attendance(),
            false);
    Answers known =
        crm.state() == CrmState.MASTER
            ? taking(LockName.MANAGER, world.proofs.keySet())
            : Answers.none();
    for (NodeName lost : world.lost) {
      if (world.isRefused(LockName.agent(lost), node, world.proofs.keySet())) {
        known = known.with(LockName.agent(lost), LockAnswer.REFUSED);
      }
    }
    return Step.untilDone(known, answers -> Crm.step(crm, reading, answers), this::answer);
  }

  /** Answers a question that is sure to come, which would otherwise restart the round. */
  private Answers taking(LockName lock, Set<NodeName> breakIfHeldBy) {
    return new Answers(Map.of(lock, world.take(lock, node, breakIfHeldBy)), null, List.of());
  }

  private void lrmRound() {
    if (order.look()) {
      wakeLrm();
    }
    LrmStatus before = world.lrms.get(node);
    LrmReading reading =
        new LrmReading(
            world.nowMs,
            wallSeconds(),
            node,
            true,
            true,
            world.status,
            world.services,
            world.there(node),
            List.copyOf(finished),
            null,
            Workers.of(world.maxWorkers()),
            before == null || before.rechecks(),
            waiting(),
            false,
            false,
            world.relocations.isEmpty()
                ? Map.of()
                : world.relocations.stream()
                    .collect(Collectors.toMap(sid -> sid, _ -> Remedy.RELOCATE)),
            false,
            Set.of(),
            Set.of(),
            Set.of());
    finished.clear();
    if (idle != null
        && idle.isRepeatedBy(reading)
        && world.take(agentLock, node, Set.of()).held()) {
      assert idle.isConfirmedBy(lrmStep(reading), reading) : "the LRM of " + node + " is not idle";
      world.write(node, order.told(idle.status(reading)));
      return;
    }
    var done = lrmStep(reading);
    idle = IdleLrmRound.of(lrm, reading, done).orElse(null);
    lrm = done.memory();
    done.commands().forEach(this::carryOut);
  }

  private Step.Done<LrmMemory, LrmCommand> lrmStep(LrmReading reading) {
    boolean refreshes =
        lrm.state() == LrmState.ACTIVE
            && world.status.fenced(node) == 0
            && world.status.node(node) != NodeState.FENCE;
    return Step.untilDone(
        refreshes ? taking(agentLock, Set.of()) : Answers.none(),
        answers -> Lrm.step(lrm, reading, answers),
        this::answer);
  }

  /** The services waiting for the start order or for an obstacle that the node reports. */
  private Set<ServiceId> waiting() {
    Set<ServiceId> blocked = world.placement.starts().report(node).obstacles().keySet();
    if (blocked.isEmpty()) {
      return order.waiting();
    }
    Set<ServiceId> waiting = new HashSet<>(order.waiting());
    waiting.addAll(blocked);
    return waiting;
  }

  private Answers answer(Answers answers, Question question) {
    return switch (question) {
      case Question.TakeLock(LockName lock, Set<NodeName> breakIfHeldBy) ->
          answers.with(lock, world.take(lock, node, breakIfHeldBy));
      case Question.TakeCommandLines ignored -> answers.withCommandLines(List.of());
      case Question.DoJob ignored -> throw new IllegalStateException("jobs run asynchronously");
    };
  }

  private void carryOut(CrmCommand command) {
    switch (command) {
      case CrmCommand.WriteManagerStatus(ManagerStatus status) -> world.write(status);
      case CrmCommand.ReleaseManagerLock ignored -> world.release(LockName.MANAGER, node);
      case CrmCommand.MoveConfig move -> world.recover(move.service(), move.to());
      case CrmCommand.RequestState request ->
          world.change(request.service(), config -> config.withRequested(request.state()));
      case CrmCommand.MigrateGroups groups -> world.migrateGroups(groups.rules(), groups.staying());
      case CrmCommand.OpenWatchdog ignored -> {}
      case CrmCommand.FeedWatchdog ignored -> {}
      case CrmCommand.CloseWatchdog ignored -> {}
      case CrmCommand.Report report -> world.report(report.event());
      case CrmCommand.Exit ignored -> {}
    }
  }

  private void carryOut(LrmCommand command) {
    switch (command) {
      case LrmCommand.Work work -> world.order(node, work);
      case LrmCommand.WriteLrmStatus(LrmStatus status) -> world.write(node, order.told(status));
      case LrmCommand.ReleaseAgentLock ignored -> world.release(agentLock, node);
      case LrmCommand.OpenWatchdog ignored -> {}
      case LrmCommand.FeedWatchdog ignored -> {}
      case LrmCommand.CloseWatchdog ignored -> {}
      case LrmCommand.Report ignored -> {}
      case LrmCommand.SyncReplicas ignored -> {}
      case LrmCommand.Exit ignored -> {}
    }
  }
}
