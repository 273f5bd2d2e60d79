package org.quorate.health.events;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.ha.explain.DecisionText;
import org.quorate.ha.explain.PastDecision;
import org.quorate.ha.files.DecisionLogJson;
import org.quorate.health.Finding;
import org.quorate.health.checks.ClusterFacts;
import org.quorate.health.incident.ImpairmentIncident;
import org.quorate.health.incident.ImpairmentIncidentText;
import org.quorate.health.incident.Incident;
import org.quorate.health.incident.IncidentText;
import org.quorate.health.incident.Incidents;
import org.quorate.health.incident.QuorumLossMemory;
import org.quorate.health.incident.QuorumOutage;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.io.ErrorText;
import org.quorate.notifications.EventType;
import org.quorate.notifications.Notification;
import org.quorate.notifications.Severity;
import org.quorate.notifications.queue.NotificationQueue;
import org.quorate.operations.schedule.Scheduler;
import org.quorate.operations.schedule.UnchangedInputs;
import org.quorate.tree.JsonFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the incidents in {@code /etc/pve}, on the first reporting node. It only observes the
 * failover, in another process than the one that carries it out.
 */
public final class IncidentLoop {
  private static final Logger LOG = LoggerFactory.getLogger(IncidentLoop.class);
  private static final Duration IDLE = Duration.ofSeconds(2);

  /** The resolution of the guests' downtimes. */
  private static final Duration BUSY = Duration.ofMillis(500);

  /** During a failover, the loop rests for this many times as long as it has worked. */
  private static final int REST_FACTOR = 20;

  /** Older decisions were reported by an earlier daemon or node. */
  private static final Duration RECENT = Duration.ofMinutes(2);

  private final NodeName node;
  private final ClusterFacts cluster;
  private final NotificationQueue queue;
  private final BiConsumer<Severity, String> clusterLog;
  private final JsonFile<Incidents> file;

  /** The recent decisions that this daemon has queued; older ones are dropped. */
  private final Set<PastDecision> queued = new HashSet<>();

  private final OutageReports outages;
  private final HoldReports holds;
  private final UnchangedInputs unchanged;

  /** Whether the last observation found an incident that is not notified yet. */
  private boolean failingOver;

  /** Whether this node was the first when it last had something to observe. */
  private boolean first;

  /** Advanced by each run, on every node; reset once an outage is reported. */
  private volatile QuorumLossMemory quorum = new QuorumLossMemory.Joining();

  public IncidentLoop(
      NodeName node,
      ClusterFacts cluster,
      HoldReports holds,
      NotificationQueue queue,
      BiConsumer<Severity, String> clusterLog,
      LongSupplier nanos) {
    this.unchanged = new UnchangedInputs(nanos);
    this.node = node;
    this.cluster = cluster;
    this.queue = queue;
    this.holds = holds;
    this.clusterLog = clusterLog;
    this.outages = new OutageReports(cluster.ha().tree());
    this.file =
        new JsonFile<>(
            cluster.ha().tree(), "priv/health/incidents.json", Incidents.class, Incidents.NONE);
  }

  /** Oldest first. */
  public List<Incident> incidents() throws IOException {
    return file.read().confirmed();
  }

  /** The incidents of all kinds. */
  public Incidents recorded() throws IOException {
    return file.read();
  }

  /**
   * Whether an incident's message is still to be queued. It reads in the order in which an outage
   * is handed on.
   */
  boolean isReporting() throws IOException {
    QuorumLossMemory watch = quorum;
    return watch instanceof QuorumLossMemory.Lost
        || watch instanceof QuorumLossMemory.Ended
        || !outages.all().isEmpty()
        || incidents().stream().anyMatch(incident -> !incident.notified());
  }

  /** The message, to be delivered after those of the latest incident. */
  Notification afterLatest(Notification message) throws IOException {
    List<Incident> all = incidents();
    return all.isEmpty() ? message : message.after(correlationId(all.getLast().number()));
  }

  public void schedule(Scheduler scheduler) {
    scheduler.paced("incidents", IDLE, IDLE, this::round);
  }

  /** An observation of many guests is repeated less often: it competes with their starts. */
  private Duration round() throws IOException {
    long beganNanos = System.nanoTime();
    if (!run()) {
      return IDLE;
    }
    long restNanos = REST_FACTOR * (System.nanoTime() - beganNanos);
    return Duration.ofNanos(Math.clamp(restNanos, BUSY.toNanos(), IDLE.toNanos()));
  }

