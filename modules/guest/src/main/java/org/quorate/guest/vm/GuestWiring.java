package org.quorate.guest.vm;

import java.nio.file.Path;
import java.util.function.Predicate;
import org.quorate.guest.BootQueue;
import org.quorate.guest.ConfigStore;
import org.quorate.guest.GuestLocker;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.GuestSettings;
import org.quorate.guest.LocalLocks;
import org.quorate.guest.LockWaiters;
import org.quorate.guest.Ownership;
import org.quorate.guest.Quorum;
import org.quorate.guest.backup.Backups;
import org.quorate.guest.backup.Restores;
import org.quorate.guest.cleanup.ExitWatcher;
import org.quorate.guest.cleanup.PostStopHooks;
import org.quorate.guest.cleanup.RuntimeCleanup;
import org.quorate.guest.clone.Clones;
import org.quorate.guest.cloudinit.CloudInit;
import org.quorate.guest.disk.DiskMove;
import org.quorate.guest.disk.Disks;
import org.quorate.guest.disk.Reassignment;
import org.quorate.guest.edit.GuestCreation;
import org.quorate.guest.edit.GuestEdit;
import org.quorate.guest.files.PendingAllocations;
import org.quorate.guest.importing.DiskImport;
import org.quorate.guest.importing.EfiImport;
import org.quorate.guest.importing.ImportSources;
import org.quorate.guest.launch.ClusterDefinitions;
import org.quorate.guest.launch.LaunchPlanner;
import org.quorate.guest.lifecycle.GuardedStart;
import org.quorate.guest.lifecycle.GuestRemoval;
import org.quorate.guest.lifecycle.GuestStart;
import org.quorate.guest.lifecycle.GuestStop;
import org.quorate.guest.lifecycle.Hibernation;
import org.quorate.guest.lifecycle.StartCheck;
import org.quorate.guest.migration.check.MigrationPreconditions;
import org.quorate.guest.migration.disks.IncomingDisks;
import org.quorate.guest.migration.disks.SourceDiskCleanup;
import org.quorate.guest.migration.disks.VolumeLookup;
import org.quorate.guest.migration.files.Marks;
import org.quorate.guest.migration.files.MovedDisks;
import org.quorate.guest.migration.live.IncomingQemu;
import org.quorate.guest.migration.live.LiveMigration;
import org.quorate.guest.migration.live.MigrationSource;
import org.quorate.guest.migration.live.MigrationTarget;
import org.quorate.guest.migration.live.OrphanedMigrationDisks;
import org.quorate.guest.migration.live.OutgoingDisks;
import org.quorate.guest.migration.live.TargetPreparation;
import org.quorate.guest.migration.nodes.Cluster;
import org.quorate.guest.migration.offline.MigrationToDisks;
import org.quorate.guest.migration.offline.OfflineDiskCopy;
import org.quorate.guest.migration.offline.OfflineMigration;
import org.quorate.guest.monitor.Balloons;
import org.quorate.guest.monitor.MachineControl;
import org.quorate.guest.monitor.PauseTracker;
import org.quorate.guest.monitor.StatusReader;
import org.quorate.guest.network.Taps;
import org.quorate.guest.process.HostProbe;
import org.quorate.guest.process.PciLending;
import org.quorate.guest.qemu.RunFiles;
import org.quorate.guest.reconfigure.GuestChange;
import org.quorate.guest.reconfigure.HotPlug;
import org.quorate.guest.replication.replica.IncompleteFailover;
import org.quorate.guest.replication.replica.LocalReplicas;
import org.quorate.guest.replication.source.ReplicaCleanup;
import org.quorate.guest.replication.source.ReplicaHandOver;
import org.quorate.guest.replication.source.ReplicaSource;
import org.quorate.guest.replication.source.Replication;
import org.quorate.guest.runtime.GuestAgents;
import org.quorate.guest.runtime.GuestFreeze;
import org.quorate.guest.runtime.MisplacedGuests;
import org.quorate.guest.runtime.NicReconnect;
import org.quorate.guest.runtime.QemuProcesses;
import org.quorate.guest.snapshot.DiskSnapshots;
import org.quorate.guest.snapshot.Snapshots;
import org.quorate.guest.volume.ActiveVolumes;
import org.quorate.guest.volume.CdImages;
import org.quorate.guest.volume.DiskCopy;
import org.quorate.guest.volume.GuestDisks;
import org.quorate.guest.volume.NewDisks;
import org.quorate.guest.volume.PointInTimeDisks;
import org.quorate.guest.volume.ReceivedDisks;
import org.quorate.guest.volume.SharedDiskCheck;
import org.quorate.guest.volume.StrandedDisks;
import org.quorate.model.VmId;
import org.quorate.storage.node.Storages;

