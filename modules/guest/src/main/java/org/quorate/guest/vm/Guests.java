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
import org.quorate.guest.LocalLocks;
import org.quorate.guest.Ownership;
import org.quorate.guest.Quorum;
import org.quorate.guest.RecoveryListener;
import org.quorate.guest.backup.Backups;
import org.quorate.guest.backup.Restores;
import org.quorate.guest.clone.Clones;
import org.quorate.guest.cloudinit.CloudInit;
import org.quorate.guest.config.VmConfig;
import org.quorate.guest.disk.Disks;
import org.quorate.guest.edit.GuestChange;
import org.quorate.guest.edit.GuestCreation;
import org.quorate.guest.edit.GuestEdit;
import org.quorate.guest.importing.DiskImport;
import org.quorate.guest.launch.CommandPreview;
import org.quorate.guest.lifecycle.GuardedStart;
import org.quorate.guest.lifecycle.GuestRemoval;
import org.quorate.guest.lifecycle.GuestStart;
import org.quorate.guest.lifecycle.GuestStop;
import org.quorate.guest.lifecycle.Hibernation;
import org.quorate.guest.lifecycle.StartCheck;
import org.quorate.guest.lifecycle.StartOverrides;
import org.quorate.guest.migration.MigrationOptions;
import org.quorate.guest.migration.check.MigrationPreconditions;
import org.quorate.guest.migration.disks.VolumeLookup;
import org.quorate.guest.migration.live.LiveMigration;
import org.quorate.guest.migration.nodes.Cluster;
import org.quorate.guest.migration.nodes.FoundVolume;
import org.quorate.guest.migration.offline.OfflineMigration;
import org.quorate.guest.monitor.MachineControl;
import org.quorate.guest.monitor.PauseTracker;
import org.quorate.guest.monitor.StatusReader;
import org.quorate.guest.ovf.OvfImport;
import org.quorate.guest.process.QemuProcess;
import org.quorate.guest.recovery.InterruptedChanges;
import org.quorate.guest.recovery.OrphanedAllocations;
import org.quorate.guest.recovery.Reattach;
import org.quorate.guest.replication.source.ReplicaCleanup;
import org.quorate.guest.replication.source.Replication;
import org.quorate.guest.runtime.ExitWatcher;
import org.quorate.guest.runtime.GuestAgents;
import org.quorate.guest.runtime.MisplacedGuests;
import org.quorate.guest.runtime.NicReconnect;
import org.quorate.guest.runtime.Workplace;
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
  private final Workplace at;
  private final Cluster cluster;

  private final GuestCreation creation;
  private final GuestChange change;
  private final GuestStart start;
  private final GuestStop stop;
  private final ExitWatcher endings;
  private final StatusReader watch;
  private final PauseTracker standstills;
  private final NicReconnect cables;
  private final GuestAgents agents;
  private final MachineControl machines;
  private final Disks disks;
  private final Snapshots snapshots;
  private final Clones clones;
  private final Backups backups;
  private final Restores restores;
  private final Replication replication;
  private final MigrationPreconditions conditions;
  private final LiveMigration migrations;
  private final Ownership ownership;
  private final MisplacedGuests misplaced;
  private final GuardedStart beginning;
  private final StartCheck startCheck;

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
    this(Workplace.of(settings, storages), cluster, quorum);
  }

  public Guests(Workplace at, Cluster cluster, Quorum quorum) {
    this.at = at;
    this.cluster = cluster;
    GuestEdit edit = new GuestEdit(at);
    creation = new GuestCreation(at, edit);
    start = new GuestStart(at, edit, new LocalLocks(Path.of("/proc/locks")));
    change = new GuestChange(at, edit, start.launches());
    stop = new GuestStop(at);
    endings = new ExitWatcher(at);
    ownership = new Ownership(quorum);
    standstills = new PauseTracker(at, ownership);
    cables = new NicReconnect(at);
    watch = new StatusReader(at, standstills);
    agents = new GuestAgents(at);
    machines = new MachineControl(at, standstills);
    disks = new Disks(at);
    snapshots = new Snapshots(at, stop);
    clones = new Clones(at);
    backups = new Backups(at);
    restores = new Restores(at);
    replication = new Replication(at, cluster);
    conditions = new MigrationPreconditions(at, cluster);
    migrations = new LiveMigration(at, start, stop, cluster, conditions, endings::expect);
    misplaced = new MisplacedGuests(at, ownership);
    beginning = new GuardedStart(at, start, ownership, misplaced, endings);
    startCheck = new StartCheck(at, start.launches());
  }

  /**
   * Finds the guests that run since before this daemon's start and tidies up after those that ended
   * meanwhile. Call when the daemon begins; a guest that is at work meanwhile is left alone.
   */
  public void adopt(RecoveryListener findings) throws IOException, InterruptedException {
    Thread.ofVirtual().name("host").start(this::knowHost);
    new Reattach(
            at,
            endings,
            migrations,
            backups,
            new OrphanedAllocations(at, cluster, findings),
            new InterruptedChanges(at, cluster, snapshots, clones, findings),
            findings)
        .run();
  }

  /** Asking QEMU and the first command line take half a second, which no guest should wait for. */
  private void knowHost() {
    try {
      start.launches().rehearse();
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
      at.storages().config().storage(storage).ifPresent(known::add);
    }
    return CopyLimit.of(work, known, datacenter);
  }

  /** This node's guests without asking QEMU; ordered by id. */
  public List<GuestStatus> list() throws IOException, InterruptedException {
    return watch.all();
  }

  /** Makes the directory of this node's configurations; one that is there is fine. */
  public void makeDirectory() throws IOException {
    at.store().makeDirectory();
  }

  /** The guests whose configuration is this node's. */
  public SortedSet<VmId> local() throws IOException {
    return at.store().local();
  }

  /** The guests that run on this node, whatever their configuration says. */
  public SortedSet<VmId> runningHere() throws IOException {
    SortedSet<VmId> known = new TreeSet<>(at.started());
    known.addAll(at.store().local());
    SortedSet<VmId> running = new TreeSet<>(QemuProcess.findAll(at.files(), known).keySet());
    running.removeAll(at.marks().allIncoming().keySet());
    return running;
  }

  /** Every guest of the cluster and its node. */
  public SortedMap<VmId, NodeName> everywhere() throws IOException {
    return at.store().everywhere();
  }

  /** How the guest is doing, QEMU's own word included. */
  public GuestStatus status(VmId vmid) throws IOException, InterruptedException {
    return watch.status(vmid, at.config(vmid), true);
  }

  /** The guest's configuration file. */
  public VmConfig config(VmId vmid) throws IOException {
    return at.config(vmid);
  }

  /** As {@link Storages#reachableVolumes}. */
  public List<VolumeId> reachableDisks(VmId vmid) throws IOException {
    return at.storages().reachableVolumes(vmid);
  }

  /** The configurations of the guests of all nodes. */
  public Map<VmId, VmConfig> configsEverywhere() throws IOException {
    Map<VmId, VmConfig> all = new TreeMap<>();
    for (Map.Entry<VmId, NodeName> guest : everywhere().entrySet()) {
      at.store()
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
    creation.check(vmid, options);
  }

  /** Makes a guest: takes the id, allocates its disks, then writes its configuration. */
  public void create(VmId vmid, Map<String, String> options, Progress progress)
      throws IOException, InterruptedException {
    creation.create(vmid, options, progress);
  }

  /**
   * Changes the configuration. What a running guest cannot take waits as pending for its next
   * start.
   */
  public void set(VmId vmid, ConfigChange wanted, Progress progress)
      throws IOException, InterruptedException {
    try (GuestLocks.Held held = at.lock(vmid)) {
      change.apply(vmid, wanted, progress);
    }
  }

  /**
   * Refuses what {@link #start} would refuse because this node is cut off, without doing anything.
   */
  public void requireQuorum(VmId vmid) {
    ownership.requireQuorum(GuardedStart.notStarted(vmid));
  }

  /** As {@link #requireQuorum(VmId)}, for all guests. */
  public void requireQuorum() {
    ownership.requireQuorum("guests are not started");
  }

  /** Whether this node may start guests now. */
  public boolean isQuorate() {
    return ownership.isPresent();
  }

  /**
   * Returns when this node may start guests.
   *
   * @param told why it waits
   */
  public void awaitQuorum(Consumer<String> told) throws InterruptedException {
    ownership.await(told);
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
    beginning.start(vmid, ignoreLock, recovered, patient, StartOverrides.NOTHING, progress);
  }

  /**
   * Starts a guest of the {@link #bootQueue}.
   *
   * @return false if it is no longer queued: then nothing was done
   */
  public boolean startQueued(VmId vmid, Progress progress)
      throws IOException, InterruptedException {
    return beginning.startQueued(vmid, progress);
  }

  /** The guests that wait for their start after the host's boot. */
  public BootQueue bootQueue() {
    return at.bootQueue();
  }

  /** What keeps guests from starting on this node. */
  public StartCheck startCheck() {
    return startCheck;
  }

  /** As {@link #start(VmId, boolean, Progress)}, with another machine or CPU this time. */
  public void start(VmId vmid, boolean ignoreLock, StartOverrides once, Progress progress)
      throws IOException, InterruptedException {
    beginning.start(vmid, ignoreLock, false, false, once, progress);
  }

  /**
   * Guests that run on this node although their configuration is another node's, or gone; each with
   * its node. Empty as long as this node is cut off.
   */
  public SortedMap<VmId, Optional<NodeName>> misplaced() throws IOException {
    return misplaced.find();
  }

  /**
   * Refuses a guest that is neither this node's nor runs here. What runs here can always be ended
   * here, also when its configuration moved away.
   */
  public void requireHere(VmId vmid) throws IOException {
    if (!misplaced.runsWithoutFile(vmid)) {
      at.config(vmid);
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
    try (GuestLocks.Held held = at.lock(vmid)) {
      stop.requireAllowed(vmid, ignoreLock || misplaced.runsWithoutFile(vmid));
      at.bootQueue().settle(vmid);
      stop.stop(vmid, patience, progress);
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
    boolean free = ignoreLock || misplaced.runsWithoutFile(vmid);
    return stop.shutdown(vmid, limit, force, free, progress);
  }

  /** Shuts the guest down and starts it again, with its pending changes. */
  public void reboot(VmId vmid, Duration limit, Progress progress)
      throws IOException, InterruptedException {
    at.requireRunning(vmid);
    ownership.await(vmid, "VM " + vmid + " is not rebooted", false, progress);
    List<String> obstacles = start.launches().permanentObstacles(vmid);
    if (!obstacles.isEmpty()) {
      throw new Refused(
          "VM "
              + vmid
              + " is not rebooted, because it could not start again: "
              + String.join("; ", obstacles));
    }
    stop.shutdown(vmid, limit, false, false, progress);
    start(vmid, false, false, true, progress);
  }

  /**
   * Saves the guest's memory on a volume and ends it; its next start goes on from there.
   *
   * @param storage for the memory; empty for the guest's own choice
   */
  public void hibernate(VmId vmid, Optional<StorageId> storage, Progress progress)
      throws IOException, InterruptedException {
    new Hibernation(at, stop).suspend(vmid, storage, progress);
  }

  /** Whether the guest's memory lies on a volume. */
  public boolean isAsleep(VmId vmid) throws IOException {
    return Hibernation.of(at.config(vmid)).isPresent();
  }

  /**
   * Whether its QEMU runs on this node, whatever its configuration says. One that waits for a
   * migration does not run.
   */
  public boolean running(VmId vmid) throws IOException {
    return at.process(vmid).isPresent() && at.marks().incoming(vmid).isEmpty();
  }

  /**
   * Removes what a guest that ended left on this node: interfaces, sockets, helpers.
   *
   * @throws Refused when it runs
   */
  public void cleanUp(VmId vmid) throws IOException, InterruptedException {
    try (GuestLocks.Held held = at.lock(vmid)) {
      if (at.process(vmid).isPresent() || at.marks().has(vmid)) {
        throw new Refused("VM " + vmid + " is running: there is nothing to clean up");
      }
      at.tidy(vmid);
    }
  }

  /** The guests whose QEMU lives and does not execute them. */
  public PauseTracker standstills() {
    return standstills;
  }

  /** The connections of running guests to the host's bridges. */
  public NicReconnect cables() {
    return cables;
  }

  /** What guests read at their first start. */
  public CloudInit cloudInit() {
    return new CloudInit(at);
  }

  /** The programs in guests that speak for them. */
  public GuestAgents agents() {
    return agents;
  }

  /** The machines of guests that run. */
  public MachineControl machines() {
    return machines;
  }

  /** What is done with a guest's disks as they are. */
  public Disks disks() {
    return disks;
  }

  /** Guests made of what other products saved. */
  public OvfImport descriptors() {
    return new OvfImport(this);
  }

  /** States of a guest to which it can go back. */
  public Snapshots snapshots() {
    return snapshots;
  }

  /** Guests made from others. */
  public Clones clones() {
    return clones;
  }

  /** Disks that come from elsewhere. */
  public DiskImport imports() {
    return new DiskImport(at);
  }

  /** Guests as files. */
  public Backups backups() {
    return backups;
  }

  /** Guests made from their backups. */
  public Restores restores() {
    return restores;
  }

  /** Guests' disks that are copied to other nodes again and again. */
  public Replication replication() {
    return replication;
  }

  /** What must be so that a guest can run on another node. */
  public MigrationPreconditions migrationConditions() {
    return conditions;
  }

  /** Guests that move while they run. */
  public LiveMigration migrations() {
    return migrations;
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

  /** What has to be done before a guest may go. */
  @FunctionalInterface
  public interface Farewell {
    void run() throws IOException, InterruptedException;
  }

  /**
   * As {@link #destroy(VmId, boolean, boolean, Progress)}.
   *
   * @param first done when nothing stands in the way any more and the guest cannot be started; when
   *     it fails, the guest stays as it is
   */
  public void destroy(
      VmId vmid, boolean unreferenced, boolean ignoreLock, Farewell first, Progress progress)
      throws IOException, InterruptedException {
    ownership.await(vmid, "VM " + vmid + " is not destroyed", false, progress);
    new GuestRemoval(at).destroy(vmid, unreferenced, ignoreLock, first, progress);
    at.bootQueue().settle(vmid);
    new ReplicaCleanup(at, cluster).afterDestroy(vmid, progress);
  }

  /**
   * How the guest would be started now, its pending changes applied. Nothing is done for it, and
   * what this node lacks does not matter.
   *
   * @throws InvalidInput when an option keeps it from starting
   */
  public CommandPreview preview(VmId vmid) throws IOException, InterruptedException {
    return start.launches().preview(vmid, at.config(vmid));
  }

  /**
   * What this node lacks to run a guest of any node of the cluster, a sentence each.
   *
   * @param running whether it needs its memory here at once
   */
  public List<String> obstacles(VmId vmid, boolean running)
      throws IOException, InterruptedException {
    return start.launches().obstacles(vmid, running);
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
    new OfflineMigration(at, conditions, cluster, false)
        .run(vmid, target, terms, ignoreLock, progress);
  }

  /** As {@link #handOver}; refuses if the guest would get other volumes than it has here. */
  public void handOverForHa(VmId vmid, NodeName target, boolean ignoreLock, Progress progress)
      throws IOException, InterruptedException {
    MigrationOptions terms =
        new MigrationOptions(0, MigrationOptions.DOWNTIME_MS, Optional.empty());
    new OfflineMigration(at, conditions, cluster, true)
        .run(vmid, target, terms, ignoreLock, progress);
  }

  /** What this node has under the name of a volume of any node's guest; empty if nothing. */
  public Optional<FoundVolume> findVolume(VmId vmid, VolumeId volume) throws IOException {
    return new VolumeLookup(at).find(vmid, volume);
  }

  /**
   * As {@link #handOver}; disks that only this node has are copied to the terms' storages, and
   * freed here when the guest is the other node's.
   */
  public void move(
      VmId vmid, NodeName target, MigrationOptions terms, boolean ignoreLock, Progress progress)
      throws IOException, InterruptedException {
    new OfflineMigration(at, conditions, cluster, false)
        .run(vmid, target, terms.withLocalDisks(terms.storages()), ignoreLock, progress);
  }

  /** The certificate of the cluster's authority, for viewers; empty when there is none. */
  public String authority() {
    try {
      return ReadLimit.DEFAULT.readString(at.settings().nodes().resolveSibling("pve-root-ca.pem"));
    } catch (IOException none) {
      return "";
    }
  }

  /** Where the guest's screen is shown to VNC. */
  public Path screen(VmId vmid) {
    return Path.of(at.files().vnc(vmid));
  }

  /** Where the guest's serial port is, for a console. */
  public Path serial(VmId vmid, int port) {
    return Path.of(at.files().serial(vmid, port));
  }
}