  /** Observes once, and returns whether a failover is in progress. */
  public boolean run() throws IOException {
    watchQuorum();
    try {
      holds.publish(cluster);
    } catch (IOException later) { // the other nodes' incidents are recorded all the same
      LOG.debug("cannot publish the holds of this node's guests: {}", ErrorText.describe(later));
    }
    if (first || cluster.reporting().isFirst(node)) {
      unchanged.run(
          inputs(),
          () -> {
            first = cluster.reporting().isFirst(node);
            return first && observe();
          });
    }
    return first && failingOver;
  }

  /** What can begin an incident, or adds a decision to notify. */
  private Optional<?> inputs() {
    Optional<Long> version = cluster.view().settingsVersion();
    if (version.isEmpty()) {
      return version;
    }
    List<Object> all = new ArrayList<>(List.of(version, cluster.info()));
    for (NodeName one : cluster.nodes()) {
      all.add(cluster.view().published(one, HoldReports.KEY).map(ByteBuffer::wrap));
      all.add(cluster.view().published(one, DecisionLogJson.KEY).map(ByteBuffer::wrap));
    }
    try {
      all.add(cluster.ha().managerStatus().withTimestamp(0));
    } catch (IOException | InvalidInput unknown) {
      return Optional.empty();
    }
    return Optional.of(all);
  }

  /** Returns whether all incidents are closed. */
  private boolean observe() throws IOException {
    Instant now = cluster.clock().instant();
    ObservedCluster observed = new ObservedCluster(cluster, now.toEpochMilli());
    Incidents before = file.read();
    List<QuorumOutage> reported = outages.all();
    Incidents.Step step;
    try {
      step = before.step(observed, reported, now.toEpochMilli());
    } catch (UncheckedIOException unreadable) {
      throw unreadable.getCause();
    }
    // Messages first: after a crash they are recognized as repetitions, but cannot get lost.
    step.events().forEach(event -> report(event, now));
    Incidents after = withImpairments(step.state(), observed, now);
    if (!after.equals(before)) {
      file.write(after);
    }
    for (QuorumOutage outage : reported) {
      outages.remove(outage);
    }
    reportDecisions(observed.decisions(), after, now);
    failingOver = after.incidents().stream().anyMatch(incident -> !incident.notified());
    return after.incidents().stream().allMatch(Incident::closed)
        && after.impairments().stream().noneMatch(ImpairmentIncident::open);
  }

  /** Follows evacuations and quarantines, and queues their messages. */
  private Incidents withImpairments(Incidents before, ObservedCluster observed, Instant now)
      throws IOException {
    Incidents after;
    try {
      after = before.observing(observed.impairments(), now.toEpochMilli());
    } catch (InvalidInput damaged) { // node failures are recorded all the same
      LOG.debug("cannot observe the impaired nodes: {}", ErrorText.describe(damaged));
      return before;
    }
    Map<Integer, ImpairmentIncident> known = new HashMap<>();
    before.impairments().forEach(one -> known.put(one.number(), one));
    for (ImpairmentIncident one : after.impairments()) {
      ImpairmentIncident earlier = known.get(one.number());
      if (earlier == null || !earlier.notified()) {
        if (one.notified()) {
          post(one, false, now);
        }
      } else if (earlier.open() && !one.open()) {
        post(one, true, now);
      }
    }
    return after;
  }

  /**
   * @param closing whether its first message has been sent
   */
  private void post(ImpairmentIncident one, boolean closing, Instant now) {
    ImpairmentIncidentText text = new ImpairmentIncidentText(one, ZoneId.systemDefault());
    Severity severity = one.complete() ? Severity.WARNING : Severity.ERROR;
    queue.postShared(
        Notification.of(
                "impairment %s %d %s".formatted(one.node(), one.beganMs(), one.fault())
                    + (closing ? " ended" : ""),
                now,
                closing ? Severity.NOTICE : severity,
                closing || one.quarantine() ? EventType.NODE : EventType.FAILOVER,
                NodeName.of(one.node()).orElse(node),
                closing ? closed(one.number()) : text.title().text(),
                text.text(_ -> true))
            .correlated(correlationId(one.number()), one.open() ? 1 : 2));
  }

  private void watchQuorum() throws IOException {
    long nowMs = cluster.clock().millis();
    try {
      ClusterInfo info = cluster.info();
      quorum =
          info.clustered()
              ? quorum.step(
                  node.value(), info.quorate(), new ObservedCluster(cluster, nowMs), nowMs)
              : new QuorumLossMemory.Joining();
      if (info.quorate() && quorum instanceof QuorumLossMemory.Ended(QuorumOutage outage)) {
        outages.add(outage);
        quorum = new QuorumLossMemory.Quorate();
      }
    } catch (Refused unavailable) {
      return; // the cluster file system restarts; the next run observes again
    } catch (UncheckedIOException unreadable) {
      throw unreadable.getCause();
    }
  }

