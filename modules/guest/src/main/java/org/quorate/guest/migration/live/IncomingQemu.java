package org.quorate.guest.migration.live;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.ConfigStore;
import org.quorate.guest.GuestLocker;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.cleanup.RuntimeCleanup;
import org.quorate.guest.config.VmConfig;
import org.quorate.guest.migration.IncomingState;
import org.quorate.guest.migration.StreamOptions;
import org.quorate.guest.migration.disks.IncomingDisks;
import org.quorate.guest.migration.files.MigrationRecords;
import org.quorate.guest.migration.files.MigrationRecords.Entry;
import org.quorate.guest.migration.files.MigrationRecords.Phase;
import org.quorate.guest.migration.nodes.TargetNode.Resumption;
import org.quorate.guest.migration.qmp.ReceivingQemu;
import org.quorate.guest.process.QemuProcess;
import org.quorate.guest.qmp.QmpClient;
import org.quorate.guest.qmp.QmpException;
import org.quorate.guest.replication.replica.LocalReplicas;
import org.quorate.guest.runtime.QemuProcesses;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.OperationKind;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A QEMU on this node that waits for a guest of another one, or has just got it. */
public final class IncomingQemu {
  private static final Logger log = LoggerFactory.getLogger(IncomingQemu.class);

  /** The source asks when its guest stands still: no more than the last part is to come. */
  private static final Duration LOADED_WITHIN = Duration.ofSeconds(5);

  /** QEMU tells of its stream's end; this is for a word that was missed. */
  private static final Duration POLL = Duration.ofMillis(20);

  /** The subject is the VM ID. The state is the configuration's lock. */
  public static final OperationKind UNLOCK = OperationKind.persistent("migration-unlock", "locked");

  private final ConfigStore store;
  private final LocalReplicas replicas;
  private final GuestLocker locker;
  private final QemuProcesses processes;
  private final RuntimeCleanup cleanup;
  private final MigrationRecords migrationRecords;
  private final Journal journal;
  private final IncomingDisks disks;
  private final BiConsumer<VmId, QemuProcess> arrived;

  /** Those that come with post-copy; from their QEMU's start until they run. */
  private final Set<VmId> followed = ConcurrentHashMap.newKeySet();

  /**
   * @param arrived told of each guest that runs now
   */
  public IncomingQemu(
      ConfigStore store,
      LocalReplicas replicas,
      GuestLocker locker,
      QemuProcesses processes,
      RuntimeCleanup cleanup,
      MigrationRecords migrationRecords,
      Journal journal,
      IncomingDisks disks,
      BiConsumer<VmId, QemuProcess> arrived) {
    this.store = store;
    this.replicas = replicas;
    this.locker = locker;
    this.processes = processes;
    this.cleanup = cleanup;
    this.migrationRecords = migrationRecords;

    this.journal = journal;
    this.disks = disks;
    this.arrived = arrived;
  }

  /** Its QEMU waits for such a stream. */
  void expect(VmId vmid, StreamOptions options) {
    if (options.postCopy()) {
      followed.add(vmid);
    } else {
      followed.remove(vmid);
    }
  }

  /** A QEMU that waits for an earlier migration is in the way of the next one. */
  void endFormer(VmId vmid) throws IOException, InterruptedException {
    if (processes.find(vmid).isPresent()) {
      if (migrationRecords.incoming(vmid).isEmpty()) {
        throw new Refused("VM " + vmid + " has a QEMU on this node already: stop it first");
      }
      end(vmid);
    }
  }

  /**
   * What a QEMU says, on a connection that is still open: its guest stands still, and may be let
   * run the sooner.
   *
   * @param qmp null where it does not answer
   */
  record Asked(IncomingState.Qemu state, @Nullable QmpClient qmp) implements AutoCloseable {
    @Override
    public void close() throws IOException {
      if (qmp != null) {
        qmp.close();
      }
    }
  }

  /** As {@link #state}, after the last part of the guest, which is on its way. */
  Asked loaded(VmId vmid) throws IOException, InterruptedException {
    if (processes.find(vmid).isEmpty()) {
      return new Asked(IncomingState.Qemu.GONE, null);
    }
    QmpClient qmp;
    try {
      qmp = processes.qmp(vmid);
    } catch (IOException silent) {
      return new Asked(state(vmid), null);
    }
    boolean answers = false;
    try {
      ReceivingQemu qemu = new ReceivingQemu(qmp);
      long end = System.nanoTime() + LOADED_WITHIN.toNanos();
      IncomingState.Qemu state = qemu.look();
      while (state == IncomingState.Qemu.LOADING && System.nanoTime() < end) {
        qemu.awaitChange(POLL);
        state = qemu.look();
      }
      answers = true;
      return new Asked(state, qmp);
    } catch (IOException ended) {
      log.info("VM {}: {}", vmid, ended.getMessage());
    } finally {
      if (!answers) {
        qmp.close(); // QEMU has one at a time
      }
    }
    return new Asked(state(vmid), null);
  }

