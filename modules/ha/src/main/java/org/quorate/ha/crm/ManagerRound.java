package org.quorate.ha.crm;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.quorate.fencing.ledger.ProofScope;
import org.quorate.ha.Answers;
import org.quorate.ha.CommandBatch;
import org.quorate.ha.HaEvent;
import org.quorate.ha.LockAnswer;
import org.quorate.ha.LockName;
import org.quorate.ha.NodePresence;
import org.quorate.ha.NodeReading;
import org.quorate.ha.status.Disarm;
import org.quorate.ha.status.Importance;
import org.quorate.ha.status.JobResult;
import org.quorate.ha.status.LrmMode;
import org.quorate.ha.status.LrmStatus;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.MapDraft;
import org.quorate.ha.status.NodeState;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.ha.status.Values;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * The manager's working state during one round: the status being updated, the inputs and the
 * commands.
 */
final class ManagerRound {
  private static final Function<Map<ServiceId, ServiceConfig>, Map<ServiceId, ServiceConfig>>
      NOT_IGNORED =
          configs -> {
            Map<ServiceId, ServiceConfig> kept = new LinkedHashMap<>(configs);
            return kept.values().removeIf(config -> config.requested() == RequestedState.IGNORED)
                ? Values.sorted(kept)
                : configs;
          };

  /**
   * Marks a move of a guest that had already left its node outside HA. The LRM reports success if
   * the guest is on the target, although no lease may cover it there.
   */
  private static final String STRAYED = "quorate_strayed";

  final CrmReading reading;
  final Answers answers;
  final List<CrmCommand> commands;
  final Uids uids;

  /**
   * States of all known nodes; {@link NodeTable} changes them, and they are stored at the end of
   * the round.
   */
  final TreeMap<NodeName, NodeState> nodes;

  /** In ascending order; only {@link #add} and {@link #remove} change its keys. */
  final MapDraft<ServiceId, ServiceRecord> services;

  /** In ascending order; none is added. */
  final MapDraft<ServiceId, ServiceConfig> configs =
      new MapDraft<ServiceId, ServiceConfig>(Map.of());

  /** When each node was last online, on this master's clock. */
  final TreeMap<NodeName, Long> lastSeenMs;

  /** Nodes for which maintenance was requested; changed by commands. */
  final TreeSet<NodeName> maintenanceRequests;

  final RoundRules rules;
  final RoundScheduling scheduling;
  final RoundImpairments impairments;
  final RoundPriorities priorities;
  final Coverage coverage = new Coverage(this);

  /**
   * The disarm request and its progress; null = armed. Commands and {@link Disarming} change it.
   */
  @Nullable Disarm disarm;

  /**
   * Consecutive rounds with too much load imbalance; {@link Balancing} increments and resets it.
   */
  int rebalanceRounds;

  /**
   * Rounds until the next attempt to convert groups to rules; {@link GroupMigration} counts it
   * down.
   */
  int groupMigrationRounds;

  /**
   * Nodes proven off whose agent lock was broken during their current absence; {@link Fencing}
   * changes it.
   */
  final TreeSet<NodeName> freed;

  /** Recently failed migrations; {@link ServiceTable} adds to them. */
  FailedMigrations failedMigrations;

  /** Job results from all LRM statuses, by uid; read once per round. */
  private final Map<String, JobResult> results;

  /**
   * Locks whose acquisition was reported in this round; a round may request a lock several times.
   */
  private final Set<LockName> announcedLocks = new HashSet<>();

  /** The stored status's other fields, such as the name of the last batch of commands. */
  final Map<String, Object> extra;

  ManagerRound(
      ManagerMemory memory,
      ManagerStatus status,
      CrmReading reading,
      Answers answers,
      List<CrmCommand> commands) {
    this.reading = reading;
    this.answers = answers;
    this.commands = commands;
    this.uids = new Uids(reading.entropy());
    this.nodes = new TreeMap<>(status.nodes());
    this.services = new MapDraft<>(status.services());
    this.results = HashMap.newHashMap(services.size());
    this.lastSeenMs = new TreeMap<>(memory.lastSeenMs());
    this.maintenanceRequests = new TreeSet<>(status.maintenanceRequests());
    this.disarm = status.disarm();
    this.extra = new HashMap<>(status.extra());
    this.rebalanceRounds = memory.rebalanceRounds();
    this.groupMigrationRounds = memory.groupMigrationRounds();
    this.freed = new TreeSet<>(memory.freed());
    this.failedMigrations = memory.failedMigrations().at(reading.nowMs());
    this.rules = new RoundRules(this, memory.rules());
    this.scheduling = new RoundScheduling(this);
    this.impairments = new RoundImpairments(this, status);
    this.priorities = new RoundPriorities(this, status);
    for (NodeName node : nodes.keySet()) {
      LrmStatus lrm = reading.lrmStatuses().get(node);
      if (lrm != null) {
        lrm.results().forEach(results::put);
      }
    }
  }

