package org.quorate.ha.daemon;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorate.containment.hold.HoldRecords;
import org.quorate.corosync.cfg.Cfg;
import org.quorate.fencing.barrier.NftBarrier;
import org.quorate.fencing.lease.WatchdogUse.Holder;
import org.quorate.fencing.ledger.Timestamp;
import org.quorate.ha.LockName;
import org.quorate.ha.fencing.device.FenceControl;
import org.quorate.ha.fencing.driver.Agents;
import org.quorate.ha.fencing.driver.Fencer;
import org.quorate.ha.files.FenceCheckFiles;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.files.LedgerFile;
import org.quorate.ha.files.ProfileFiles;
import org.quorate.ha.guestcalls.GuestGuard;
import org.quorate.ha.guestcalls.GuestProcesses;
import org.quorate.ha.guestcalls.Guests;
import org.quorate.ha.hold.HoldDeadlines;
import org.quorate.ha.locks.ClusterLocks;
import org.quorate.ha.locks.EditLock;
import org.quorate.ha.locks.LockStore;
import org.quorate.ha.lrm.ShutdownRequest;
import org.quorate.ha.probe.ProbesFile;
import org.quorate.ha.readiness.Readiness;
import org.quorate.ha.watch.Cluster;
import org.quorate.ha.watch.Links;
import org.quorate.ha.watch.Rounds;
import org.quorate.ha.watchdog.Protection;
import org.quorate.ha.watchdog.WatchdogKeeper;
import org.quorate.linux.kernel.ChangeWatch;
import org.quorate.linux.kernel.SystemCalls;
import org.quorate.model.NodeName;
import org.quorate.tree.Tree;

/**
 * Wires up one node's HA manager: CRM, LRM and fencer each run their own rounds, woken by cluster
 * events. All external dependencies are passed to the constructor.
 */
final class HaNode implements Cluster.Listener, AutoCloseable {
  private final HaSettings settings;
  private final Tree tree;
  private final Node node;
  private final CrmRounds crm;
  private final LrmRounds lrm;
  private final FencerRounds fencer;
  private final Rounds crmRounds;
  private final Rounds lrmRounds;
  private final Rounds fencerRounds;
  private final Rounds fenceReadiness;
  private final Rounds deviceReads;
  private final Rounds deviceChecks;
  private final Rounds powerOns;
  private final Rounds restarts;
  private final ChangeWatch restartWatch = new ChangeWatch(this::wakeRestarts);
  private final ChangeWatch drillWatch = new ChangeWatch(this::wakeDrills);
  private final Rounds lossReads;
  private final Rounds storagePreparations;
  private final HealthRounds health;
  private final Rounds healthRounds;
  private final DisturbanceWatch disturbances;
  private final ImpairmentRounds impairments;
  private final StorageRounds lostStorages;
  private final Rounds storageRounds;
  private final Rounds startRounds;
  private final Rounds haltedRounds;
  private final Rounds watchRounds;
  private final Rounds agentLease;
  private final Rounds managerLease;
  private final Guests guests;
  private final GuestGuard guard;
  private final ShutdownPeers peers;
  private final Rounds announcement;
  private final Rounds lostHolds;
  private final Rounds cephRounds;
  private final HoldRounds holds;
  private final Rounds ownership;
  private final Rounds holdSteps;
  private final QueryPeers queryPeers;
  private final SelfFencingRounds selfFencing;
  private final Rounds questions;
  private final Rounds addresses;

  /** Set once, if the daemon accepts requests for watchdog drills. */
  private volatile @Nullable Rounds drills;

