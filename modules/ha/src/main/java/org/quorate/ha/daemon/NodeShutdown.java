package org.quorate.ha.daemon;

import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.quorate.fencing.lease.WatchdogUse.Holder;
import org.quorate.ha.LockName;
import org.quorate.ha.files.ClusterShutdownMark;
import org.quorate.ha.files.OperatorOff;
import org.quorate.ha.guestcalls.GuestGuard;
import org.quorate.ha.guestcalls.Guests;
import org.quorate.ha.lrm.LrmJob;
import org.quorate.ha.lrm.ShutdownRequest;
import org.quorate.ha.shutdown.JobProgress;
import org.quorate.ha.shutdown.ShutdownPhase;
import org.quorate.ha.shutdown.ShutdownView;
import org.quorate.ha.status.LrmState;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceState;
import org.quorate.ha.watchdog.Protection;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.io.ErrorText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops quorate-ha on a node that powers off or reboots. Corosync and the cluster file system stop
 * only after it, so the node keeps its vote until this is done.
 *
 * <ol>
 *   <li>The LRM stops or migrates the HA guests, with no time limit while it makes progress and its
 *       lease is refreshed. If no node can take them over, it stops them. It keeps its lock until
 *       their replicas are synced; guests without replicas run on meanwhile.
 *   <li>HA guests that the LRM was not in charge of, as when HA is disarmed, are shut down.
 *   <li>The node waits for its other guests, and syncs the remaining replicas.
 *   <li>It waits for the nodes that need its vote or replicate to it.
 * </ol>
 *
 * <p>The lease stays in force throughout: a node that loses quorum kills its HA guests, as it does
 * those that are held.
 */
final class NodeShutdown {
  private static final Logger LOG = LoggerFactory.getLogger("shutdown");
  private static final Duration POLL = Duration.ofMillis(200);

  /** Until every member has a published phase; it takes milliseconds. */
  private static final long SETTLE_MS = 1_000;

  /** A shorter loss of quorum is a membership change or a link failover. */
  private static final long QUORUM_LOST_MS = 5_000;

  /** The service manager of the host. */
  interface ServiceManager {
    /** Whether the guests outside HA are still being shut down. */
    boolean stopsOtherGuests();

    /** Keeps the service manager from killing this daemon for taking too long. */
    void extendTimeout();

    /** How long syncs may delay the host if no failover follows; incremental ones take seconds. */
    default Duration syncLimit() {
      return Duration.ofSeconds(30);
    }
  }

  /** The two managers of this node. */
  record Managers(CrmRounds crm, LrmRounds lrm, Runnable wake) {
    boolean ended() {
      return crm.ended() && lrm.ended();
    }
  }

  private final Node node;
  private final HaSettings settings;
  private final Managers managers;
  private final Guests guests;
  private final GuestGuard guard;
  private final ShutdownPeers peers;
  private final ServiceManager host;
  private final FinalSyncs syncs;

  /** The phase published to the other nodes. */
  private ShutdownPhase phase = ShutdownPhase.STOPPING;

  /** Whether the node is to stay off; set when the shutdown begins. */
  private boolean powersOff;

  /** When this node last had quorum, or the shutdown began. */
  private long quorateMs;

  NodeShutdown(
      Node node,
      HaSettings settings,
      Managers managers,
      Guests guests,
      GuestGuard guard,
      ShutdownPeers peers,
      ServiceManager host) {
    this.node = node;
    this.settings = settings;
    this.managers = managers;
    this.guests = guests;
    this.guard = guard;
    this.peers = peers;
    this.host = host;
    this.syncs = new FinalSyncs(node, guests);
    this.quorateMs = nowMs();
  }

  /** Returns whether the watchdog is closed. */
  boolean run(ShutdownRequest request) throws InterruptedException {
    powersOff = request.kind() == ShutdownRequest.Kind.POWER_OFF_NODE;
    discardHeldGuests();
    peers.announce(phase);
    markPowerOff();
    endManagers(request);
    if (!peers
        .managerStatus()
        .leavesAlone()) { // otherwise they are shut down with the non-HA guests
      shutDownRemaining();
      // The lease is no longer renewed: a reset would hit the other guests while they shut down.
      var unused = closeWatchdog();
    }
    while (host.stopsOtherGuests()) {
      pause();
    }
    shutDownRemaining();
    boolean closed = closeWatchdog();
    syncs.begin(_ -> true);
    while (syncs.areRunning()) {
      syncs.limit(mayFailOver(false), host.syncLimit());
      pause();
    }
    keepVote();
    return closed;
  }

