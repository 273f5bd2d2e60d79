package org.quorate.simulator.ha.world;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.quorate.ha.files.HealthJson;
import org.quorate.ha.impairment.Disturbances;
import org.quorate.ha.lrm.Remedy;
import org.quorate.ha.probe.HealthAction;
import org.quorate.ha.probe.HealthCheck;
import org.quorate.ha.probe.HealthCommand;
import org.quorate.ha.probe.HealthMemory;
import org.quorate.ha.probe.HealthReading;
import org.quorate.ha.probe.HealthReading.Answer;
import org.quorate.ha.probe.ProbeHealth;
import org.quorate.ha.probe.PublishedHealth;
import org.quorate.ha.probe.RemoteActions;
import org.quorate.ha.probe.SteadyServices;
import org.quorate.ha.readiness.Probe;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/** Runs the health machine each second: what {@code ha.daemon.HealthRounds} does. */
final class HealthLoop {
  private static final long PERIOD_MS = 1_000;
  private static final long SHOWN_AGAIN_MS = 30_000;
  private static final int ANSWER_MAX_MS = 500;

  /** The share of probes for which quorate-api is unavailable. */
  private static final int UNKNOWN_PERCENT = 2;

  private final HaProcess process;
  private final World world;
  private final SimNode self;
  private final LrmLoop lrm;
  private final Map<ServiceId, Answer> answers = new TreeMap<>();
  private final Map<ServiceId, Remedy> open = new TreeMap<>();
  private final Set<ServiceId> taken = new HashSet<>();
  private final RemoteActions elsewhere = new RemoteActions();
  private HealthMemory memory = HealthMemory.initial();
  private List<String> shown = List.of();
  private long shownMs;

  /** As of the last round. */
  private Disturbances past = Disturbances.NONE;

  HealthLoop(HaProcess process, LrmLoop lrm) {
    this.process = process;
    this.world = process.world;
    this.self = process.node;
    this.lrm = lrm;
  }

  /** A foreign daemon runs no health probes. */
  void start() {
    if (process.profile == Profile.FAST && !world.demands.probes().isEmpty()) {
      takeOver();
      round();
    }
  }

  /** The pending remedies. */
  Map<ServiceId, Remedy> remedies() {
    return open.isEmpty() || past.equals(process.holds.disturbances()) ? open : Map.of();
  }

  /** The LRM carries it out. */
  void take(ServiceId sid) {
    open.remove(sid);
    taken.add(sid);
  }

  private void takeOver() {
    HealthJson.Shown own = shownBy(self.name);
    Map<ServiceId, Probe> answered = new TreeMap<>();
    for (PublishedHealth guest : own.guests()) {
      HealthCheck check = world.demands.probes().get(guest.sid());
      if (check != null && guest.answered()) {
        answered.put(guest.sid(), check.probe());
      }
    }
    long now = self.clock.monotonicMs();
    memory = HealthMemory.of(answered, RemoteActions.actions(own.actions(), now), now);
  }

  private HealthJson.Shown shownBy(NodeName node) {
    return self.values
        .of(node)
        .map(text -> HealthJson.parse(text.getBytes(StandardCharsets.UTF_8)))
        .orElse(HealthJson.Shown.NOTHING);
  }

  private void round() {
    long now = self.clock.monotonicMs();
    Disturbances before = past;
    past = process.holds.disturbances();
    HealthReading reading =
        new HealthReading(
            world.demands.probes(),
            past.equals(before) && self.quorate() ? peaceful() : Map.of(),
            Map.copyOf(answers),
            Set.copyOf(taken),
            anySilent() ? elsewhere(now) : List.of());
    answers.clear();
    taken.clear();
    ProbeHealth.Stepped stepped = ProbeHealth.step(memory, reading, now);
    memory =
        new HealthMemory(
            stepped.memory().guests(), world.brokenRules.ownActions(stepped.memory().actions()));
    stepped.commands().forEach(this::carryOut);
    show(now);
    process.later(PERIOD_MS, this::round);
  }

  private Map<ServiceId, HealthReading.Limits> peaceful() {
    return lrm.lastRound()
        .map(last ->
            SteadyServices.of(world.demands.probes().keySet(), last.reading(), last.after()))
        .orElse(Map.of());
  }

  private boolean anySilent() {
    return memory.guests().values().stream().anyMatch(guest -> guest.strikes() > 0);
  }

  private List<HealthAction> elsewhere(long now) {
    for (SimNode other : world.nodes()) {
      if (other != self) {
        elsewhere.see(other.name, shownBy(other.name).actions(), now);
      }
    }
    return world.brokenRules.actionsElsewhere(elsewhere.actions());
  }

  private void carryOut(HealthCommand command) {
    switch (command) {
      case HealthCommand.Look(HealthCheck check) -> look(check);
      case HealthCommand.Apply(ServiceId sid, Remedy remedy, String reason) -> {
        world.tell(() -> self.name + " orders the " + remedy.text() + " of " + sid + ": " + reason);
        open.put(sid, remedy);
        lrm.wake();
      }
      case HealthCommand.Withdraw(ServiceId sid) -> open.remove(sid);
      case HealthCommand.Tell(ServiceId sid, String sentence) ->
          world.tell(() -> sid + " on " + self.name + " " + sentence);
    }
  }

  /** A probe without a response takes its full timeout. */
  private void look(HealthCheck check) {
    ServiceId sid = check.service();
    if (world.between(1, 100) <= UNKNOWN_PERCENT) {
      process.later(ANSWER_MAX_MS, () -> answers.put(sid, Answer.UNKNOWN));
    } else if (world.lives.answers(sid, self.name)) {
      process.later(world.between(1, ANSWER_MAX_MS), () -> answers.put(sid, Answer.ANSWERED));
    } else {
      process.later(check.timeoutSeconds() * 1000L, () -> answers.put(sid, Answer.SILENT));
    }
  }

  private void show(long now) {
    List<String> states = new ArrayList<>();
    new TreeMap<>(memory.guests())
        .forEach((sid, guest) -> states.add(sid + " " + guest.state() + " " + guest.strikes()));
    boolean due = !states.equals(shown) || now - shownMs >= SHOWN_AGAIN_MS;
    if (due && self.values.show(HealthJson.text(memory, Map.of(), now, self.clock.wallSeconds()))) {
      shown = states;
      shownMs = now;
    }
  }
}