  /**
   * Ends the round.
   *
   * @param stored whether the status is written; otherwise this master keeps it only in memory
   */
  Manager.Outcome ended(boolean stored, boolean everythingDisarmed) {
    ManagerStatus status = status();
    if (stored) {
      commands.add(new CrmCommand.WriteManagerStatus(status));
    }
    ManagerMemory memory =
        new ManagerMemory(
            lastSeenMs,
            stored ? null : status,
            everythingDisarmed,
            scheduling.settings().effectiveMode(),
            rebalanceRounds,
            groupMigrationRounds,
            freed,
            failedMigrations,
            rules.memory());
    return new Manager.Outcome(memory, true, everythingDisarmed);
  }

  /** The status as of this point in the round. */
  ManagerStatus status() {
    impairments.store(extra);
    priorities.store(extra);
    coverage.listUncovered();
    return new ManagerStatus(
        reading.self(), reading.wallSeconds(), nodes, services, maintenanceRequests, disarm, extra);
  }

  /** Acquires or refreshes a lock, and reports a new acquisition. */
  boolean take(LockName lock) {
    LockAnswer answer = answers.lock(lock, reading.proofs().keySet());
    if (answer == LockAnswer.TAKEN && announcedLocks.add(lock)) {
      report(HaEvent.of("lock_acquired", "lock", lock.directory()));
    }
    return answer.held();
  }

  /**
   * The queued commands, requested only if there are any. A batch that a previous master executed
   * but could not discard before it died is not executed again.
   */
  List<String> takenCommandLines() {
    if (!reading.commandsPending()) {
      return List.of();
    }
    CommandBatch batch = answers.takenCommands();
    if (batch.id().isEmpty()) {
      return batch.lines();
    }
    return batch.id().equals(extra.put(CommandBatch.DONE, batch.id())) ? List.of() : batch.lines();
  }

  /** The disarm state; call only while HA is disarmed or being disarmed. */
  Disarm disarmed() {
    return Objects.requireNonNull(disarm, "disarming requires a pending disarm request");
  }

  /**
   * Updates the service's node if its guest's configuration was moved outside the HA manager. The
   * guest may run there without a lease, until that node says otherwise.
   */
  void followConfiguration(ServiceId sid, String cause) {
    ServiceConfig config = configs.get(sid);
    ServiceRecord service = record(sid);
    if (config != null && !config.home().equals(service.node())) {
      report(
          HaEvent.of(
              "service_location_updated",
              "service",
              sid,
              "from",
              service.node(),
              "to",
              config.home(),
              "cause",
              cause));
      put(sid, service.withNode(config.home()).withRunning(false).unmarked(ServiceRecord.GUARDED));
    }
  }

  NodeState node(NodeName node) {
    return nodes.getOrDefault(node, NodeState.UNKNOWN);
  }

  boolean isOnline(NodeName node) {
    return node(node) == NodeState.ONLINE;
  }

  boolean isOperational(NodeName node) {
    return node(node).isOperational();
  }

  /** Services that are, or are about to be, active on this node. */
  long active(NodeName node) {
    return services.values().stream()
        .filter(s -> s.node().equals(node) || node.equals(s.target()))
        .filter(ServiceRecord::isActive)
        .count();
  }

  @Nullable NodeReading seen(NodeName node) {
    for (NodeReading one : reading.nodes()) {
      if (one.name().equals(node)) {
        return one;
      }
    }
    return null;
  }

  /** Whether the node is in the Corosync membership. */
  boolean isMember(NodeName node) {
    NodeReading seen = seen(node);
    return seen != null && seen.member();
  }

  NodePresence presence(NodeName node) {
    NodeReading seen = seen(node);
    if (seen == null || !seen.member()) {
      return NodePresence.OFFLINE;
    }
    return seen.up() ? NodePresence.ONLINE : NodePresence.WITHOUT_CLUSTERFS;
  }

  /** The scope of the ledger's proof about this node, unless it has come back. */
  Optional<ProofScope> proof(NodeName node) {
    return Optional.ofNullable(reading.proofs().get(node)).filter(_ -> !isMember(node));
  }

  /** Mode of the node's LRM; null for a node the manager does not know yet. */
  @Nullable LrmMode lrmMode(NodeName node) {
    LrmStatus lrm = reading.lrmStatuses().get(node);
    return !nodes.containsKey(node) ? null : lrm == null ? LrmMode.ACTIVE : lrm.mode();
  }

  /** Whether the node's LRM rechecks started services without a new uid. */
  boolean rechecks(NodeName node) {
    LrmStatus lrm = reading.lrmStatuses().get(node);
    return lrm != null && lrm.rechecks();
  }

  /** Whether the node runs Quorate's LRM, with either cluster file system. */
  boolean isByQuorate(NodeName node) {
    LrmStatus lrm = reading.lrmStatuses().get(node);
    return lrm != null && lrm.isByQuorate();
  }

  /** See {@link ServiceRecord#GUARDED}. */
  boolean isGuarded(ServiceRecord service) {
    LrmStatus lrm = reading.lrmStatuses().get(service.node());
    return service.isGuarded() || lrm != null && lrm.knows(service);
  }