  IncomingState.Qemu state(VmId vmid) throws IOException, InterruptedException {
    if (processes.find(vmid).isEmpty()) {
      return IncomingState.Qemu.GONE;
    }
    try (QmpClient qmp = processes.qmp(vmid)) {
      return new ReceivingQemu(qmp).look();
    } catch (IOException silent) {
      return IncomingState.Qemu.SILENT;
    }
  }

  /**
   * Lets a complete guest run.
   *
   * @param sourceAsks whether its source is there to take it back
   */
  Resumption run(VmId vmid, Entry mark, boolean sourceAsks)
      throws IOException, InterruptedException {
    try (QmpClient qmp = processes.qmp(vmid)) {
      return run(vmid, mark, sourceAsks, qmp);
    }
  }

  /** As {@link #run(VmId, Entry, boolean)}, on an open connection. */
  Resumption run(VmId vmid, Entry mark, boolean sourceAsks, QmpClient qmp)
      throws IOException, InterruptedException {
    QemuProcess process =
        processes
            .find(vmid)
            .orElseThrow(() -> new IOException("the QEMU of VM " + vmid + " ended"));
    ReceivingQemu qemu = new ReceivingQemu(qmp);
    replicas.takeOver(vmid); // its changes are marked from the first one on
    migrationRecords.writeIncoming(vmid, mark.in(Phase.TRIED));
    qemu.closeDisks();
    try {
      qemu.run();
    } catch (QmpException surelyNot) {
      log.warn("VM {} cannot run here: {}", vmid, surelyNot.getMessage());
      if (mark.phase() != Phase.WAITING) {
        drop(vmid);
        return Resumption.NOTHING;
      }
      if (sourceAsks) {
        return release(vmid, mark);
      }
      kill(vmid);
      migrationRecords.writeIncoming(vmid, mark);
      return Resumption.NOTHING;
    }
    runs(vmid, process, qemu);
    return Resumption.RUNNING;
  }

  private void runs(VmId vmid, QemuProcess process, ReceivingQemu qemu)
      throws IOException, InterruptedException {
    migrationRecords.removeIncoming(vmid);
    log.info("VM {} runs here as pid {}", vmid, process.pid());
    arrived.accept(vmid, process);
    try {
      qemu.announce();
    } catch (IOException quiet) { // refused, or no answer in time: the guest runs all the same
      log.info("VM {} is not announced: {}", vmid, quiet.getMessage());
    }
    Thread.ofVirtual()
        .name("unlock-" + vmid)
        .start(
            () -> {
              if (followed.remove(vmid)) {
                new PostCopy(processes, vmid).awaitArrival(process);
              }
              unlock(vmid);
            });
  }

  /** The guest is this node's: its disks get their names, and its configuration is unlocked. */
  void unlockNow(VmId vmid) throws IOException {
    Optional<VmConfig> here = store.read(vmid);
    if (migrationRecords.outgoing(vmid).isEmpty()
        && here.filter(ConfigLock::isMigrating).isPresent()) {
      VmConfig settled = disks.settle(vmid, here.get());
      store.write(vmid, settled.without("lock"));
      disks.forget(vmid);
    }
  }

  /** The lock that came with the configuration has done its work. */
  void unlock(VmId vmid) {
    try (GuestLocks.Held held = locker.lock(vmid)) {
      unlockNow(vmid);
    } catch (IOException | Refused again) {
      log.warn("VM {} stays locked: {}", vmid, again.getMessage());
      journal.detected(UNLOCK.of(vmid.toString()));
    } catch (InterruptedException ending) {
      Thread.currentThread().interrupt();
    }
  }

  /** What never ran here is its source's again, once nothing of it is left here. */
  Resumption release(VmId vmid, Entry mark) throws IOException, InterruptedException {
    kill(vmid);
    // It stays until the source says that it heard of this, or falls silent.
    migrationRecords.writeIncoming(vmid, mark.in(Phase.RETURNED));
    store.handOver(vmid, mark.other());
    log.warn("VM {} is given back to {}", vmid, mark.other());
    return Resumption.RETURNED;
  }

  void forget(VmId vmid) throws IOException, InterruptedException {
    Optional<QemuProcess> process = processes.find(vmid);
    if (process.isEmpty()) {
      disks.discard(vmid);
      drop(vmid);
      return;
    }
    migrationRecords.removeIncoming(vmid);
    arrived.accept(vmid, process.get());
    Thread.ofVirtual().name("unlock-" + vmid).start(() -> unlock(vmid));
  }

  /** It is this node's, and it does not run: it is to be started anew. */
  void drop(VmId vmid) throws IOException, InterruptedException {
    end(vmid);
    Thread.ofVirtual().name("unlock-" + vmid).start(() -> unlock(vmid));
  }

  void end(VmId vmid) throws IOException, InterruptedException {
    kill(vmid);
    cleanup.afterExit(vmid);
  }

  /** Ends the waiting QEMU, with proof. */
  void kill(VmId vmid) throws IOException, InterruptedException {
    Optional<QemuProcess> left = processes.kill(vmid);
    if (left.isPresent()) {
      throw new IOException(
          "the QEMU of VM " + vmid + " (pid " + left.get().pid() + ") does not end");
    }
  }
}