  HaNode(
      HaSettings settings,
      Tree tree,
      NodeName self,
      Cluster cluster,
      LockStore lockStore,
      Guests guests,
      ProbeRunner.Look look,
      Agents agents,
      WatchdogKeeper watchdog,
      GuestGuard guard,
      Readiness readiness,
      StorageRounds.Look storages) {
    this.settings = settings;
    this.tree = tree;
    HaFiles files = Host.of(settings).files(tree);
    ClusterLocks locks = new ClusterLocks(lockStore, () -> monotonicMs() * 1_000_000);
    FenceControl devices =
        FenceControl.of(
            files,
            lockStore,
            cluster::info,
            agents::start,
            settings.run(),
            FenceControl.BETWEEN_READ_BACKS,
            cluster::log);
    this.node =
        new Node(
            self,
            cluster,
            files,
            locks,
            new EditLock(locks, settings.run().resolve(EditLock.LOCAL_FILE)),
            new Fencer(
                self,
                settings.fencing(),
                agents,
                devices.queue(),
                files,
                HaNode::now,
                this::wakeFencer,
                this::proofChanged),
            watchdog,
            new OwnLedger(
                self, files, cluster, guard::stopAll, agents, HaNode::monotonicMs, this::rejoined),
            HaNode::monotonicMs);
    this.crm = new CrmRounds(node, settings, this::leasesCount, this::wakeCrm);
    this.disturbances = new DisturbanceWatch(node, guard.holds()::disturbances);
    guests.heldBy(guard.holds());
    RemedyQueue remedies = new RemedyQueue(disturbances);
    this.lrm =
        new LrmRounds(
            node,
            settings,
            guests,
            guard,
            readiness,
            remedies,
            this::nextLrmRound,
            this::wakeHolds);
    this.holds = new HoldRounds(node, settings, guard, lrm::leasesCount, this::wakeLrm);
    this.ownership = new Rounds("ownership", settings.period(), holds);
    this.holdSteps = new Rounds("holds", settings.period(), holds::maintain);
    guard.holds().onHold(holdSteps::wake);
    this.queryPeers = new QueryPeers(node, this::wakeFencer);
    this.selfFencing = new SelfFencingRounds(node, queryPeers, this::wakeFencer);
    this.questions = new Rounds("questions", settings.period(), selfFencing);
    this.addresses = new Rounds("addresses", settings.period(), queryPeers);

    this.health =
        new HealthRounds(
            node,
            lrm::lastRound,
            new ProbeRunner(look, guests::isPaused, this::wakeHealth),
            remedies,
            this::wakeLrm,
            disturbances);
    this.healthRounds = new Rounds("health", settings.period(), health);

    this.lostStorages =
        new StorageRounds(
            node,
            storages,
            new StorageRounds.Own(guard.holds(), disturbances, this::confirmsStorageFault),
            lrm::lastRound,
            remedies,
            this::wakeLrm,
            lrm::leasesCount);
    this.impairments =
        new ImpairmentRounds(
            node,
            storages.sensors(),
            () -> lostStorages.notes().and(new ObservedStorages(node).faults()),
            disturbances);
    this.storageRounds = new Rounds("lost-storages", settings.period(), lostStorages);
    this.watchRounds = new Rounds("nodes", settings.period(), crm.watched());
    this.haltedRounds =
        new Rounds(
            "halted",
            settings.period(),
            new HaltedRounds(
                self,
                cluster,
                guests,
                () -> lrm.lastRound().map(last -> last.reading().runningGuests()).orElse(Set.of()),
                remedies,
                this::wakeLrm));
    this.startRounds = lrm.starts().rounds();
    this.agentLease =
        lease(
            "lrm-lease",
            Holder.LRM,
            LockName.agent(self),
            () -> watchdog.armedBy(Holder.LRM),
            this::wakeLrm);
    this.managerLease =
        lease("crm-lease", Holder.CRM, LockName.MANAGER, crm::isInOffice, this::wakeCrm);
    this.fencer = new FencerRounds(node, crm, selfFencing, lrm::leasesCount, this::wakeFencer);
    this.crmRounds = new Rounds("crm", settings.period(), crm);
    this.lrmRounds = new Rounds("lrm", settings.period(), lrm);
    this.fencerRounds = new Rounds("fencer", settings.period(), fencer);
    this.fenceReadiness =
        new Rounds(
            "links",
            settings.period(),
            Cfg::newThread,
            new FenceReadiness(
                self,
                cluster::info,
                () -> crm.status().masterNode(),
                new Links()::to,
                HaNode::monotonicMs,
                this::expectLoss));
    this.guests = guests;
    this.guard = guard;
    this.peers = new ShutdownPeers(node);
    this.announcement = new Rounds("running", settings.period(), peers::announceRunning);
    this.lostHolds =
        new Rounds(
            "held", settings.period(), new HeldStateRecovery(node, guests, settings.period()));
    this.cephRounds = new Rounds("ceph", settings.period(), new CephRounds(node, settings));
    this.lossReads = new Rounds("losses", settings.period(), Cfg::newThread, fencer::readLosses);
    this.storagePreparations =
        new Rounds("storage-fences", settings.period(), fencer::prepareStorages);
    this.deviceReads =
        new Rounds("fence.cfg", settings.period(), () -> fencer.readDevices(this::wakeChecks));
    this.deviceChecks =
        new Rounds(
            "fence-checks",
            settings.period(),
            new DeviceCheckRounds(
                devices,
                fencer::states,
                () -> crm.status().masterNode(),
                HaNode::now,
                this::checked));
    this.restarts =
        new Rounds(
            "restarts",
            settings.period(),
            new RestartRounds(node, settings.run(), restartWatch, this::wakeLrm));
    this.powerOns =
        new Rounds(
            "power-on",
            settings.period(),
            new PowerOnRounds(devices, fencer::states, cluster::log));
  }

