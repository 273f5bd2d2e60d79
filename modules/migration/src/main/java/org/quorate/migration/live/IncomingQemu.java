package org.quorate.migration.live;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.quorate.blocks.qmp.QmpClient;
import org.quorate.blocks.qmp.QmpException;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.GuestLocker;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.recovery.VmOperationKinds;
import org.quorate.linux.process.Deadline;
import org.quorate.migration.ReceiverState;
import org.quorate.migration.StreamOptions;
import org.quorate.migration.disks.VmReceiver;
import org.quorate.migration.nodes.TargetNode.Resumption;
import org.quorate.migration.qmp.ReceivingQemu;
import org.quorate.migration.replication.replica.LocalReplicas;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.operations.journal.Journal;
import org.quorate.vm.cleanup.RuntimeCleanup;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.files.VmConfigStore;
import org.quorate.vm.process.QemuProcess;
import org.quorate.vm.qemu.RunningHardware;
import org.quorate.vm.runtime.MigrationRecords;
import org.quorate.vm.runtime.MigrationRecords.Entry;
import org.quorate.vm.runtime.MigrationRecords.Phase;
import org.quorate.vm.runtime.QemuProcesses;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A QEMU on this node that waits for an incoming migration, or has just received it. */
public final class IncomingQemu {
  private static final Logger log = LoggerFactory.getLogger(IncomingQemu.class);

  /** The source asks when only the last part of the state is outstanding. */
  private static final Duration LOADED_WITHIN = Duration.ofSeconds(5);

  /** QEMU signals the end of the stream with an event; polling covers a missed event. */
  private static final Duration POLL = Duration.ofMillis(200);

  /**
   * An emulated guest answers only when its new QEMU has translated its code again. The unlock and
   * the source's cleanup, which wake every daemon, can wait that long.
   */
  private static final Duration TRANSLATION = Duration.ofMillis(200);

  private final VmConfigStore store;
  private final LocalReplicas replicas;
  private final GuestLocker locker;
  private final QemuProcesses processes;
  private final RuntimeCleanup cleanup;
  private final MigrationRecords migrationRecords;
  private final Journal journal;
  private final VmReceiver disks;
  private final BiConsumer<VmId, QemuProcess> arrived;

  /** The guests that arrive with post-copy, from their QEMU's start until they run. */
  private final Set<VmId> followed = ConcurrentHashMap.newKeySet();

