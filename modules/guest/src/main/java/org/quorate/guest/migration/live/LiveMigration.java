package org.quorate.guest.migration.live;

import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.ConfigStore;
import org.quorate.guest.GuestLocker;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.GuestSettings;
import org.quorate.guest.LoggedProgress;
import org.quorate.guest.config.Memory;
import org.quorate.guest.config.VmConfig;
import org.quorate.guest.hotplug.qmp.RunningArrangement;
import org.quorate.guest.migration.Forecast;
import org.quorate.guest.migration.Migration;
import org.quorate.guest.migration.MigrationId;
import org.quorate.guest.migration.MigrationOptions;
import org.quorate.guest.migration.Outgoing;
import org.quorate.guest.migration.Sending;
import org.quorate.guest.migration.StreamOptions;
import org.quorate.guest.migration.Transfer;
import org.quorate.guest.migration.check.MigrationPreconditions;
import org.quorate.guest.migration.disks.IncomingDisks;
import org.quorate.guest.migration.files.MigrationRecords;
import org.quorate.guest.migration.files.MigrationRecords.Mark;
import org.quorate.guest.migration.nodes.Cluster;
import org.quorate.guest.migration.nodes.DiskRequest;
import org.quorate.guest.migration.nodes.StreamAddress;
import org.quorate.guest.migration.nodes.Target.Resumption;
import org.quorate.guest.migration.qmp.SendingQemu;
import org.quorate.guest.process.QemuProcess;
import org.quorate.guest.qemu.Hardware;
import org.quorate.guest.qmp.QmpClient;
import org.quorate.guest.replication.source.ReplicaHandOver;
import org.quorate.guest.runtime.GuestFreeze;
import org.quorate.guest.runtime.QemuProcesses;
import org.quorate.guest.volume.CdImages;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Guests that move while they run: the door for the task on the source, for the source's calls on
 * the target, and the care for what a daemon that died left half-way.
 */
public final class LiveMigration {
  private static final Duration LOOK_EVERY = Duration.ofSeconds(1);

  /** Looks after which disks are looked for that moves and other work may have left. */
  private static final int REMAINS_EVERY = 10;

  private static final Logger log = LoggerFactory.getLogger(LiveMigration.class);

  private final GuestSettings settings;
  private final ConfigStore store;
  private final GuestLocker locker;
  private final QemuProcesses processes;
  private final MigrationRecords marks;
  private final IncomingDisks incomingDisks;
  private final IncomingQemu awaited;
  private final MigrationTarget incoming;
  private final OrphanedMigrationDisks remains;
  private final TargetPreparation preparation;
  private final GuestFreeze guestFreeze;
  private final CdImages cdImages;
  private final MigrationSource.Factory migrationSourceFactory;
  private final ReplicaHandOver.Factory replicaHandOverFactory;

  private final Cluster cluster;
  private final MigrationPreconditions conditions;
  private final BiConsumer<VmId, QemuProcess> found;
  private final SecureRandom random = new SecureRandom();
  private final Set<VmId> leaving = ConcurrentHashMap.newKeySet();
  private final Set<VmId> looking = ConcurrentHashMap.newKeySet();

  /** Whether remains are being looked for, which a storage that hangs holds up. */
  private final AtomicBoolean tidying = new AtomicBoolean();

  /**
   * @param found told of each guest that runs here after a migration
   */
  public LiveMigration(
      GuestSettings settings,
      ConfigStore store,
      GuestLocker locker,
      QemuProcesses processes,
      MigrationRecords marks,
      IncomingDisks incomingDisks,
      IncomingQemu awaited,
      MigrationTarget incoming,
      OrphanedMigrationDisks remains,
      TargetPreparation preparation,
      GuestFreeze guestFreeze,
      CdImages cdImages,
      MigrationSource.Factory migrationSourceFactory,
      ReplicaHandOver.Factory replicaHandOverFactory,
      Cluster cluster,
      MigrationPreconditions conditions,
      BiConsumer<VmId, QemuProcess> found) {
    this.settings = settings;
    this.store = store;
    this.locker = locker;
    this.processes = processes;
    this.marks = marks;
    this.incomingDisks = incomingDisks;
    this.awaited = awaited;
    this.incoming = incoming;
    this.remains = remains;
    this.preparation = preparation;
    this.guestFreeze = guestFreeze;
    this.cdImages = cdImages;
    this.migrationSourceFactory = migrationSourceFactory;
    this.replicaHandOverFactory = replicaHandOverFactory;

    this.cluster = cluster;
    this.conditions = conditions;
    IncomingDisks disks = incomingDisks;
    this.found = found;
  }