  private Rounds lease(
      String name, Holder holder, LockName lock, BooleanSupplier inUse, Runnable wakeHolder) {
    return new Rounds(
        name, settings.period(), new LeaseRounds(node, holder, lock, inUse, wakeHolder));
  }

  static WatchdogKeeper keeper(HaSettings settings, WatchdogKeeper.Drivers drivers) {
    return new WatchdogKeeper(
        drivers, settings.run().resolve(Protection.WATCHDOG), HaNode::monotonicMs);
  }

  static GuestGuard guard(HaSettings settings) {
    Host host = Host.of(settings);
    HoldRecords records = new HoldRecords(settings.run().resolve(HoldRecords.NAME));
    return new GuestGuard(
        settings.run(),
        GuestProcesses.of(settings.guestRun(), host.containers()),
        host.holds(records),
        new NftBarrier(records));
  }

  static void holdAtLeaseEnd(WatchdogKeeper watchdog, GuestGuard guard) {
    watchdog.stopGuestsBy(() ->
        guard.holdAll(
            HoldDeadlines.of(watchdog.terms().orElseThrow().lease()),
            watchdog.overdueMs().orElse(0)));
  }

  /** Lets the other nodes ask whether this one fences itself; call before {@link #start}. */
  void answerAt(QueryPeers.Endpoint endpoint) {
    queryPeers.answerAt(endpoint);
  }

  void start() {
    // Without it, quorate-api watches the parent and wakes for each renewal of the lease.
    var unused = settings.run().resolve(HoldRecords.NAME).toFile().mkdir();
    rounds().forEach(Rounds::start);
  }

  /** Starts accepting root's requests for watchdog drills. */
  void takeDrills(WatchdogDrill.Daemon daemon) {
    takeDrills(daemon, node.monotonicMs());
  }

  /**
   * @param countdownMs the clock by which a watchdog is late
   */
  void takeDrills(WatchdogDrill.Daemon daemon, LongSupplier countdownMs) {
    ShutdownRequest restart =
        new ShutdownRequest(
            ShutdownRequest.Kind.RESTART_DAEMON, ShutdownRequest.Policy.CONDITIONAL);
    Rounds rounds =
        new Rounds(
            "drill",
            settings.period(),
            new WatchdogDrill(
                node,
                settings,
                guests,
                peers,
                () -> shutDown(restart),
                daemon,
                countdownMs,
                drillWatch));
    drills = rounds;
    rounds.start();
  }

  private List<Rounds> rounds() {
    Stream<Rounds> own =
        Stream.of(
            announcement,
            lostHolds,
            deviceReads,
            deviceChecks,
            powerOns,
            restarts,
            lossReads,
            cephRounds,
            storagePreparations,
            fenceReadiness,
            fencerRounds,
            crmRounds,
            lrmRounds,
            healthRounds,
            storageRounds,
            startRounds,
            haltedRounds,
            watchRounds,
            ownership,
            holdSteps,
            questions,
            addresses,
            agentLease,
            managerLease);
    return Stream.concat(own, impairments.rounds().stream()).toList();
  }

  private static Timestamp now() {
    return new Timestamp(monotonicMs(), System.currentTimeMillis());
  }

  /** Milliseconds since boot: the same for all processes, and includes time in suspend. */
  private static long monotonicMs() {
    return SystemCalls.bootMs();
  }

  private boolean leasesCount() {
    return lrm.leasesCount();
  }

  private boolean confirmsStorageFault() {
    return impairments.confirmsStorageFault();
  }

  private void wakeFencer() {
    fencerRounds.wake();
  }

