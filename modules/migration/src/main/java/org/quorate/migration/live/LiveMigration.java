package org.quorate.migration.live;

import java.io.IOException;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import org.quorate.blocks.qmp.QmpClient;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.GuestLocker;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.MigrationVerdict;
import org.quorate.guest.moving.Migration;
import org.quorate.guest.moving.MigrationId;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.migration.MigrationForecast;
import org.quorate.migration.MigrationOptions;
import org.quorate.migration.OutgoingState;
import org.quorate.migration.StreamOptions;
import org.quorate.migration.check.LiveTargetCheck;
import org.quorate.migration.check.MigrationPreconditions;
import org.quorate.migration.disks.VmReceiver;
import org.quorate.migration.nodes.ClusterPeers;
import org.quorate.migration.nodes.DiskRequest;
import org.quorate.migration.nodes.StreamAddress;
import org.quorate.migration.nodes.TargetNode.Resumption;
import org.quorate.migration.nodes.TransferRoute;
import org.quorate.migration.qmp.SendingQemu;
import org.quorate.migration.replication.source.ReplicaHandOver;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.operations.journal.RunningOperation;
import org.quorate.vm.config.Memory;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.files.VmConfigStore;
import org.quorate.vm.qemu.RunningHardware;
import org.quorate.vm.runtime.GuestFreeze;
import org.quorate.vm.runtime.MigrationRecords;
import org.quorate.vm.runtime.MigrationRecords.Entry;
import org.quorate.vm.runtime.QemuProcesses;
import org.quorate.vm.volume.OpenVolumes;

/** Live migration: the task on the source, and the source's calls on the target. */
public final class LiveMigration {

  private final GuestSettings settings;
  private final VmConfigStore store;
  private final GuestLocker locker;
  private final QemuProcesses processes;
  private final OpenVolumes openVolumes;
  private final MigrationRecords migrationRecords;
  private final VmReceiver incomingDisks;
  private final MigrationTarget incoming;
  private final TargetPreparation preparation;
  private final GuestFreeze guestFreeze;
  private final MigrationSource.Factory migrationSourceFactory;
  private final ReplicaHandOver.Factory replicaHandOverFactory;

  private final ClusterPeers cluster;
  private final MigrationPreconditions conditions;

  private final SecureRandom random = new SecureRandom();

  public LiveMigration(
      GuestSettings settings,
      VmConfigStore store,
      GuestLocker locker,
      QemuProcesses processes,
      OpenVolumes openVolumes,
      MigrationRecords migrationRecords,
      VmReceiver incomingDisks,
      MigrationTarget incoming,
      TargetPreparation preparation,
      GuestFreeze guestFreeze,
      MigrationSource.Factory migrationSourceFactory,
      ReplicaHandOver.Factory replicaHandOverFactory,
      ClusterPeers cluster,
      MigrationPreconditions conditions) {
    this.settings = settings;
    this.store = store;
    this.locker = locker;
    this.processes = processes;
    this.openVolumes = openVolumes;
    this.migrationRecords = migrationRecords;
    this.incomingDisks = incomingDisks;
    this.incoming = incoming;
    this.preparation = preparation;
    this.guestFreeze = guestFreeze;
    this.migrationSourceFactory = migrationSourceFactory;
    this.replicaHandOverFactory = replicaHandOverFactory;

    this.cluster = cluster;
    this.conditions = conditions;
  }

  /**
   * Migrates a running guest. An interrupt requests cancellation, which is effective until the
   * transfer is complete. What the target lacks is reported when its QEMU is started, unless {@link
   * MigrationPreconditions#check(VmId, NodeName, boolean, MigrationOptions)} was called before.
   *
   * @throws Refused nothing was changed
   * @throws IOException the guest was not migrated, or is not known to run; the message says which
   */
  public void migrate(
      VmId vmid, NodeName target, MigrationOptions requested, boolean ignoreLock, Progress progress)
      throws IOException, InterruptedException {
    long began = System.nanoTime();
    if (conditions.startup().await(target, progress)) {
      conditions.check(vmid, target, ignoreLock, requested); // the target could not be asked before
    }
    try (TransferRoute route =
            cluster.route(target, requested.network(), TransferRoute.Purpose.MIGRATION, progress);
        GuestLocks.Held held = locker.lock(vmid)) {
      MigrationOptions wanted = route.applyTo(requested);
      conditions.checkHere(vmid, target, ignoreLock, wanted);
      VmConfig config = store.require(vmid);
      boolean replicated = conditions.syncsReplica(vmid, config, target);
      MigrationOptions terms =
          conditions.localDrives(vmid, config).isEmpty() && !replicated
              ? wanted
              : wanted.withLocalDisks(wanted.storages());
      LiveTargetCheck.RunningVm vm = running(vmid, target, progress);
      openVolumes.requireConfigured(vmid, config);
      if (replicated) {
        progress.line("syncing the VM's replica on node '" + target + "'");
        replicaHandOverFactory
            .create(vmid, target, () -> cluster.replicas(target), terms, progress)
            .catchUp(() -> cluster.online().contains(target));
      }
      guestFreeze.thawBeforeMemoryIsCopied(vmid, progress);
      MigrationId id = MigrationId.of(random.nextLong());
      Migration migration = new Migration(vmid, id, settings.node());
      progress.line("starting migration of VM " + vmid + " to node '" + target + "'");
      if (vm.paused()) {
        progress.line("the VM is paused, and stays paused");
      }
      Entry mark = new Entry(target, id, MigrationRecords.Phase.WAITING, vm.paused());
      try (RunningOperation running = migrationRecords.beginOutgoing(vmid, mark)) {
        store.write(vmid, store.require(vmid).with("lock", ConfigLock.MIGRATE));
        MigrationSource source =
            migrationSourceFactory.create(
                migration, Optional.of(vm.hardware()), mark, terms, progress);
        judge(
            vmid, target, source.run(OutgoingState.begin(System.nanoTime() / 1_000_000)), progress);
        source.requireAdopted();
      }
    }
    long seconds = (System.nanoTime() - began) / 1_000_000_000;
    progress.line(
        String.format(
            "migration finished successfully (duration %02d:%02d:%02d)",
            seconds / 3600, seconds / 60 % 60, seconds % 60));
  }