  /**
   * Moves a running guest. An interrupt asks for its end, which counts until everything is there.
   * What the target lacks is told when its QEMU is to start, unless {@link
   * MigrationPreconditions#check(VmId, NodeName, boolean, MigrationOptions)} was asked before.
   *
   * @throws Refused nothing was done
   * @throws IOException it did not move, or it is not known to run; the message says which
   */
  public void migrate(
      VmId vmid, NodeName target, MigrationOptions wanted, boolean ignoreLock, Progress progress)
      throws IOException, InterruptedException {
    long began = System.nanoTime();
    try (GuestLocks.Held held = locker.lock(vmid)) {
      conditions.checkHere(vmid, target, ignoreLock, wanted);
      VmConfig config = store.require(vmid);
      boolean replicated = conditions.syncsReplica(vmid, config, target);
      MigrationOptions terms =
          conditions.localDrives(vmid, config).isEmpty() && !replicated
              ? wanted
              : wanted.withLocalDisks(wanted.storages());
      Hardware hardware = running(vmid, target, progress);
      if (replicated) {
        progress.line("bringing the VM's replica on node '" + target + "' up to date");
        replicaHandOverFactory
            .create(vmid, target, () -> cluster.replicas(target), terms, progress)
            .catchUp(() -> cluster.online().contains(target));
      }
      guestFreeze.thawBeforeMemoryIsCopied(vmid, progress);
      MigrationId id = MigrationId.of(random.nextLong());
      Migration migration = new Migration(vmid, id, settings.node());
      progress.line("starting migration of VM " + vmid + " to node '" + target + "'");
      leaving.add(vmid);
      try {
        marks.writeOutgoing(vmid, new Mark(target, id));
        store.write(vmid, store.require(vmid).with("lock", ConfigLock.MIGRATE));
        MigrationSource source =
            migrationSourceFactory.create(
                migration, Optional.of(hardware), target, terms, progress);
        judge(vmid, target, source.run(Outgoing.begin(System.nanoTime() / 1_000_000)));
      } finally {
        leaving.remove(vmid);
      }
    }
    long seconds = (System.nanoTime() - began) / 1_000_000_000;
    progress.line(
        String.format(
            "migration finished successfully (duration %02d:%02d:%02d)",
            seconds / 3600, seconds / 60 % 60, seconds % 60));
  }

  /** What runs, after everything was looked at that would keep it from running there. */
  private Hardware running(VmId vmid, NodeName target, Progress progress)
      throws IOException, InterruptedException {
    QemuProcess process =
        processes.find(vmid).orElseThrow(() -> new Refused("VM " + vmid + " is not running"));
    Hardware hardware;
    try (QmpClient qmp = processes.qmp(vmid)) {
      String state = new SendingQemu(qmp).state();
      if (!state.equals("running")) {
        throw new Refused("VM " + vmid + " is '" + state + "': it can be moved when it runs");
      }
      hardware = RunningArrangement.of(process.argv(), qmp);
    }
    if (hardware.kvm() && Hardware.hostCpu(process.argv())) {
      conditions.requireSameCpu(vmid, target, progress);
    }
    return hardware.withEjected(cdImages.unused(vmid, store.require(vmid)));
  }

