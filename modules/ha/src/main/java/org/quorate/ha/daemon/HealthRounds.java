package org.quorate.ha.daemon;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.ha.HaEvent;
import org.quorate.ha.files.HealthJson;
import org.quorate.ha.impairment.Disturbances;
import org.quorate.ha.probe.HealthAction;
import org.quorate.ha.probe.HealthCheck;
import org.quorate.ha.probe.HealthCommand;
import org.quorate.ha.probe.HealthMemory;
import org.quorate.ha.probe.HealthReading;
import org.quorate.ha.probe.ProbeHealth;
import org.quorate.ha.probe.ProbesFile;
import org.quorate.ha.probe.PublishedHealth;
import org.quorate.ha.probe.RemoteActions;
import org.quorate.ha.probe.SteadyServices;
import org.quorate.ha.readiness.Probe;
import org.quorate.ha.watch.Rounds;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.io.ErrorText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Monitors this node's guests that have a probe: runs {@link ProbeHealth} alongside the LRM. */
final class HealthRounds implements Rounds.Round {
  private static final Logger LOG = LoggerFactory.getLogger("health");

  /** Half the shortest probe interval. */
  private static final Duration PERIOD = Duration.ofSeconds(1);

  /** A change of the probes file wakes the rounds. */
  private static final Duration WITHOUT_PROBES = Duration.ofSeconds(10);

  /** The maximum age of the published state. */
  private static final long SHOWN_AGAIN_MS = 30_000;

  private final Node node;
  private final Supplier<Optional<LrmRounds.LastRound>> lrm;
  private final ProbeRunner looks;
  private final RemedyQueue remedies;
  private final Runnable wakeLrm;
  private final Supplier<Disturbances> disturbances;
  private final LogOnce once = new LogOnce(LOG);

  /** The file as last read; kept while it cannot be read. */
  private ProbesFile probes = ProbesFile.empty();

  /** Whether the file must be re-read: set when it changes, cleared when it is read. */
  private volatile boolean reread = true;

  /** Whether the state of an earlier process was taken over; happens once per process. */
  private boolean tookOver;

  /** The state machine's memory; replaced by each step. */
  private HealthMemory memory = HealthMemory.initial();

  private final RemoteActions elsewhere = new RemoteActions();

  /** As of the last step; a new one begins each guest's grace time again. */
  private Disturbances past = Disturbances.NONE;

  /** Guests' states as last published. */
  private List<String> shown = List.of();

  /** When {@link #shown} was published. */
  private long shownMs;

  HealthRounds(
      Node node,
      Supplier<Optional<LrmRounds.LastRound>> lrm,
      ProbeRunner looks,
      RemedyQueue remedies,
      Runnable wakeLrm,
      Supplier<Disturbances> disturbances) {
    this.disturbances = disturbances;
    this.node = node;
    this.lrm = lrm;
    this.looks = looks;
    this.remedies = remedies;
    this.wakeLrm = wakeLrm;
  }

  /** Called when the probes file may have changed. */
  void reread() {
    reread = true;
  }

  @Override
  public Duration run() {
    Optional<ClusterInfo> info = node.cluster().info().filter(ClusterInfo::clustered);
    if (info.isEmpty()) {
      return PERIOD;
    }
    read();
    if (probes.checks().isEmpty() && memory.guests().isEmpty()) {
      return reread ? PERIOD : WITHOUT_PROBES;
    }
    long now = node.monotonicMs().getAsLong();
    if (!tookOver) {
      takeOver(now);
      tookOver = true;
    }
    Disturbances before = past;
    past = disturbances.get();
    HealthReading reading =
        new HealthReading(
            probes.checks(),
            past.equals(before) && node.quorate() && node.synced() ? steady() : Map.of(),
            looks.takeAnswers(),
            remedies.takeTaken(RemedyQueue.Watch.HEALTH),
            anySilent() ? elsewhere(info.get(), now) : List.of());
    ProbeHealth.Stepped stepped = ProbeHealth.step(memory, reading, now);
    memory = stepped.memory();
    stepped.commands().forEach(this::carryOut);
    show(now);
    return PERIOD;
  }

