package org.quorate.ha.lrm;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.status.LrmStatus;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.ha.status.Values;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.config.Workers;

/**
 * The LRM's input for one round.
 *
 * @param nowMs monotonic clock of this node
 * @param wallSeconds wall clock, only for the timestamp in {@code lrm_status}
 * @param fresh the cluster file system answered with current data
 * @param managerStatus null = unreadable; {@link ManagerStatus#empty()} when there is no file
 * @param services resources whose guest exists; null = unreadable
 * @param runningGuests services whose guest runs on this node now
 * @param finished jobs that finished since the last round
 * @param shutdown the pending shutdown request; null = none
 * @param workers jobs that may run at once; {@link #WITHIN_THE_ROUND} = jobs run sequentially
 *     within the round, and the machine requests each one
 * @param rechecks all managers are Quorate's, so a started service is rechecked in every round
 *     without a new uid from the master, which would change {@code manager_status} and {@code
 *     lrm_status} in every round
 * @param waiting services whose start must wait for the start order or for an obstacle on this node
 * @param armsFirst services frozen during a daemon restart are unfrozen only once lock and watchdog
 *     are held again; without this (in Proxmox VE scenarios) the master is notified immediately,
 *     and a node lost at that moment runs guests without a watchdog
 * @param toldUnguarded this node's published status says {@link LrmStatus#unguarded}
 * @param unhealthy services whose guest is running but unhealthy, with the remedy
 * @param leftLock this node's agent lock remains from an earlier life of the node, and no guest
 *     start is in progress; set for an LRM that waits for work
 * @param locked services whose guest is locked by another operation, such as a backup
 * @param missing nodes that are not members, which the master may not have recorded yet
 * @param held services whose guest is held; only a new lease can decide whether it resumes
 */
public record LrmReading(
    long nowMs,
    long wallSeconds,
    NodeName self,
    boolean quorate,
    boolean fresh,
    @Nullable ManagerStatus managerStatus,
    @Nullable Map<ServiceId, ServiceConfig> services,
    Set<ServiceId> runningGuests,
    List<FinishedJob> finished,
    @Nullable ShutdownRequest shutdown,
    Workers workers,
    boolean rechecks,
    Set<ServiceId> waiting,
    boolean armsFirst,
    boolean toldUnguarded,
    Map<ServiceId, Remedy> unhealthy,
    boolean leftLock,
    Set<ServiceId> locked,
    Set<NodeName> missing,
    Set<ServiceId> held) {

  public static final int MAX_WORKERS_DEFAULT = Workers.DEFAULT;
  public static final int WITHIN_THE_ROUND = 0;

  public LrmReading {
    services = services == null ? null : Values.sorted(services);
    runningGuests = Set.copyOf(runningGuests);
    finished = List.copyOf(finished);
    waiting = Set.copyOf(waiting);
    unhealthy = Map.copyOf(unhealthy);
    locked = Set.copyOf(locked);
    missing = Set.copyOf(missing);
    held = Set.copyOf(held);
  }

  /** For callers without health probes, guest locks or stale agent locks. */
  public LrmReading(
      long nowMs,
      long wallSeconds,
      NodeName self,
      boolean quorate,
      boolean fresh,
      @Nullable ManagerStatus managerStatus,
      @Nullable Map<ServiceId, ServiceConfig> services,
      Set<ServiceId> runningGuests,
      List<FinishedJob> finished,
      @Nullable ShutdownRequest shutdown,
      int maxWorkers,
      boolean rechecks,
      Set<ServiceId> waiting,
      boolean armsFirst) {
    this(
        nowMs,
        wallSeconds,
        self,
        quorate,
        fresh,
        managerStatus,
        services,
        runningGuests,
        finished,
        shutdown,
        Workers.of(maxWorkers),
        rechecks,
        waiting,
        armsFirst,
        false,
        Map.of(),
        false,
        Set.of(),
        Set.of(),
        Set.of());
  }

  /** This input as it is later, if these successful starts are all that has happened. */
  public LrmReading afterStarts(long laterMs, List<FinishedJob> starts) {
    Set<ServiceId> running = new HashSet<>(runningGuests);
    starts.forEach(start -> running.add(start.job().service()));
    return new LrmReading(
        laterMs,
        wallSeconds,
        self,
        quorate,
        fresh,
        managerStatus,
        services,
        running,
        starts,
        shutdown,
        workers,
        rechecks,
        waiting,
        armsFirst,
        toldUnguarded,
        unhealthy,
        leftLock,
        locked,
        missing,
        held);
  }
}