/**
 * Builds the operations on this node's VMs, each from the few things that it needs. Only {@link
 * Guests} and tests read the fields; no operation takes this class.
 */
public final class GuestWiring {
  public final GuestSettings settings;
  public final Storages storages;
  public final ConfigStore store;
  public final Cluster cluster;
  public final RunFiles runFiles;
  public final GuestLocks locks;
  public final Taps taps;
  public final HostProbe probe;
  public final LocalReplicas replicas;
  public final LockWaiters lockWaiters;
  public final GuestLocker locker;
  public final QemuProcesses processes;
  public final ActiveVolumes activeVolumes;
  public final RuntimeCleanup cleanup;
  public final BootQueue bootQueue;
  public final MovedDisks movedDisks;
  public final GuestLocks allocationLocks;
  public final PendingAllocations allocations;
  public final Marks marks;
  public final Predicate<VmId> hasReplica;
  public final Ownership ownership;
  public final PciLending pci;
  public final PostStopHooks postStops;
  public final ExitWatcher exitWatcher;
  public final CdImages cdImages;
  public final ClusterDefinitions clusterDefinitions;
  public final GuestDisks guestDisks;
  public final DiskCopy diskCopy;
  public final EfiImport efiImport;
  public final ImportSources importSources;
  public final SharedDiskCheck sharedDiskCheck;
  public final GuestEdit guestEdit;
  public final LaunchPlanner launchPlanner;
  public final HotPlug hotPlug;
  public final Reassignment reassignment;
  public final StrandedDisks strandedDisks;
  public final NewDisks.Factory newDisksFactory;
  public final DiskMove.Factory diskMoveFactory;
  public final Disks disks;
  public final GuestChange guestChange;
  public final GuestFreeze guestFreeze;
  public final Backups backups;
  public final DiskSnapshots diskSnapshots;
  public final Clones clones;
  public final Restores restores;
  public final CloudInit cloudInit;
  public final GuestCreation guestCreation;
  public final DiskImport diskImport;
  public final GuestStop guestStop;
  public final Hibernation hibernation;
  public final GuestStart guestStart;
  public final MisplacedGuests misplacedGuests;
  public final GuardedStart guardedStart;
  public final GuestRemoval guestRemoval;
  public final StartCheck startCheck;
  public final MigrationPreconditions migrationPreconditions;
  public final ReceivedDisks receivedDisks;
  public final IncomingDisks incomingDisks;
  public final SourceDiskCleanup sourceDiskCleanup;
  public final VolumeLookup volumeLookup;
  public final IncomingQemu incomingQemu;
  public final MigrationTarget migrationTarget;
  public final OrphanedMigrationDisks orphanedMigrationDisks;
  public final TargetPreparation targetPreparation;
  public final OutgoingDisks.Factory outgoingDisksFactory;
  public final PointInTimeDisks.Factory pointInTimeDisksFactory;
  public final ReplicaSource.Factory replicaSourceFactory;
  public final ReplicaHandOver.Factory replicaHandOverFactory;
  public final MigrationSource.Factory migrationSourceFactory;
  public final LiveMigration liveMigration;
  public final OfflineDiskCopy.Factory offlineDiskCopyFactory;
  public final MigrationToDisks migrationToDisks;
  public final IncompleteFailover incompleteFailover;
  public final OfflineMigration offlineMigration;
  public final Balloons balloons;
  public final PauseTracker pauseTracker;
  public final MachineControl machineControl;
  public final StatusReader statusReader;
  public final ReplicaCleanup replicaCleanup;
  public final Replication replication;
  public final GuestAgents guestAgents;
  public final NicReconnect nicReconnect;
  public final Snapshots snapshots;

  /**
   * @param quorum asked at each start
   */
  public GuestWiring(GuestSettings settings, Storages storages, Cluster cluster, Quorum quorum) {
    this(settings, new ConfigStore(settings.nodes(), settings.node()), storages, cluster, quorum);
  }