  private static void judge(VmId vmid, NodeName target, Outgoing end)
      throws IOException, InterruptedException {
    switch (end.stage()) {
      case MOVED -> {}
      case STAYED -> {
        if (end.reason().equals(Outgoing.CANCELLED)) {
          throw new InterruptedException();
        }
        throw new IOException(
            "migration aborted, VM " + vmid + " stays on this node: " + end.reason());
      }
      case LEFT ->
          throw new IOException(
              "VM " + vmid + " was given to node '" + target + "', see there: " + end.reason());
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

  /** What moving a running guest would take; measured for a second. */
  public Forecast forecast(VmId vmid) throws IOException, InterruptedException {
    processes.requireRunning(vmid);
    long memory =
        store.require(vmid).get("memory").map(Memory::parse).orElse(Memory.DEFAULT).bytes();
    try (QmpClient qmp = processes.qmp(vmid)) {
      return new Forecast(memory, new SendingQemu(qmp).dirtiedBytes());
    }
  }

  /** As {@link org.quorate.guest.migration.nodes.Target#prepare}, on the target. */
  public StreamAddress prepare(Migration migration, Hardware hardware, StreamOptions options)
      throws IOException, InterruptedException {
    return preparation.prepare(migration, hardware, options);
  }

  /** As {@link org.quorate.guest.migration.nodes.Target#makeRoom}, on the target. */
  public void makeRoom(Migration migration, SortedMap<String, DiskRequest> rooms)
      throws IOException, InterruptedException {
    preparation.makeRoom(migration, rooms);
  }

  /** As {@link org.quorate.guest.migration.nodes.Target#openDisks}, on the target. */
  public int openDisks(Migration migration) throws IOException, InterruptedException {
    return preparation.openDisks(migration);
  }

  /** As {@link org.quorate.guest.migration.nodes.Target#zeroedDisks}, on the target. */
  public Set<String> zeroedDisks(Migration migration) throws IOException {
    return incomingDisks.zeroed(migration.vmid(), migration.id());
  }

  /** As {@link org.quorate.guest.migration.nodes.Target#tell}, on the target. */
  public void tell(VmId vmid, MigrationId id) throws IOException {
    incoming.tell(vmid, id);
  }

  /**
   * As {@link org.quorate.guest.migration.nodes.Target#resume}, on the target.
   *
   * @param mayRun whether somebody answers for the guest here; else it is given back
   */
  public Resumption resume(VmId vmid, MigrationId id, boolean mayRun)
      throws IOException, InterruptedException {
    return incoming.resume(vmid, id, mayRun);
  }

  /** As {@link org.quorate.guest.migration.nodes.Target#drop}, on the target. */
  public boolean drop(VmId vmid, MigrationId id) throws IOException, InterruptedException {
    return incoming.drop(vmid, id);
  }

  /** A lock of a migration that nobody remembers, after the daemon died right after its end. */
  public void unlockLeftOver(VmId vmid) throws IOException {
    Optional<VmConfig> config = store.read(vmid);
    if (config.filter(ConfigLock::isMigrating).isPresent()) {
      log.info("VM {} is unlocked: its migration is over", vmid);
      Thread.ofVirtual().name("unlock-" + vmid).start(() -> awaited.unlock(vmid));
    }
  }

  /** What else is looked after again and again. */
  public interface Remains {
    void look() throws InterruptedException;
  }

  /**
   * Keeps looking after migrations, those of a daemon that died included, and after what other
   * operations left. Call once.
   */
  public void lookAfter(Remains others) {
    Thread.ofVirtual()
        .name("migrations")
        .start(
            () -> {
              try {
                for (int looks = 0; true; looks++) {
                  look();
                  if (looks % REMAINS_EVERY == 0) {
                    lookForRemains(others);
                  }
                  Thread.sleep(LOOK_EVERY);
                }
              } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
              }
            });
  }

  private void lookForRemains(Remains others) {
    if (tidying.compareAndSet(false, true)) {
      Thread.ofVirtual()
          .name("remains")
          .start(
              () -> {
                try {
                  others.look();
                  remains.look();
                } catch (IOException | RuntimeException again) {
                  log.warn("disks that were left are looked for again: {}", again.getMessage());
                } catch (InterruptedException stopped) {
                  Thread.currentThread().interrupt();
                } finally {
                  tidying.set(false);
                }
              });
    }
  }

  private void look() {
    try {
      for (Map.Entry<VmId, Mark> entry : marks.allIncoming().entrySet()) {
        once(entry.getKey(), () -> incoming.look(entry.getKey(), entry.getValue()));
      }
      for (Map.Entry<VmId, Mark> entry : marks.allOutgoing().entrySet()) {
        // Without both, nothing can come up here and nothing can be changed.
        boolean matters = cluster.quorate() || processes.find(entry.getKey()).isPresent();
        if (matters && !leaving.contains(entry.getKey())) {
          once(entry.getKey(), () -> takeOver(entry.getKey(), entry.getValue()));
        }
      }
    } catch (IOException unreadable) {
      log.warn("migrations cannot be looked for: {}", unreadable.getMessage());
    }
  }

  /** Something that may fail and is tried again. */
  private interface Care {
    void run() throws IOException, InterruptedException;
  }

  private void once(VmId vmid, Care care) {
    if (looking.add(vmid)) {
      Thread.ofPlatform()
          .daemon()
          .name("migration-" + vmid)
          .start(
              () -> {
                try {
                  care.run();
                } catch (IOException | RuntimeException again) {
                  log.warn("the migration of VM {}: {}", vmid, again.getMessage());
                } catch (InterruptedException stopped) {
                  Thread.currentThread().interrupt();
                } finally {
                  looking.remove(vmid);
                }
              });
    }
  }

  /** Goes on with a migration whose daemon died. */
  private void takeOver(VmId vmid, Mark mark) throws IOException, InterruptedException {
    try (GuestLocks.Held held = locker.lock(vmid)) {
      if (leaving.contains(vmid) || !marks.outgoing(vmid).equals(Optional.of(mark))) {
        return;
      }
      Migration migration = new Migration(vmid, mark.id(), settings.node());
      Optional<Transfer> transfer = transfer(vmid);
      MigrationOptions usual =
          new MigrationOptions(0, MigrationOptions.DOWNTIME_MS, Optional.empty());
      MigrationOptions terms =
          transfer.filter(Transfer::isPostCopy).isPresent() ? usual.withPostCopy() : usual;
      LoggedProgress progress = new LoggedProgress(vmid);
      Sending sending = transfer.map(Transfer::sending).orElse(Sending.ENDED);
      progress.line("a migration to " + mark.other() + " was left: QEMU says " + sending);
      MigrationSource source =
          migrationSourceFactory.create(migration, Optional.empty(), mark.other(), terms, progress);
      Outgoing end = source.run(Outgoing.takenOver(sending, System.nanoTime() / 1_000_000));
      progress.line("it ended: " + end.stage());
      processes.find(vmid).ifPresent(process -> found.accept(vmid, process));
    }
  }

  /** Empty without a QEMU. */
  private Optional<Transfer> transfer(VmId vmid) throws IOException, InterruptedException {
    if (processes.find(vmid).isEmpty()) {
      return Optional.empty();
    }
    try (QmpClient qmp = processes.qmp(vmid)) {
      return Optional.of(new SendingQemu(qmp).transfer());
    }
  }
}
