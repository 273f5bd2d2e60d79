package org.quorate.guest.vm;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.quorate.guest.BootQueue;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.GuestSettings;
import org.quorate.guest.GuestStatus;
import org.quorate.guest.Quorum;
import org.quorate.guest.RecoveryListener;
import org.quorate.guest.backup.Backups;
import org.quorate.guest.backup.Restores;
import org.quorate.guest.clone.Clones;
import org.quorate.guest.cloudinit.CloudInit;
import org.quorate.guest.config.VmConfig;
import org.quorate.guest.disk.Disks;
import org.quorate.guest.importing.DiskImport;
import org.quorate.guest.launch.CommandPreview;
import org.quorate.guest.lifecycle.GuardedStart;
import org.quorate.guest.lifecycle.GuestRemoval;
import org.quorate.guest.lifecycle.Hibernation;
import org.quorate.guest.lifecycle.StartCheck;
import org.quorate.guest.lifecycle.StartOverrides;
import org.quorate.guest.migration.MigrationOptions;
import org.quorate.guest.migration.check.MigrationPreconditions;
import org.quorate.guest.migration.live.LiveMigration;
import org.quorate.guest.migration.nodes.Cluster;
import org.quorate.guest.migration.nodes.FoundVolume;
import org.quorate.guest.monitor.MachineControl;
import org.quorate.guest.monitor.PauseTracker;
import org.quorate.guest.ovf.OvfImport;
import org.quorate.guest.process.QemuProcess;
import org.quorate.guest.recovery.InterruptedChanges;
import org.quorate.guest.recovery.OrphanedAllocations;
import org.quorate.guest.recovery.Reattach;
import org.quorate.guest.replication.source.Replication;
import org.quorate.guest.runtime.GuestAgents;
import org.quorate.guest.runtime.NicReconnect;
import org.quorate.guest.snapshot.Snapshots;
import org.quorate.guest.volume.CopyLimit;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.io.ReadLimit;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;

/**
 * This node's guests: the door of the module. QEMU processes outlive the daemon; they are found
 * again by their pid file, command line and QMP socket.
 *
 * <p>Methods throw {@link InvalidInput} for wrong values and {@link Refused} when the guest's state
 * forbids the operation: nothing was done then. {@link IOException} says that it failed; a start
 * that failed leaves no QEMU behind, a failed stop names what is left.
 */
public final class Guests {
  private final GuestWiring wiring;

  /** Guests of a node from which none moves while it runs. */
  public Guests(GuestSettings settings, Storages storages) {
    this(settings, storages, Cluster.ALONE);
  }

  public Guests(GuestSettings settings, Storages storages, Cluster cluster) {
    this(settings, storages, cluster, Quorum.of(cluster::quorate));
  }

  /**
   * @param quorum asked at each start
   */
  public Guests(GuestSettings settings, Storages storages, Cluster cluster, Quorum quorum) {
    this(new GuestWiring(settings, storages, cluster, quorum));
  }

  public Guests(GuestWiring wiring) {
    this.wiring = wiring;
  }

  /**
   * Finds the guests that run since before this daemon's start and tidies up after those that ended
   * meanwhile. Call when the daemon begins; a guest that is at work meanwhile is left alone.
   */
  public void adopt(RecoveryListener findings) throws IOException, InterruptedException {
    Thread.ofVirtual().name("host").start(this::knowHost);
    new Reattach(
            wiring.settings,
            wiring.store,
            wiring.storages,
            wiring.replicas,
            wiring.locker,
            wiring.processes,
            wiring.cleanup,
            wiring.marks,
            wiring.guestFreeze,
            wiring.diskSnapshots,
            wiring.diskMoveFactory,
            wiring.exitWatcher,
            wiring.liveMigration,
            wiring.backups,
            new OrphanedAllocations(
                wiring.settings,
                wiring.store,
                wiring.storages,
                wiring.locks,
                wiring.processes,
                wiring.allocationLocks,
                wiring.allocations,
                wiring.reassignment,
                wiring.diskMoveFactory,
                wiring.cluster,
                findings),
            new InterruptedChanges(
                wiring.store,
                wiring.locks,
                wiring.cluster,
                wiring.snapshots,
                wiring.clones,
                findings),
            findings)
        .run();
  }