  public GuestWiring(
      GuestSettings settings,
      ConfigStore store,
      Storages storages,
      Cluster cluster,
      Quorum quorum) {
    this.settings = settings;
    this.storages = storages;
    this.store = store;
    this.cluster = cluster;
    runFiles = new RunFiles(settings.run().toString());
    locks = new GuestLocks(settings.locks());
    taps = new Taps(settings.nodes().resolveSibling(""));
    probe = HostProbe.of(settings.qemu());
    replicas = new LocalReplicas(settings, store, storages);
    lockWaiters = new LockWaiters();
    locker = new GuestLocker(settings, locks, lockWaiters, replicas::takeOver);
    processes = new QemuProcesses(settings, runFiles, store);
    activeVolumes = new ActiveVolumes(store, storages, processes);
    cleanup = new RuntimeCleanup(runFiles, taps, processes, activeVolumes);
    bootQueue = new BootQueue(settings.run());
    movedDisks = new MovedDisks(settings.moves());
    allocationLocks = new GuestLocks(settings.locks().resolve("makings"));
    allocations = new PendingAllocations(settings.moves());
    marks = new Marks(runFiles);
    hasReplica = replicas::has;
    ownership = new Ownership(quorum);
    pci = new PciLending(Path.of("/sys/bus/pci"));
    postStops = new PostStopHooks(store, storages);
    exitWatcher = new ExitWatcher(postStops, locker, processes, cleanup, marks);
    cdImages = new CdImages(store, storages, processes);
    clusterDefinitions = new ClusterDefinitions(settings, processes, pci);
    guestDisks = new GuestDisks(store, storages);
    diskCopy = new DiskCopy(settings, storages, activeVolumes, guestDisks);
    efiImport = new EfiImport(settings, diskCopy);
    importSources =
        new ImportSources(
            settings, store, storages, locker, processes, efiImport, diskCopy, guestDisks);
    sharedDiskCheck = new SharedDiskCheck(settings, store, storages);
    guestEdit =
        new GuestEdit(
            settings, store, storages, importSources, diskCopy, guestDisks, sharedDiskCheck);
    launchPlanner =
        new LaunchPlanner(
            store, storages, runFiles, taps, probe, clusterDefinitions, guestEdit, pci);
    hotPlug = new HotPlug(storages, taps, processes, cdImages, launchPlanner);
    reassignment = new Reassignment(settings, store, storages, locks, locker, processes);
    strandedDisks = new StrandedDisks(settings, store, storages, hasReplica);
    newDisksFactory =
        new NewDisks.Factory(
            settings, store, storages, allocationLocks, allocations, guestDisks, strandedDisks);
    diskMoveFactory = new DiskMove.Factory(store, storages, processes, guestDisks);
    disks =
        new Disks(
            store,
            storages,
            locker,
            processes,
            reassignment,
            activeVolumes,
            diskCopy,
            guestDisks,
            newDisksFactory,
            diskMoveFactory);
    guestChange =
        new GuestChange(
            store,
            storages,
            processes,
            hotPlug,
            disks,
            activeVolumes,
            guestDisks,
            newDisksFactory,
            guestEdit);
    guestFreeze = new GuestFreeze(settings, runFiles, processes);
    backups = new Backups(settings, store, storages, locker, processes, guestFreeze, activeVolumes);
    diskSnapshots = new DiskSnapshots(store, storages, processes, guestDisks);
    clones =
        new Clones(
            settings, store, storages, locker, processes, diskSnapshots, diskCopy, newDisksFactory);
    restores =
        new Restores(
            settings,
            store,
            storages,
            locker,
            processes,
            clones,
            diskSnapshots,
            activeVolumes,
            diskCopy,
            guestDisks,
            newDisksFactory);
    cloudInit =
        new CloudInit(settings, store, storages, runFiles, locker, processes, activeVolumes);
    guestCreation = new GuestCreation(store, probe, locker, newDisksFactory, guestEdit);
    diskImport =
        new DiskImport(
            store, storages, locker, activeVolumes, diskCopy, guestDisks, newDisksFactory);
    guestStop =
        new GuestStop(
            settings, store, storages, runFiles, postStops, locker, processes, cleanup, bootQueue,
            marks);
    hibernation =
        new Hibernation(
            settings,
            store,
            storages,
            runFiles,
            locker,
            processes,
            guestFreeze,
            diskCopy,
            newDisksFactory,
            guestStop);
    guestStart = guestStart(new LocalLocks(Path.of("/proc/locks")));
    misplacedGuests = new MisplacedGuests(store, processes, marks, ownership);
    guardedStart =
        new GuardedStart(locker, bootQueue, guestStart, ownership, misplacedGuests, exitWatcher);
    guestRemoval =
        new GuestRemoval(store, storages, locker, processes, cleanup, guestDisks, strandedDisks);
    startCheck =
        new StartCheck(settings, store, storages, taps, processes, hasReplica, launchPlanner);
    migrationPreconditions =
        new MigrationPreconditions(settings, store, storages, cdImages, cluster);
    receivedDisks = new ReceivedDisks(settings, storages);
    incomingDisks =
        new IncomingDisks(
            settings, store, storages, processes, movedDisks, diskCopy, receivedDisks);
    sourceDiskCleanup = new SourceDiskCleanup(store, storages, movedDisks);
    volumeLookup = new VolumeLookup(settings, store, storages, movedDisks);
    incomingQemu =
        new IncomingQemu(
            store, replicas, locker, processes, cleanup, marks, incomingDisks, exitWatcher::expect);
    migrationTarget =
        new MigrationTarget(store, locker, processes, marks, cluster, incomingDisks, incomingQemu);
    orphanedMigrationDisks =
        new OrphanedMigrationDisks(
            settings,
            store,
            storages,
            locks,
            processes,
            movedDisks,
            marks,
            sourceDiskCleanup,
            cluster,
            incomingDisks,
            incomingQemu);
    targetPreparation =
        new TargetPreparation(
            settings,
            store,
            locker,
            processes,
            marks,
            cloudInit,
            guestStart,
            cluster,
            incomingDisks,
            incomingQemu,
            migrationTarget::expect);
    outgoingDisksFactory =
        new OutgoingDisks.Factory(settings, store, storages, processes, sourceDiskCleanup);
    pointInTimeDisksFactory =
        new PointInTimeDisks.Factory(settings, storages, processes, activeVolumes);
    replicaSourceFactory =
        new ReplicaSource.Factory(
            settings,
            store,
            storages,
            replicas,
            lockWaiters,
            processes,
            guestFreeze,
            pointInTimeDisksFactory);
    replicaHandOverFactory =
        new ReplicaHandOver.Factory(settings, store, replicas, replicaSourceFactory);
    migrationSourceFactory =
        new MigrationSource.Factory(
            settings,
            store,
            processes,
            cleanup,
            marks,
            cluster,
            guestStop,
            outgoingDisksFactory,
            replicaHandOverFactory);
    liveMigration =
        new LiveMigration(
            settings,
            store,
            locker,
            processes,
            marks,
            incomingDisks,
            incomingQemu,
            migrationTarget,
            orphanedMigrationDisks,
            targetPreparation,
            guestFreeze,
            cdImages,
            migrationSourceFactory,
            replicaHandOverFactory,
            cluster,
            migrationPreconditions,
            exitWatcher::expect);
    offlineDiskCopyFactory =
        new OfflineDiskCopy.Factory(
            settings, store, storages, cleanup, cluster, sourceDiskCleanup, diskCopy);
    migrationToDisks =
        new MigrationToDisks(
            settings,
            store,
            storages,
            cleanup,
            offlineDiskCopyFactory,
            migrationPreconditions,
            cluster);
    incompleteFailover = new IncompleteFailover(settings, store, cleanup);
    offlineMigration =
        new OfflineMigration(
            store,
            storages,
            replicas,
            locker,
            processes,
            cleanup,
            bootQueue,
            migrationToDisks,
            incompleteFailover,
            replicaHandOverFactory,
            offlineDiskCopyFactory,
            migrationPreconditions,
            cluster);
    balloons = new Balloons(store, processes, marks);
    pauseTracker = new PauseTracker(store, storages, runFiles, locks, processes, marks, ownership);
    machineControl = new MachineControl(store, locker, processes, balloons, pauseTracker);
    statusReader =
        new StatusReader(settings, store, runFiles, taps, processes, bootQueue, pauseTracker);
    replicaCleanup = new ReplicaCleanup(settings, store, storages, locker, cluster);
    replication =
        new Replication(
            settings,
            store,
            storages,
            locks,
            replicas,
            replicaCleanup,
            replicaSourceFactory,
            cluster);
    guestAgents = new GuestAgents(runFiles, processes);
    nicReconnect = new NicReconnect(store, runFiles, locks, taps, processes);
    snapshots =
        new Snapshots(
            store,
            storages,
            locker,
            processes,
            hibernation,
            diskSnapshots,
            newDisksFactory,
            guestStop);
  }

  /** A start that looks up the holders of image locks in {@code imageLocks}. */
  public GuestStart guestStart(LocalLocks imageLocks) {
    return new GuestStart(
        settings,
        store,
        storages,
        runFiles,
        taps,
        postStops,
        processes,
        cleanup,
        marks,
        cloudInit,
        launchPlanner,
        hibernation,
        activeVolumes,
        cdImages,
        sharedDiskCheck,
        newDisksFactory,
        guestEdit,
        imageLocks,
        pci);
  }
}