  /** If their queued writes do not end with them, the watchdog resets the host meanwhile. */
  private void discardHeldGuests() throws InterruptedException {
    guard.holds().shutDown();
    while (guard.holds().hasQueuedWrites()) {
      pause();
    }
  }

  private void endManagers(ShutdownRequest asked) throws InterruptedException {
    managers.crm().shutDown();
    managers.wake().run();
    long beganMs = nowMs();
    // Do not start migrations to nodes that received the same shutdown command.
    while (asked.policy() == ShutdownRequest.Policy.MIGRATE && nowMs() - beganMs < SETTLE_MS) {
      pause();
    }
    Set<ServiceId> unreplicated = haGuests();
    boolean syncDue = unreplicated.removeAll(Set.copyOf(syncs.replicated()));
    ShutdownRequest request = asked.withStoppedLast(unreplicated);
    JobProgress progress = new JobProgress(nowMs());
    do {
      if (syncDue && managers.lrm().syncRequested()) {
        syncs.begin(haGuests()::contains);
        syncDue = false;
      }
      if (syncs.areRunning()) {
        progress = new JobProgress(nowMs()); // they have their own limits
        syncs.limit(mayFailOver(true), host.syncLimit());
      }
      Collection<LrmJob> jobs = protectedJobs();
      boolean stalled = progress.stalledMs(jobs, nowMs()) > settings.shutdownMax().toMillis();
      if (request.noTakeover()) {
        if (stalled) {
          LOG.warn(
              "the CRM and LRM of this node did not stop: continuing the shutdown without them");
          return;
        }
        jobs.stream()
            .filter(job -> job.command() == ServiceState.MIGRATE)
            .forEach(job -> guests.cancel(job.service()));
      } else {
        Optional<String> why = whyNoTakeover(stalled);
        if (why.isPresent()) {
          LOG.info(
              "shutting down the HA guests of this node instead of migrating them: {}", why.get());
          request = request.withoutTakeover();
          progress = new JobProgress(nowMs());
        }
      }
      managers.lrm().shutDown(request.withSyncPending(syncDue || syncs.areRunning()));
      managers.wake().run();
      pause();
    } while (!managers.ended());
  }

  /**
   * Whether guests may continue from their replicas: by HA, or by hand if this node stays off.
   *
   * @param active whether the master recovers them once the LRM has released its lock
   */
  private boolean mayFailOver(boolean active) {
    return !isClusterShutdown()
        && peers
            .view()
            .filter(view -> powersOff ? !view.allShutDown() : active && view.othersTakeOver())
            .isPresent();
  }

  private boolean isClusterShutdown() {
    return new ClusterShutdownMark(settings.run(), node.monotonicMs()).isSet();
  }

  /** The LRM's running jobs; none once its lease has expired, because its rounds may then hang. */
  private Collection<LrmJob> protectedJobs() {
    return node.watchdog().armedBy(Holder.LRM)
        ? managers.lrm().lastRound().map(last -> last.memory().running().values()).orElse(List.of())
        : List.of();
  }

  private Optional<String> whyNoTakeover(boolean stalled) {
    if (isClusterShutdown()) {
      return Optional.of("the whole cluster is shutting down");
    }
    if (peers.managerStatus().disarm() != null) {
      return Optional.of("HA is disarmed");
    }
    Optional<ShutdownView> view = peers.view().filter(ShutdownView::quorate);
    if (view.isPresent()) {
      quorateMs = nowMs();
    }
    if (view.isPresent() && !view.get().othersTakeOver()) {
      return Optional.of("the remaining nodes will have no quorum");
    }
    if (nowMs() - quorateMs >= QUORUM_LOST_MS || hasLostItsGuests()) {
      return Optional.of("this node has lost quorum or its HA agent lock");
    }
    return stalled
        ? Optional.of("no guest has been migrated for " + settings.shutdownMax().toSeconds() + " s")
        : Optional.empty();
  }

  private boolean hasLostItsGuests() {
    return !node.watchdog().armedBy(Holder.LRM)
        && managers
            .lrm()
            .lastRound()
            .filter(last -> last.memory().state() == LrmState.LOST_AGENT_LOCK)
            .isPresent();
  }