  private void expectLoss(Set<NodeName> nodes) {
    if (selfFencing.suspect(nodes)) {
      questions.wake();
    }
    node.fencer().expect(nodes);
  }

  private void wakeHolds() {
    ownership.wake();
    if (!guard.holds().isEmpty()) {
      holdSteps.wake();
    }
  }

  private void wakeRestarts() {
    restarts.wake();
  }

  private void wakeDrills() {
    Optional.ofNullable(drills).ifPresent(Rounds::wake);
  }

  private void rejoined() {
    lostHolds.wake();
    wakeLrm();
    wakeFencer();
  }

  private void proofChanged() {
    wakeCrm();
    cephRounds.wake();
  }

  private void wakeChecks() {
    deviceChecks.wake();
  }

  private void checked() {
    deviceReads.wake();
    wakeChecks();
  }

  private void wakeCrm() {
    crmRounds.wake();
  }

  private void wakeHealth() {
    healthRounds.wake();
  }

  private void wakeLrm() {
    lrm.wake();
  }

  private void nextLrmRound() {
    lrmRounds.wake();
  }

  @Override
  public void membership() {
    var unused = crm.watched().view();
    watchRounds.wake();
    lrm.membership();
    impairments.refresh();
    lostHolds.wake();
    lossReads.wake();
    fenceReadiness.wake();
    questions.wake();
    wakeChecks();
    powerOns.wake();
    wakeFencer();
    wakeCrm();
    wakeLrm();
    cephRounds.wake();
    disturbances.observe();
  }

  @Override
  public void changed(String path) {
    if (path.isEmpty() || path.equals(HaFiles.FENCE) || FenceCheckFiles.isPath(path)) {
      deviceReads.wake();
    }
    if (LedgerFile.isPath(path)) {
      lossReads.wake();
      cephRounds.wake();
    }
    if (path.isEmpty() || path.equals(ProbesFile.PATH)) {
      health.reread();
      wakeHealth();
    }
    if (holds.changed(path)) {
      ownership.wake();
    }
    if (path.isEmpty() || path.equals(ProfileFiles.QUORATE)) {
      impairments.refresh();
    }
    lostStorages.changed(path);
    crm.changed(path);
    lrm.changed(path);
    if (crm.concerns(path)) {
      wakeCrm();
    }
    if (lrm.concerns(path)) {
      wakeLrm();
    }
  }

  /** Stops HA on a node that powers off or reboots; returns false if the watchdog stays armed. */
  boolean shutDownNode(ShutdownRequest request, NodeShutdown.ServiceManager host)
      throws InterruptedException {
    Runnable wake =
        () -> {
          wakeCrm();
          wakeLrm();
        };
    NodeShutdown.Managers managers = new NodeShutdown.Managers(crm, lrm, wake);
    return new NodeShutdown(node, settings, managers, guests, guard, peers, host).run(request);
  }

  /** Stops LRM and CRM for a daemon restart; returns false on timeout. */
  boolean shutDown(ShutdownRequest request) throws InterruptedException {
    lrm.shutDown(request);
    long beganMs = node.monotonicMs().getAsLong();
    long limitMs = settings.shutdownMax().toMillis();
    while (!(crm.ended() && lrm.ended())) {
      long waitedMs = node.monotonicMs().getAsLong() - beganMs;
      if (waitedMs > limitMs) {
        return false;
      }
      if (request.stopsCrm(lrm.ended(), waitedMs, limitMs)) {
        crm.shutDown();
      }
      wakeCrm();
      wakeLrm();
      Thread.sleep(Duration.ofMillis(200));
    }
    return true;
  }

  ShutdownRequest.Policy shutdownPolicy() {
    try {
      return node.files().shutdownPolicy();
    } catch (IOException unreadable) {
      return ShutdownRequest.Policy.CONDITIONAL;
    }
  }

  /** After {@link #close}: waits for the rounds in progress to end. */
  void awaitRounds(Duration limit) throws InterruptedException {
    for (Rounds rounds : rounds()) {
      var unused = rounds.ended(limit);
    }
  }

  /** Stops abruptly, like a kill: nothing is released. */
  @Override
  public void close() {
    rounds().forEach(Rounds::close);
    Optional.ofNullable(drills).ifPresent(Rounds::close);
    restartWatch.close();
    drillWatch.close();
    queryPeers.close();
    node.fencer().close();
    node.watchdog().close();
    tree.close();
  }
}