  /** Asking QEMU and the first command line take half a second, which no guest should wait for. */
  private void knowHost() {
    try {
      wiring.launchPlanner.rehearse();
    } catch (IOException later) {
      // Whoever needs it asks again, and hears why.
    } catch (InterruptedException ending) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * How fast disks may be copied from and to storages, by their settings and the cluster's.
   *
   * @param work {@code clone}, {@code move} or {@code restore}
   * @param datacenter the text of datacenter.cfg
   * @return bytes a second; 0 for no limit
   */
  public long copyLimit(String work, Collection<StorageId> storages, String datacenter)
      throws IOException {
    List<StorageDefinition> known = new ArrayList<>();
    for (StorageId storage : storages) {
      wiring.storages.config().storage(storage).ifPresent(known::add);
    }
    return CopyLimit.of(work, known, datacenter);
  }

  /** This node's guests without asking QEMU; ordered by id. */
  public List<GuestStatus> list() throws IOException, InterruptedException {
    return wiring.statusReader.all();
  }

  /** Makes the directory of this node's configurations; one that is there is fine. */
  public void makeDirectory() throws IOException {
    wiring.store.makeDirectory();
  }

  /** The guests whose configuration is this node's. */
  public SortedSet<VmId> local() throws IOException {
    return wiring.store.local();
  }

  /** The guests that run on this node, whatever their configuration says. */
  public SortedSet<VmId> runningHere() throws IOException {
    SortedSet<VmId> known = new TreeSet<>(wiring.processes.started());
    known.addAll(wiring.store.local());
    SortedSet<VmId> running = new TreeSet<>(QemuProcess.findAll(wiring.runFiles, known).keySet());
    running.removeAll(wiring.marks.allIncoming().keySet());
    return running;
  }

  /** Every guest of the cluster and its node. */
  public SortedMap<VmId, NodeName> everywhere() throws IOException {
    return wiring.store.everywhere();
  }

  /** How the guest is doing, QEMU's own word included. */
  public GuestStatus status(VmId vmid) throws IOException, InterruptedException {
    return wiring.statusReader.status(vmid, wiring.store.require(vmid), true);
  }

  /** The guest's configuration file. */
  public VmConfig config(VmId vmid) throws IOException {
    return wiring.store.require(vmid);
  }

  /** As {@link Storages#reachableVolumes}. */
  public List<VolumeId> reachableDisks(VmId vmid) throws IOException {
    return wiring.storages.reachableVolumes(vmid);
  }

  /** The configurations of the guests of all nodes. */
  public Map<VmId, VmConfig> configsEverywhere() throws IOException {
    Map<VmId, VmConfig> all = new TreeMap<>();
    for (Map.Entry<VmId, NodeName> guest : everywhere().entrySet()) {
      wiring
          .store
          .read(guest.getValue(), guest.getKey())
          .ifPresent(one -> all.put(guest.getKey(), one));
    }
    return all;
  }

  /**
   * Refuses what {@link #create} would refuse, without doing anything.
   *
   * @throws InvalidInput for a wrong value
   * @throws Refused when the id is taken
   */
  public void checkCreate(VmId vmid, Map<String, String> options) throws IOException {
    wiring.guestCreation.check(vmid, options);
  }

  /** Makes a guest: takes the id, allocates its disks, then writes its configuration. */
  public void create(VmId vmid, Map<String, String> options, Progress progress)
      throws IOException, InterruptedException {
    wiring.guestCreation.create(vmid, options, progress);
  }

  /**
   * Changes the configuration. What a running guest cannot take waits as pending for its next
   * start.
   */
  public void set(VmId vmid, ConfigChange wanted, Progress progress)
      throws IOException, InterruptedException {
    try (GuestLocks.Held held = wiring.locker.lock(vmid)) {
      wiring.guestChange.apply(vmid, wanted, progress);
    }
  }

  /**
   * Refuses what {@link #start} would refuse because this node is cut off, without doing anything.
   */
  public void requireQuorum(VmId vmid) {
    wiring.ownership.requireQuorum(GuardedStart.notStarted(vmid));
  }

  /** As {@link #requireQuorum(VmId)}, for all guests. */
  public void requireQuorum() {
    wiring.ownership.requireQuorum("guests are not started");
  }

  /** Whether this node may start guests now. */
  public boolean isQuorate() {
    return wiring.ownership.isPresent();
  }

  /**
   * Returns when this node may start guests.
   *
   * @param told why it waits
   */
  public void awaitQuorum(Consumer<String> told) throws InterruptedException {
    wiring.ownership.await(told);
  }

  /**
   * As {@link #start(VmId, boolean, boolean, boolean, Progress)}, refused at once without quorum.
   */
  public void start(VmId vmid, boolean ignoreLock, Progress progress)
      throws IOException, InterruptedException {
    start(vmid, ignoreLock, false, false, progress);
  }

  /**
   * Starts the guest, if this node knows that it is the one to run it. It may be known that its
   * former instance is gone.
   *
   * <p>QEMU locks the images it writes to. On a network file system the lock of a node that lost
   * its power outlives it: with NFSv4 for the server's lease time (90 s), with NFSv3 until that
   * node is back. A guest that was recovered with proof is started although its images are still
   * locked: this QEMU then takes no image locks. Only the HA manager, which has the proof, may say
   * so; every other start keeps the locks.
   *
   * @param recovered whether it is proven that the guest's former instance can no longer write
   * @param patient wait some seconds for a quorum that is missing
   */
  public void start(
      VmId vmid, boolean ignoreLock, boolean recovered, boolean patient, Progress progress)
      throws IOException, InterruptedException {
    wiring.guardedStart.start(
        vmid, ignoreLock, recovered, patient, StartOverrides.NOTHING, progress);
  }

  /**
   * Starts a guest of the {@link #bootQueue}.
   *
   * @return false if it is no longer queued: then nothing was done
   */
  public boolean startQueued(VmId vmid, Progress progress)
      throws IOException, InterruptedException {
    return wiring.guardedStart.startQueued(vmid, progress);
  }

  /** The guests that wait for their start after the host's boot. */
  public BootQueue bootQueue() {
    return wiring.bootQueue;
  }

  /** What keeps guests from starting on this node. */
  public StartCheck startCheck() {
    return wiring.startCheck;
  }

  /** As {@link #start(VmId, boolean, Progress)}, with another machine or CPU this time. */
  public void start(VmId vmid, boolean ignoreLock, StartOverrides once, Progress progress)
      throws IOException, InterruptedException {
    wiring.guardedStart.start(vmid, ignoreLock, false, false, once, progress);
  }

  /**
   * Guests that run on this node although their configuration is another node's, or gone; each with
   * its node. Empty as long as this node is cut off.
   */
  public SortedMap<VmId, Optional<NodeName>> misplaced() throws IOException {
    return wiring.misplacedGuests.find();
  }

  /**
   * Refuses a guest that is neither this node's nor runs here. What runs here can always be ended
   * here, also when its configuration moved away.
   */
  public void requireHere(VmId vmid) throws IOException {
    if (!wiring.misplacedGuests.runsWithoutFile(vmid)) {
      wiring.store.require(vmid);
    }
  }

  /** Ends the guest at once, like pulling its plug; one that is stopped already is fine. */
  public void stop(VmId vmid, boolean ignoreLock, Progress progress)
      throws IOException, InterruptedException {
    stop(vmid, ignoreLock, Optional.empty(), progress);
  }

  /**
   * As {@link #stop(VmId, boolean, Progress)}.
   *
   * @param patience how long a QEMU that hangs may take before it is killed; empty for the usual
   */
  public void stop(VmId vmid, boolean ignoreLock, Optional<Duration> patience, Progress progress)
      throws IOException, InterruptedException {
    try (GuestLocks.Held held = wiring.locker.lock(vmid)) {
      wiring.guestStop.requireAllowed(
          vmid, ignoreLock || wiring.misplacedGuests.runsWithoutFile(vmid));
      wiring.bootQueue.settle(vmid);
      wiring.guestStop.stop(vmid, patience, progress);
    }
  }

  /**
   * Asks the guest to shut down, through its agent or else by its power button, and waits.
   *
   * @param limit how long
   * @param force stop it when the time is up, instead of failing
   * @return false if it was stopped by force
   */
  public boolean shutdown(
      VmId vmid, Duration limit, boolean force, boolean ignoreLock, Progress progress)
      throws IOException, InterruptedException {
    boolean free = ignoreLock || wiring.misplacedGuests.runsWithoutFile(vmid);
    return wiring.guestStop.shutdown(vmid, limit, force, free, progress);
  }

  /** Shuts the guest down and starts it again, with its pending changes. */
  public void reboot(VmId vmid, Duration limit, Progress progress)
      throws IOException, InterruptedException {
    wiring.processes.requireRunning(vmid);
    wiring.ownership.await(vmid, "VM " + vmid + " is not rebooted", false, progress);
    List<String> obstacles = wiring.launchPlanner.permanentObstacles(vmid);
    if (!obstacles.isEmpty()) {
      throw new Refused(
          "VM "
              + vmid
              + " is not rebooted, because it could not start again: "
              + String.join("; ", obstacles));
    }
    wiring.guestStop.shutdown(vmid, limit, false, false, progress);
    start(vmid, false, false, true, progress);
  }

  /**
   * Saves the guest's memory on a volume and ends it; its next start goes on from there.
   *
   * @param storage for the memory; empty for the guest's own choice
   */
  public void hibernate(VmId vmid, Optional<StorageId> storage, Progress progress)
      throws IOException, InterruptedException {
    wiring.hibernation.suspend(vmid, storage, progress);
  }

  /** Whether the guest's memory lies on a volume. */
  public boolean isAsleep(VmId vmid) throws IOException {
    return Hibernation.of(wiring.store.require(vmid)).isPresent();
  }

  /**
   * Whether its QEMU runs on this node, whatever its configuration says. One that waits for a
   * migration does not run.
   */
  public boolean running(VmId vmid) throws IOException {
    return wiring.processes.find(vmid).isPresent() && wiring.marks.incoming(vmid).isEmpty();
  }

  /**
   * Removes what a guest that ended left on this node: interfaces, sockets, helpers.
   *
   * @throws Refused when it runs
   */
  public void cleanUp(VmId vmid) throws IOException, InterruptedException {
    try (GuestLocks.Held held = wiring.locker.lock(vmid)) {
      if (wiring.processes.find(vmid).isPresent() || wiring.marks.has(vmid)) {
        throw new Refused("VM " + vmid + " is running: there is nothing to clean up");
      }
      wiring.cleanup.afterExit(vmid);
    }
  }

  /** The guests whose QEMU lives and does not execute them. */
  public PauseTracker standstills() {
    return wiring.pauseTracker;
  }

  /** The connections of running guests to the host's bridges. */
  public NicReconnect cables() {
    return wiring.nicReconnect;
  }

  /** What guests read at their first start. */
  public CloudInit cloudInit() {
    return wiring.cloudInit;
  }

  /** The programs in guests that speak for them. */
  public GuestAgents agents() {
    return wiring.guestAgents;
  }

  /** The machines of guests that run. */
  public MachineControl machines() {
    return wiring.machineControl;
  }

  /** What is done with a guest's disks as they are. */
  public Disks disks() {
    return wiring.disks;
  }

  /** Guests made of what other products saved. */
  public OvfImport descriptors() {
    return new OvfImport(this);
  }

  /** States of a guest to which it can go back. */
  public Snapshots snapshots() {
    return wiring.snapshots;
  }

  /** Guests made from others. */
  public Clones clones() {
    return wiring.clones;
  }

  /** Disks that come from elsewhere. */
  public DiskImport imports() {
    return wiring.diskImport;
  }

  /** Guests as files. */
  public Backups backups() {
    return wiring.backups;
  }

  /** Guests made from their backups. */
  public Restores restores() {
    return wiring.restores;
  }

  /** Guests' disks that are copied to other nodes again and again. */
  public Replication replication() {
    return wiring.replication;
  }

  /** What must be so that a guest can run on another node. */
  public MigrationPreconditions migrationConditions() {
    return wiring.migrationPreconditions;
  }

  /** Guests that move while they run. */
  public LiveMigration migrations() {
    return wiring.liveMigration;
  }

  /**
   * Removes a stopped guest with all of its disks; those that are gone already are fine.
   *
   * @param unreferenced also those disks of the guest that its configuration does not name
   */
  public void destroy(VmId vmid, boolean unreferenced, boolean ignoreLock, Progress progress)
      throws IOException, InterruptedException {
    destroy(vmid, unreferenced, ignoreLock, () -> {}, progress);
  }

  /**
   * As {@link #destroy(VmId, boolean, boolean, Progress)}.
   *
   * @param first done when nothing stands in the way any more and the guest cannot be started; when
   *     it fails, the guest stays as it is
   */
  public void destroy(
      VmId vmid,
      boolean unreferenced,
      boolean ignoreLock,
      GuestRemoval.BeforeRemoval first,
      Progress progress)
      throws IOException, InterruptedException {
    wiring.ownership.await(vmid, "VM " + vmid + " is not destroyed", false, progress);
    wiring.guestRemoval.destroy(vmid, unreferenced, ignoreLock, first, progress);
    wiring.bootQueue.settle(vmid);
    wiring.replicaCleanup.afterDestroy(vmid, progress);
  }

  /**
   * How the guest would be started now, its pending changes applied. Nothing is done for it, and
   * what this node lacks does not matter.
   *
   * @throws InvalidInput when an option keeps it from starting
   */
  public CommandPreview preview(VmId vmid) throws IOException, InterruptedException {
    return wiring.launchPlanner.preview(vmid, wiring.store.require(vmid));
  }

  /**
   * What this node lacks to run a guest of any node of the cluster, a sentence each.
   *
   * @param running whether it needs its memory here at once
   */
  public List<String> obstacles(VmId vmid, boolean running)
      throws IOException, InterruptedException {
    return wiring.launchPlanner.obstacles(vmid, running);
  }

  /**
   * Gives a stopped guest to another node. All of its disks must be where that node sees them.
   *
   * @throws Refused naming what is in the way; then nothing was changed
   */
  public void handOver(VmId vmid, NodeName target, boolean ignoreLock, Progress progress)
      throws IOException, InterruptedException {
    MigrationOptions terms =
        new MigrationOptions(0, MigrationOptions.DOWNTIME_MS, Optional.empty());
    wiring.offlineMigration.run(vmid, target, terms, ignoreLock, false, progress);
  }

  /** As {@link #handOver}; refuses if the guest would get other volumes than it has here. */
  public void handOverForHa(VmId vmid, NodeName target, boolean ignoreLock, Progress progress)
      throws IOException, InterruptedException {
    MigrationOptions terms =
        new MigrationOptions(0, MigrationOptions.DOWNTIME_MS, Optional.empty());
    wiring.offlineMigration.run(vmid, target, terms, ignoreLock, true, progress);
  }

  /** What this node has under the name of a volume of any node's guest; empty if nothing. */
  public Optional<FoundVolume> findVolume(VmId vmid, VolumeId volume) throws IOException {
    return wiring.volumeLookup.find(vmid, volume);
  }

  /**
   * As {@link #handOver}; disks that only this node has are copied to the terms' storages, and
   * freed here when the guest is the other node's.
   */
  public void move(
      VmId vmid, NodeName target, MigrationOptions terms, boolean ignoreLock, Progress progress)
      throws IOException, InterruptedException {
    wiring.offlineMigration.run(
        vmid, target, terms.withLocalDisks(terms.storages()), ignoreLock, false, progress);
  }

  /** The certificate of the cluster's authority, for viewers; empty when there is none. */
  public String authority() {
    try {
      return ReadLimit.DEFAULT.readString(
          wiring.settings.nodes().resolveSibling("pve-root-ca.pem"));
    } catch (IOException none) {
      return "";
    }
  }

  /** Where the guest's screen is shown to VNC. */
  public Path screen(VmId vmid) {
    return Path.of(wiring.runFiles.vnc(vmid));
  }

  /** Where the guest's serial port is, for a console. */
  public Path serial(VmId vmid, int port) {
    return Path.of(wiring.runFiles.serial(vmid, port));
  }
}