  /** Stopping a guest needs neither the lock nor quorum. */
  private void shutDownRemaining() throws InterruptedException {
    List<Thread> stops =
        runningHaGuests().stream()
            .map(sid -> Thread.ofVirtual().name("stop " + sid).start(() -> shutDown(sid)))
            .toList();
    while (stops.stream().anyMatch(Thread::isAlive)) {
      pause();
    }
  }

  private void shutDown(ServiceId sid) {
    LOG.info("{} is still running: shutting it down", sid);
    if (!guests.stop(sid, null)) {
      LOG.error("cannot stop {}: see its task log", sid);
    }
  }

  private Set<ServiceId> haGuests() {
    Set<ServiceId> services = new HashSet<>();
    try {
      node.files()
          .resources()
          .managed()
          .forEach((sid, config) -> {
            if (config.requested() != RequestedState.IGNORED) {
              services.add(sid);
            }
          });
    } catch (IOException | InvalidInput unreadable) {
      GuestGuard.read(settings.run().resolve(Protection.GUESTS)).ifPresent(services::addAll);
    }
    return services;
  }

  private Set<ServiceId> runningHaGuests() {
    Set<ServiceId> services = haGuests();
    try {
      Set<ServiceId> active = new HashSet<>(guests.running(services));
      active.addAll(guests.attached(services));
      return active;
    } catch (IOException unknown) {
      LOG.warn(
          "cannot determine which HA guests are still running: {}", ErrorText.describe(unknown));
      return Set.of();
    }
  }

  /**
   * An LRM that has lost its lock, or leaves a guest process running, leaves the watchdog armed.
   * The watchdog is closed on the same proof as at lease expiry: no HA guest runs, and none can
   * start.
   */
  private boolean closeWatchdog() throws InterruptedException {
    long beganMs = nowMs();
    while (node.watchdog().armedBy(Holder.LRM)) {
      if (!managers.lrm().ended() || nowMs() - beganMs > settings.shutdownMax().toMillis()) {
        return false;
      }
      if (guard.stopAll()) {
        try {
          node.watchdog().release(Holder.LRM);
          if (node.quorate()) {
            node.locks().release(LockName.agent(node.self()), node.id());
          }
        } catch (IOException failed) {
          LOG.warn("cannot release the watchdog and the lock: {}", ErrorText.describe(failed));
        }
      }
      pause();
    }
    return !node.watchdog().state().armed();
  }

  /**
   * Announces that this node is leaving, and leaves if that is still safe for the other nodes
   * shortly afterwards.
   */
  private void keepVote() throws InterruptedException {
    long beganMs = nowMs();
    long changedMs = beganMs;
    Set<NodeName> logged = Set.of();
    List<NodeName> sources = syncs.sources();
    for (var view = peers.view(); view.isPresent(); view = peers.view()) {
      long waitedMs = nowMs() - beganMs;
      Set<NodeName> needy = new TreeSet<>(view.get().stillSyncing(sources));
      ShutdownPhase next =
          needy.isEmpty() ? view.get().next(phase, waitedMs) : ShutdownPhase.WAITING;
      changedMs = next == phase ? changedMs : nowMs();
      phase = next;
      needy.addAll(view.get().waitsFor(waitedMs));
      if (needy.isEmpty() && nowMs() - changedMs >= SETTLE_MS) {
        return;
      }
      if (!needy.isEmpty() && !needy.equals(logged)) {
        LOG.info("this node stays in the cluster until the guests of {} have stopped", needy);
        logged = needy;
      }
      pause();
    }
  }

  private void pause() throws InterruptedException {
    peers.announce(phase);
    host.extendTimeout();
    markPowerOff();
    Thread.sleep(POLL);
  }

  /**
   * Keeps {@code power-on} from starting this node if it is fenced on its way down. Repeated, since
   * the mark is removed whenever the node regains quorum.
   */
  private void markPowerOff() {
    OperatorOff mark = new OperatorOff(node.files());
    try {
      if (powersOff && node.quorate() && !mark.isSet(node.self())) {
        mark.set(node.self(), "poweroff");
      }
    } catch (IOException failed) {
      LOG.debug(
          "cannot yet record that this node is being powered off on purpose: {}",
          ErrorText.describe(failed));
    }
  }

  private long nowMs() {
    return node.monotonicMs().getAsLong();
  }
}