  private void report(Incidents.Event event, Instant now) {
    Incident incident = event.incident();
    IncidentText text = new IncidentText(incident, ZoneId.systemDefault());
    switch (event.kind()) {
      case LOST ->
          clusterLog.accept(
              Severity.ERROR,
              "node %s was lost (incident %d)".formatted(event.subject(), incident.number()));
      case QUORUM_LOST ->
          clusterLog.accept(
              Severity.ERROR,
              "the cluster had lost quorum (incident %d)".formatted(incident.number()));
      case FENCED ->
          clusterLog.accept(Severity.WARNING, "node %s is fenced".formatted(event.subject()));
      case FAILED_OVER ->
          incident.guests().stream()
              .filter(guest -> Integer.toString(guest.vmid()).equals(event.subject()))
              .forEach(guest ->
                  clusterLog.accept(
                      guest.dataLoss().isEmpty() ? Severity.WARNING : Severity.ERROR,
                      text.guest(guest)));
      case SETTLED ->
          post(
              event,
              now,
              incident.harmless() ? Severity.WARNING : Severity.ERROR,
              EventType.FENCING,
              text.title().text(),
              text.text(_ -> true));
      case ENDED ->
          post(
              event,
              now,
              Severity.NOTICE,
              EventType.NODE,
              closed(incident.number()),
              text.text(_ -> true));
      case RETURNED ->
          post(
              event,
              now,
              Severity.NOTICE,
              EventType.NODE,
              text.nodes() + (incident.nodes().size() == 1 ? " is" : " are") + " back online",
              "Run 'quorate incidents %d' for the timeline, and 'quorate doctor' for the current state.\n"
                  .formatted(incident.number()));
    }
  }

  private void post(
      Incidents.Event event,
      Instant now,
      Severity severity,
      EventType type,
      String title,
      String text) {
    Incident incident = event.incident();
    // The time tells incidents apart whose numbers repeat after the record was removed.
    String key = "incident %d %d %s".formatted(incident.number(), incident.lostMs(), event.kind());
    queue.postShared(
        Notification.of(
                key,
                now,
                severity,
                type,
                incident.nodes().isEmpty()
                    ? node
                    : new NodeName(incident.nodes().getFirst().name()),
                title,
                text)
            .correlated(
                correlationId(incident.number()),
                event.kind() == Incidents.Kind.SETTLED && !incident.harmless() ? 1 : 2));
  }

  private static String closed(int incident) {
    return "incident " + incident + " is closed";
  }

  private static String correlationId(int incident) {
    return "incident-" + incident;
  }

  /** A node that loses its lease without leaving the cluster causes no incident. */
  private boolean isRecoveryFromAMember(PastDecision past) throws IOException {
    return DecisionText.isRecovery(past)
        && cluster.ha().managerStatus().unresponsive().stream()
            .anyMatch(from ->
                cluster.members().contains(from) && DecisionText.isRecoveryFrom(past, from));
  }

  private void reportDecisions(List<PastDecision> decisions, Incidents incidents, Instant now)
      throws IOException {
    Predicate<PastDecision> recent =
        past -> now.getEpochSecond() - past.wallSeconds() < RECENT.toSeconds();
    queued.removeIf(recent.negate());
    for (PastDecision past : decisions) {
      if (!recent.test(past) || queued.contains(past)) {
        continue;
      }
      if (DecisionText.isFromReplica(past)) {
        // A node that was shut down causes no incident, and a stopped guest is part of none.
        if (!incidents.reportsDataLoss(past.service().name(), past.sentence())) {
          postDecision(past, Severity.ERROR, ", with data loss", now);
        }
        queued.add(past);
      } else if (DecisionText.isRemedy(past) && incidents.reportsMove(past)) {
        queued.add(past);
      } else if (DecisionText.isRemedy(past) || isRecoveryFromAMember(past)) {
        postDecision(past, Severity.WARNING, "", now);
        queued.add(past);
      }
    }
  }

  private void postDecision(PastDecision past, Severity severity, String suffix, Instant now) {
    queue.postShared(
        Notification.of(
                past.notificationKey(),
                now,
                severity,
                EventType.FAILOVER,
                node,
                "HA: " + past.service() + " " + past.sentence() + suffix,
                "Run 'ha-manager why %s' for the guest's history.\n".formatted(past.service()))
            .withField(Finding.VMID, past.service().name()));
  }
}