  /** The later record of a service on the same node, guarded if the earlier one was. */
  ServiceRecord keepingGuard(ServiceRecord before, ServiceRecord after) {
    return isGuarded(before) ? after.marked(ServiceRecord.GUARDED) : after;
  }

  /** The observation may be older than this round's files. */
  boolean isUnresponsive(NodeName node) {
    if (!reading.attendance().unresponsive().contains(node)) {
      return false;
    }
    LrmStatus lrm = reading.lrmStatuses().get(node);
    return lrm != null && lrm.stopsByItself() && disarm == null;
  }

  /** Stores which nodes are unresponsive, for their LRMs and for the next master. */
  void listUnresponsive() {
    List<String> names =
        reading.attendance().unresponsive().stream()
            .filter(this::isUnresponsive)
            .map(NodeName::value)
            .sorted()
            .toList();
    Object before =
        names.isEmpty()
            ? extra.remove(ManagerStatus.UNRESPONSIVE)
            : extra.put(ManagerStatus.UNRESPONSIVE, names);
    for (String name : names) {
      if (!(before instanceof List<?> listed && listed.contains(name))) {
        report(HaEvent.of("node_unresponsive", "subject", new NodeName(name)));
      }
    }
  }

  /** Whether the service is requested to run. */
  boolean isWanted(ServiceId sid) {
    ServiceConfig config = configs.get(sid);
    return config != null && config.requested() == RequestedState.STARTED;
  }

  Importance importance(ServiceId sid) {
    return Importance.of(configs.get(sid));
  }

  ServiceRecord record(ServiceId sid) {
    return Objects.requireNonNull(
        services.get(sid), "a service that is being processed must have a record");
  }

  /** Exit code of the job for the service's current uid; null = none yet. */
  @Nullable Integer result(ServiceRecord record) {
    JobResult result = results.get(record.uid());
    return result == null ? null : result.exitCode();
  }

  /** Whether exactly the services that are configured, and not ignored, have records. */
  boolean hasRecordsOfConfigured() {
    return services.hasKeysOf(Values.derived(configs, NOT_IGNORED));
  }

  /** Adds services, preserving the sort order. */
  void add(Map<ServiceId, ServiceRecord> more) {
    if (!more.isEmpty()) {
      Map<ServiceId, ServiceRecord> all = new LinkedHashMap<>(services);
      all.putAll(more);
      services.reset(all);
    }
  }

  /** The first record of a service; it knows nothing about the guest. */
  ServiceRecord newRecord(RequestedState requested, NodeName home) {
    boolean stops = requested == RequestedState.STOPPED || requested == RequestedState.DISABLED;
    return ServiceRecord.of(
        stops ? ServiceState.REQUEST_STOP : ServiceState.REQUEST_START, home, uids.next());
  }

  void remove(List<ServiceId> gone) {
    if (!gone.isEmpty()) {
      Map<ServiceId, ServiceRecord> left = new LinkedHashMap<>(services);
      gone.forEach(left::remove);
      services.reset(left);
    }
  }

  /** Replaces the existing record of a service. */
  void put(ServiceId sid, ServiceRecord record) {
    services.put(sid, record);
    priorities.touched(sid);
  }

  void change(ServiceId sid, ServiceState next) {
    change(sid, next, null, null, null);
  }

  /** Every state change goes through here, so that each gets a new uid and is reported. */
  void change(
      ServiceId sid,
      ServiceState next,
      @Nullable NodeName at,
      @Nullable NodeName target,
      @Nullable String timeout) {
    ServiceRecord before = record(sid);
    ServiceRecord after =
        before.changedTo(next, uids.next()).withTarget(target).withTimeout(timeout);
    after = before.proof().map(after::withProof).orElse(after);
    if (!before.isMarked(STRAYED)) {
      after = keepingGuard(before, after);
    }
    ServiceConfig config = configs.get(sid);
    if (target != null && config != null && !config.home().equals(before.node())) {
      after = after.marked(STRAYED);
    }
    put(sid, at == null ? after : after.withNode(at));
    scheduling.moved(sid);
    priorities.changed();
    List<Object> fields =
        new ArrayList<>(
            Arrays.asList("service", sid, "from", before.state().text(), "to", next.text()));
    if (at != null) {
      Collections.addAll(fields, "at", at);
    }
    if (target != null) {
      Collections.addAll(fields, "target", target);
    }
    if (timeout != null) {
      Collections.addAll(fields, "timeout", seconds(timeout));
    }
    report(HaEvent.of("service_state", fields.toArray()));
  }

  /** A timeout as an event field: a number if it is numeric. */
  static Object seconds(String timeout) {
    return timeout.matches("[0-9]{1,9}") ? (Object) Integer.valueOf(timeout) : timeout;
  }

  void setNode(NodeName node, NodeState next) {
    report(HaEvent.of("node_state", "subject", node, "from", node(node).text(), "to", next.text()));
    nodes.put(node, next);
  }

  void report(HaEvent event) {
    commands.add(new CrmCommand.Report(event));
  }
}