  /** Whether any guest has a strike; only then do decisions depend on other nodes' actions. */
  private boolean anySilent() {
    return memory.guests().values().stream().anyMatch(guest -> guest.strikes() > 0);
  }

  private void read() {
    if (!reread) {
      return;
    }
    reread = false;
    try {
      probes = node.files().probes();
      once.over("probes");
      probes.problems().forEach(problem -> once.warn(problem));
    } catch (IOException | InvalidInput unreadable) {
      reread = true;
      once.warn("probes", "cannot read " + ProbesFile.PATH + ": " + ErrorText.describe(unreadable));
    }
  }

  /** Restores the state that an earlier daemon on this node published. */
  private void takeOver(long now) {
    HealthJson.Shown own = published(node.self());
    Map<ServiceId, Probe> answered = new TreeMap<>();
    for (PublishedHealth guest : own.guests()) {
      HealthCheck check = probes.checks().get(guest.sid());
      if (check != null && guest.answered() && guest.check().equals(check.probe().text())) {
        answered.put(guest.sid(), check.probe());
      }
    }
    memory = HealthMemory.of(answered, RemoteActions.actions(own.actions(), now), now);
  }

  private HealthJson.Shown published(NodeName from) {
    return node.cluster()
        .published(from, HealthJson.KEY)
        .map(HealthJson::parse)
        .orElse(HealthJson.Shown.NOTHING);
  }

  private List<HealthAction> elsewhere(ClusterInfo info, long now) {
    for (ClusterNode other : info.nodes()) {
      if (!other.name().equals(node.self())) {
        elsewhere.see(other.name(), published(other.name()).actions(), now);
      }
    }
    return elsewhere.actions();
  }

  private Map<ServiceId, HealthReading.Limits> steady() {
    return lrm.get()
        .map(last -> SteadyServices.of(probes.checks().keySet(), last.reading(), last.memory()))
        .orElse(Map.of());
  }

  private void carryOut(HealthCommand command) {
    switch (command) {
      case HealthCommand.Look(var check) -> {
        long beganMs = node.monotonicMs().getAsLong();
        looks.begin(check, () -> disturbances.get().precede(beganMs));
      }
      case HealthCommand.Apply(ServiceId sid, var remedy, String reason) -> {
        remedies.give(RemedyQueue.Watch.HEALTH, sid, remedy, past);
        report(
            HaEvent.of("health_order", "service", sid, "order", remedy.text(), "reason", reason),
            "%s on %s is unhealthy, %s requested: %s"
                .formatted(sid, node.self(), remedy.text(), reason));
        wakeLrm.run();
      }
      case HealthCommand.Withdraw(ServiceId sid) ->
          remedies.withdraw(RemedyQueue.Watch.HEALTH, sid);
      case HealthCommand.Tell(ServiceId sid, String sentence) ->
          report(
              HaEvent.of("health_brake", "service", sid, "text", sentence),
              sid + " on " + node.self() + " " + sentence);
    }
  }

  private void report(HaEvent event, String line) {
    LOG.warn("{}", line);
    node.cluster().remember(event, Instant.now().getEpochSecond());
    node.cluster().log(line);
  }

  /**
   * Publishes state changes immediately, for the other nodes' {@code Brake}, and everything else
   * periodically.
   */
  private void show(long now) {
    Map<ServiceId, PublishedHealth.Failure> failed = looks.failed();
    List<String> states = new ArrayList<>();
    new TreeMap<>(memory.guests())
        .forEach((sid, guest) ->
            states.add(
                "%s %s %d %b"
                    .formatted(sid, guest.state(), guest.strikes(), failed.containsKey(sid))));
    if (!states.equals(shown) || now - shownMs >= SHOWN_AGAIN_MS) {
      String text = HealthJson.text(memory, failed, now, Instant.now().getEpochSecond());
      if (node.cluster().publish(HealthJson.KEY, text)) {
        shown = states;
        shownMs = now;
      }
    }
  }
}