  /** The running guest's hardware, after all preconditions were checked. */
  private LiveTargetCheck.RunningVm running(VmId vmid, NodeName target, Progress progress)
      throws IOException, InterruptedException {
    LiveTargetCheck.RunningVm vm = conditions.arrivals().running(vmid);
    if (vm.hostCpu()) {
      MigrationVerdict cpu = conditions.arrivals().sameCpu(vmid, target);
      cpu.unknown().forEach(doubt -> progress.warn(doubt.text()));
      for (Message why : cpu.refusals()) {
        throw new Refused(why);
      }
    }
    return vm;
  }

  private static void judge(VmId vmid, NodeName target, OutgoingState end, Progress progress)
      throws IOException, InterruptedException {
    switch (end.stage()) {
      case MOVED -> {}
      case STAYED -> {
        if (end.reason().equals(OutgoingState.CANCELLED)) {
          progress.line("migration cancelled, VM " + vmid + " stays on this node");
          throw new InterruptedException();
        }
        throw new IOException(
            "migration aborted, VM " + vmid + " stays on this node: " + end.reason());
      }
      case LEFT ->
          throw new IOException(
              "VM "
                  + vmid
                  + " was handed over to node '"
                  + target
                  + "', check its state there: "
                  + end.reason());
      case ASK,
          SEND,
          WATCH,
          CANCEL,
          CHECK,
          COMMIT,
          SETTLE,
          RECLAIM,
          CONTINUE,
          RESUME,
          QUIT,
          ABANDON,
          RELEASE ->
          throw new IllegalStateException(String.valueOf(end));
    }
  }

  /** Estimates the migration of a running guest; the measurement takes one second. */
  public MigrationForecast forecast(VmId vmid) throws IOException, InterruptedException {
    processes.requireRunning(vmid);
    long memory =
        store.require(vmid).get("memory").map(Memory::parse).orElse(Memory.DEFAULT).bytes();
    try (QmpClient qmp = processes.qmp(vmid, QemuProcesses.QMP_LIMIT)) {
      return new MigrationForecast(memory, new SendingQemu(qmp).dirtiedBytes());
    }
  }

  /** As {@link org.quorate.migration.nodes.TargetNode#prepare}, on the target. */
  public StreamAddress prepare(Migration migration, RunningHardware hardware, StreamOptions options)
      throws IOException, InterruptedException {
    return preparation.prepare(migration, hardware, options);
  }

  /**
   * As {@link org.quorate.migration.nodes.TargetNode#allocateDisks}, on the target.
   *
   * @param confirms whether the source will call {@link #confirmDisks}
   */
  public void allocateDisks(
      Migration migration, SortedMap<String, DiskRequest> rooms, boolean confirms)
      throws IOException, InterruptedException {
    preparation.allocateDisks(migration, rooms, confirms);
  }

  /** As {@link org.quorate.migration.nodes.TargetNode#confirmDisks}, on the target. */
  public void confirmDisks(Migration migration) throws IOException, InterruptedException {
    incomingDisks.confirm(migration);
  }

  /** As {@link org.quorate.migration.nodes.TargetNode#openDisks}, on the target. */
  public int openDisks(Migration migration, Optional<String> network)
      throws IOException, InterruptedException {
    return preparation.openDisks(migration, network);
  }

  /** As {@link org.quorate.migration.nodes.TargetNode#zeroedDisks}, on the target. */
  public Set<String> zeroedDisks(Migration migration) throws IOException {
    return incomingDisks.zeroed(migration.vmid(), migration.id());
  }

  /** On the target, where the migration may be over when the last connections arrive. */
  public void adoptConnections(VmId vmid, List<String> connections)
      throws IOException, InterruptedException {
    if (processes.find(vmid).isEmpty()) {
      throw new Refused(Message.of("vm.not-running", "VM {vmid} is not running", vmid));
    }
    migrationSourceFactory.connections().adopt(vmid, connections);
  }

  /** As {@link org.quorate.migration.nodes.TargetNode#tell}, on the target. */
  public void tell(VmId vmid, MigrationId id) throws IOException {
    incoming.tell(vmid, id);
  }

  /**
   * As {@link org.quorate.migration.nodes.TargetNode#resume}, on the target.
   *
   * @param mayRun whether the guest is permitted to run here; otherwise it is returned
   */
  public Resumption resume(VmId vmid, MigrationId id, boolean mayRun)
      throws IOException, InterruptedException {
    return incoming.resume(vmid, id, mayRun);
  }

  /** As {@link org.quorate.migration.nodes.TargetNode#drop}, on the target. */
  public boolean drop(VmId vmid, MigrationId id) throws IOException, InterruptedException {
    return incoming.drop(vmid, id);
  }

  /** The target's part in moving the dirty bitmaps of backups. */
  public IncomingBitmaps bitmaps() {
    return new IncomingBitmaps(store, locker, processes);
  }
}