  /**
   * @param arrived notified of each guest that has resumed
   */
  public IncomingQemu(
      VmConfigStore store,
      LocalReplicas replicas,
      GuestLocker locker,
      QemuProcesses processes,
      RuntimeCleanup cleanup,
      MigrationRecords migrationRecords,
      Journal journal,
      VmReceiver disks,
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

  /** Records the options of the stream that the guest's QEMU waits for. */
  void expect(VmId vmid, StreamOptions options) {
    if (options.postCopy()) {
      followed.add(vmid);
    } else {
      followed.remove(vmid);
    }
  }

  /** Stops a QEMU that still waits for an earlier migration and blocks the next one. */
  void endFormer(VmId vmid) throws IOException, InterruptedException {
    if (processes.find(vmid).isPresent()) {
      if (migrationRecords.incoming(vmid).isEmpty()) {
        throw new Refused(
            Message.of(
                "migration.process-exists",
                "VM {vmid} already has a QEMU process on this node: stop it first",
                vmid));
      }
      end(vmid);
    }
  }

  /**
   * QEMU's state, with the connection still open so that the paused guest can be resumed sooner.
   *
   * @param qmp null if QEMU does not respond
   */
  record Asked(ReceiverState state, @Nullable QmpClient qmp) implements AutoCloseable {
    @Override
    public void close() throws IOException {
      if (qmp != null) {
        qmp.close();
      }
    }
  }

  /** As {@link #state}, after waiting for the last part of the stream. */
  Asked loaded(VmId vmid) throws IOException, InterruptedException {
    if (processes.find(vmid).isEmpty()) {
      return new Asked(ReceiverState.GONE, null);
    }
    QmpClient qmp;
    try {
      qmp = processes.qmp(vmid);
    } catch (IOException silent) {
      return new Asked(state(vmid), null);
    }
    boolean answers = false;
    try {
      ReceiverState state = look(new ReceivingQemu(qmp), LOADED_WITHIN);
      answers = true;
      return new Asked(state, qmp);
    } catch (IOException ended) {
      log.info("VM {}: {}", vmid, ErrorText.describe(ended));
    } finally {
      if (!answers) {
        qmp.close(); // QEMU serves one connection at a time
      }
    }
    return new Asked(state(vmid), null);
  }

  /** Waits while QEMU is loading. The disks of one that is complete are no longer exported. */
  static ReceiverState look(ReceivingQemu qemu, Duration limit)
      throws IOException, InterruptedException {
    Deadline deadline = Deadline.after(limit);
    ReceiverState state = qemu.look();
    while (state == ReceiverState.LOADING && !deadline.hasPassed()) {
      qemu.awaitChange(POLL);
      state = qemu.look();
    }
    if (state == ReceiverState.COMPLETE) {
      qemu.closeDisks(); // the source's QEMU may end before this node can resume the guest
    }
    return state;
  }

  ReceiverState state(VmId vmid) throws IOException, InterruptedException {
    if (processes.find(vmid).isEmpty()) {
      return ReceiverState.GONE;
    }
    try (QmpClient qmp = processes.qmp(vmid)) {
      return new ReceivingQemu(qmp).look();
    } catch (IOException silent) {
      return ReceiverState.SILENT;
    }
  }

  /**
   * Resumes a completely loaded guest, or takes the disks of one that stays paused.
   *
   * @param sourceAsks whether the source is available to take it back
   */
  Resumption run(VmId vmid, Entry mark, boolean sourceAsks)
      throws IOException, InterruptedException {
    try (QmpClient qmp = processes.qmp(vmid)) {
      new ReceivingQemu(qmp).closeDisks();
      return run(vmid, mark, sourceAsks, qmp);
    }
  }

  /** As {@link #run(VmId, Entry, boolean)}, on the connection of {@link #loaded}. */
  Resumption run(VmId vmid, Entry mark, boolean sourceAsks, QmpClient qmp)
      throws IOException, InterruptedException {
    QemuProcess process =
        processes
            .find(vmid)
            .orElseThrow(() -> new IOException("the QEMU process of VM " + vmid + " exited"));
    ReceivingQemu qemu = new ReceivingQemu(qmp);
    if (!mark.isRemote()) {
      disks.loaded(vmid, mark.id());
      replicas.promote(vmid); // its writes are tracked from the first one
    }
    migrationRecords.writeIncoming(vmid, mark.in(Phase.TRIED));
    try {
      if (mark.paused()) {
        Files.write(processes.pauseMark(vmid), new byte[0]);
        qemu.activateDisks(processes.blocks(vmid).beside("activation"));
      } else {
        qemu.run();
      }
    } catch (QmpException surelyNot) {
      log.warn("cannot resume VM {} on this node: {}", vmid, ErrorText.describe(surelyNot));
      if (mark.phase() != Phase.WAITING) {
        drop(vmid, mark);
        return Resumption.NOTHING;
      }
      if (sourceAsks) {
        return release(vmid, mark);
      }
      kill(vmid);
      migrationRecords.writeIncoming(vmid, mark);
      return Resumption.NOTHING;
    }
    announce(vmid, qemu);
    processes.tryRecordDisks(vmid); // QEMU may have reopened them for writing
    runs(vmid, mark, process);
    return Resumption.RUNNING;
  }

  private static void announce(VmId vmid, ReceivingQemu qemu) throws InterruptedException {
    try {
      qemu.announce();
    } catch (IOException quiet) { // refused or timed out: the guest runs regardless
      log.info(
          "VM {}: cannot announce its MAC addresses on the network: {}",
          vmid,
          ErrorText.describe(quiet));
    }
  }

  private void runs(VmId vmid, Entry mark, QemuProcess process) throws IOException {
    migrationRecords.removeIncoming(vmid);
    log.info("VM {} is running on this node with PID {}", vmid, process.pid());
    if (!followed.contains(vmid) && mayBeEmulated(process)) {
      awaitTranslation();
    }
    arrived.accept(vmid, process);
    if (mark.isRemote()) {
      return;
    }
    Thread.ofVirtual()
        .name("unlock-" + vmid)
        .start(() -> {
          if (followed.remove(vmid)) {
            new PostCopy(processes, vmid).awaitArrival(process);
          }
          unlock(vmid);
        });
  }

  private static void awaitTranslation() {
    try {
      Thread.sleep(TRANSLATION);
    } catch (InterruptedException ending) {
      Thread.currentThread().interrupt();
    }
  }

  /** This node owns the guest: adopts its complete disks and unlocks its configuration. */
  void unlockNow(VmId vmid) throws IOException, InterruptedException {
    if (migrationRecords.outgoing(vmid).isPresent()) {
      return;
    }
    disks.settle(vmid);
    Optional<VmConfig> locked = store.read(vmid).filter(ConfigLock::isMigrating);
    if (locked.isPresent() && !disks.isUndecided(vmid)) {
      store.write(vmid, locked.get().without("lock"));
    }
  }

  /** Removes the migration's lock, which is no longer needed. */
  void unlock(VmId vmid) {
    try (GuestLocks.Held held = locker.lock(vmid)) {
      unlockNow(vmid);
    } catch (IOException | Refused again) {
      log.warn("cannot unlock VM {}: {}", vmid, ErrorText.describe(again));
      journal.detected(VmOperationKinds.MIGRATION_UNLOCK.of(vmid.toString()));
    } catch (InterruptedException ending) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns a guest that never ran here to its source, after removing its local state. */
  Resumption release(VmId vmid, Entry mark) throws IOException, InterruptedException {
    kill(vmid);
    // The record stays until the source acknowledges this or times out.
    migrationRecords.writeIncoming(vmid, mark.in(Phase.RETURNED));
    store.handOver(vmid, mark.other());
    log.warn(
        "incoming migration of VM {} failed: the VM was returned to source node {}",
        vmid,
        mark.other());
    return Resumption.RETURNED;
  }

  void forget(VmId vmid, Entry mark) throws IOException, InterruptedException {
    Optional<QemuProcess> process = processes.find(vmid);
    if (process.isEmpty()) {
      drop(vmid, mark);
      return;
    }
    try (QmpClient qmp = processes.qmp(vmid)) { // the daemon that resumed it may have died at once
      announce(vmid, new ReceivingQemu(qmp));
    } catch (IOException silent) {
      log.info("VM {}: {}", vmid, ErrorText.describe(silent));
    }
    migrationRecords.removeIncoming(vmid);
    arrived.accept(vmid, process.get());
    watchPostCopy(vmid);
    unlockLater(vmid, mark);
  }

  /** For a guest that was found running: its memory may still be on its way, or never come. */
  void watchPostCopy(VmId vmid) throws IOException {
    processes
        .find(vmid)
        .ifPresent(process ->
            Thread.ofVirtual()
                .name("post-copy-" + vmid)
                .start(() -> new PostCopy(processes, vmid).awaitArrival(process)));
  }

  /** This node owns the guest, but it is not running and has to be restarted. */
  void drop(VmId vmid, Entry mark) throws IOException, InterruptedException {
    end(vmid);
    unlockLater(vmid, mark);
  }

  /** The lock of a guest from another cluster belongs to the remote migration. */
  private void unlockLater(VmId vmid, Entry mark) {
    if (!mark.isRemote()) {
      Thread.ofVirtual().name("unlock-" + vmid).start(() -> unlock(vmid));
    }
  }

  void end(VmId vmid) throws IOException, InterruptedException {
    kill(vmid);
    cleanup.afterExit(vmid);
  }

  /** Stops the waiting QEMU and verifies that it has exited. */
  void kill(VmId vmid) throws IOException, InterruptedException {
    Optional<QemuProcess> left = processes.kill(vmid);
    if (left.isPresent()) {
      throw new IOException(
          "the QEMU process of VM " + vmid + " (PID " + left.get().pid() + ") does not exit");
    }
  }

  private static boolean mayBeEmulated(QemuProcess process) {
    try {
      return RunningHardware.isEmulated(process.argv());
    } catch (IOException unknown) {
      return true;
    }
  }
}
