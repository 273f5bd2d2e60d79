package org.quorate.guest.migration.live;

import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.cleanup.RuntimeCleanup;
import org.quorate.guest.config.VmConfig;
import org.quorate.guest.firewall.GuestConnections;
import org.quorate.guest.lifecycle.GuestStop;
import org.quorate.guest.migration.Migration;
import org.quorate.guest.migration.MigrationOptions;
import org.quorate.guest.migration.OutgoingState;
import org.quorate.guest.migration.Stage;
import org.quorate.guest.migration.StageOutcome;
import org.quorate.guest.migration.StreamOptions;
import org.quorate.guest.migration.files.MigrationRecords;
import org.quorate.guest.migration.nodes.Cluster;
import org.quorate.guest.migration.nodes.StreamAddress;
import org.quorate.guest.migration.nodes.TargetNode;
import org.quorate.guest.qemu.RunningHardware;
import org.quorate.guest.replication.source.ReplicaHandOver;
import org.quorate.guest.runtime.QemuProcesses;
import org.quorate.guest.vmfiles.GuestSettings;
import org.quorate.guest.vmfiles.VmConfigStore;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.model.kernel.SystemCalls;
import org.quorate.model.process.OperationGuard;

/**
 * The source side of one live migration: executes the decisions of {@link OutgoingState}, with the
 * guest's lock held.
 */
public final class MigrationSource {
  private static final Duration RETRY = Duration.ofSeconds(1);
  private static final Duration POLL = Duration.ofMillis(5);

  /** A write to /etc/pve takes milliseconds; a target that cannot write unlocks the guest later. */
  private static final Duration UNLOCKED_WITHIN = Duration.ofSeconds(5);

  private final GuestSettings settings;
  private final VmConfigStore store;
  private final QemuProcesses processes;
  private final RuntimeCleanup cleanup;
  private final MigrationRecords migrationRecords;
  private final Cluster cluster;
  private final GuestStop guestStop;
  private final Migration migration;
  private final Optional<RunningHardware> hardware;
  private final VmId vmid;
  private final NodeName there;
  private final boolean paused;
  private final TargetNode target;
  private final MigrationOptions terms;
  private final Progress progress;
  private final TargetHeartbeat contact;
  private final SwitchoverQuorum quorum;
  private final OutgoingDisks disks;
  private final OutgoingBitmaps bitmaps;
  private final OutgoingMemory memory;
  private final LeavingGuest guest;
  private final OutgoingConnections connections;
  private final ResumeRequest resumeRequest;
  private final long beganBootMs = SystemCalls.bootMs();

  /** The address of the target's QEMU, once the target has reported it. */
  private @Nullable StreamAddress streamAddress;

  /**
   * @param hardware of the running QEMU; empty where an earlier daemon asked the target already
   */
  private MigrationSource(
      Factory factory,
      Migration migration,
      Optional<RunningHardware> hardware,
      MigrationRecords.Entry mark,
      MigrationOptions terms,
      Progress progress) {
    this.settings = factory.settings;
    this.store = factory.store;
    this.processes = factory.processes;
    this.cleanup = factory.cleanup;
    this.migrationRecords = factory.migrationRecords;
    this.cluster = factory.cluster;
    this.guestStop = factory.guestStop;

    this.migration = migration;
    this.hardware = hardware;
    this.vmid = migration.vmid();
    this.there = mark.other();
    this.paused = mark.paused();
    this.target = cluster.target(there);
    this.terms = terms;
    this.progress = progress;
    this.contact = new TargetHeartbeat(target, migration);
    this.guest = new LeavingGuest(processes, vmid, progress);
    this.connections =
        new OutgoingConnections(
            terms.connectionState() ? factory.connections.get() : GuestConnections.NONE,
            target,
            migration,
            OutgoingConnections.LIMIT,
            progress);
    this.resumeRequest = new ResumeRequest(target, migration);
    this.quorum = new SwitchoverQuorum(cluster::quorate, TargetHeartbeat::now);
    ReplicaHandOver replica =
        factory.replicaHandOverFactory.create(
            vmid, there, () -> cluster.replicas(there), terms, progress);
    this.disks =
        factory.outgoingDisksFactory.create(vmid, there, replica, terms.storages(), progress);
    this.bitmaps = new OutgoingBitmaps(processes.blocks(vmid), target, migration, progress);
    this.memory =
        new OutgoingMemory(
            settings,
            processes,
            migration,
            there,
            target,
            contact,
            terms,
            progress,
            disks,
            bitmaps,
            connections,
            resumeRequest::send,
            quorum::look);
  }

  /**
   * Runs to completion. An interrupt requests cancellation, which may come too late.
   *
   * @return the final state
   */
  OutgoingState run(OutgoingState from) {
    OutgoingState machine = from;
    boolean interrupted = false;
    try {
      while (!machine.over()) {
        if (Thread.interrupted()) {
          interrupted = true;
          machine = machine.cancelled(TargetHeartbeat.now());
        }
        try {
          StageResult reply = carryOut(machine.stage());
          machine = machine.answered(reply.answer(), reply.why(), TargetHeartbeat.now());
        } catch (InterruptedException wanted) {
          interrupted = true;
          machine = machine.cancelled(TargetHeartbeat.now());
        }
      }
    } finally {
      contact.end();
      memory.close();
      connections.close();
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
    return machine;
  }

  private StageResult carryOut(Stage stage) throws InterruptedException {
    if (terms.postCopy() && stage.endsQemu()) {
      Optional<StageResult> pending = new PostCopy(processes, vmid).pending();
      if (pending.isPresent()) {
        if (pending.get().answer() == StageOutcome.ENDED) {
          progress.warn(pending.get().why());
        }
        return pending.get();
      }
    }
    return switch (stage) {
      case ASK -> ask();
      case SEND ->
          memory.send(
              Objects.requireNonNull(
                  streamAddress, "the target node did not report a migration address"),
              cluster.migratesInSinglePass(there)); // the same release introduced both
      case WATCH -> memory.watch();
      case CANCEL -> memory.cancel();
      case CHECK -> guest.check(paused);
      case COMMIT -> commit();
      case SETTLE -> settle();
      case RECLAIM -> reclaim();
      case CONTINUE -> guest.goOn(paused);
      case RESUME -> resume();
      case QUIT -> quit(true);
      case ABANDON -> quit(false);
      case RELEASE -> release();
      case MOVED, STAYED, LEFT ->
          throw new IllegalStateException("the migration has already finished");
    };
  }

  private StageResult ask() throws InterruptedException {
    progress.line("starting VM " + vmid + " on remote node '" + there + "'");
    bitmaps.detach(() -> store.require(vmid));
    long asked = TargetHeartbeat.now();
    try {
      if (terms.localDisks()) {
        target.allocateDisks(migration, disks.rooms());
      }
      StreamOptions options = memory.plan(hardware.orElseThrow()).leavingPaused(paused);
      FutureTask<StageResult> ready = new FutureTask<>(memory::prepare);
      Thread.ofVirtual().name("prepare-" + vmid).start(ready);
      streamAddress = target.prepare(migration, hardware.orElseThrow(), options);
      StageResult here = ready.get();
      if (here.answer() != StageOutcome.DONE) {
        return here;
      }
    } catch (ExecutionException defect) {
      return new StageResult(
          StageOutcome.NOT_DONE, "QEMU cannot start the migration: " + ErrorText.describe(defect));
    } catch (Refused no) {
      return new StageResult(StageOutcome.NOT_DONE, ErrorText.describe(no));
    } catch (TargetNode.Unreachable notYet) {
      progress.line(ErrorText.describe(notYet) + ": retrying");
      Thread.sleep(RETRY);
      return new StageResult(StageOutcome.GOING_ON, ErrorText.describe(notYet));
    } catch (IOException unknown) {
      return new StageResult(StageOutcome.UNKNOWN, ErrorText.describe(unknown));
    }
    contact.begin(asked);
    if (memory.isSinglePass() && !cluster.migratesInSinglePass(there)) {
      progress.line(
          "WARN: node '%s' runs Quorate 0.2.0 or earlier, which can corrupt this emulated VM's memory in a live migration: upgrade that node or restart the VM before it leaves there"
              .formatted(there));
    }
    return StageResult.of(StageOutcome.DONE);
  }

  private StageResult commit() throws InterruptedException {
    if (!quorum.isPresent()) {
      return new StageResult(
          StageOutcome.NOT_DONE,
          "the cluster has no quorum (see 'pvecm status'): the VM stays on this node");
    }
    try {
      disks.awaitConfirmed(cluster::quorate);
    } catch (IOException incomplete) {
      return new StageResult(
          StageOutcome.NOT_DONE,
          "cannot complete the disk mirrors: " + ErrorText.describe(incomplete));
    }
    try {
      processes.flushPageCache(vmid); // with cache=unsafe, QEMU has not
    } catch (IOException failed) {
      return new StageResult(
          StageOutcome.NOT_DONE, "cannot flush the VM's disks: " + ErrorText.describe(failed));
    }
    try {
      contact.requireFresh();
    } catch (Refused | IOException silent) {
      return new StageResult(
          StageOutcome.NOT_DONE,
          "node '"
              + there
              + "' is unreachable, the VM stays on this node: "
              + ErrorText.describe(silent));
    }
    try {
      // The end of a hold resumes the VM here, which would outdate the target's copy.
      if (settings.heldGuests().wasHeldSince(vmid, beganBootMs)) {
        return new StageResult(StageOutcome.NOT_DONE, "the VM was held during the migration");
      }
      resumeRequest.send();
      store.handOver(vmid, there);
      progress.line("moved the VM configuration to node '" + there + "'");
      return StageResult.of(StageOutcome.DONE);
    } catch (IOException unknown) {
      return new StageResult(
          StageOutcome.UNKNOWN, "cannot move the VM configuration: " + ErrorText.describe(unknown));
    }
  }

  /**
   * Determines the file's final location. A file that is still here is rewritten, which is ordered
   * after all earlier requests of this node.
   */
  private StageResult settle() throws InterruptedException {
    try {
      if (cluster.quorate()) {
        Optional<VmConfig> here = store.read(vmid);
        if (here.isPresent()) {
          store.write(vmid, here.get().with("lock", ConfigLock.MIGRATE));
          return StageResult.of(StageOutcome.HERE);
        }
        SortedMap<VmId, NodeName> all = store.everywhere();
        NodeName owner = all.get(vmid);
        if (owner == null || owner.equals(settings.node())) {
          progress.line(
              "the VM configuration was not found on any node: check that /etc/pve is mounted");
          Thread.sleep(RETRY);
          return all.isEmpty()
              ? StageResult.of(StageOutcome.UNKNOWN)
              : guest.silent(new IOException("the VM was not found on any node"));
        }
        StageOutcome whose = owner.equals(there) ? StageOutcome.THERE : StageOutcome.ELSEWHERE;
        return new StageResult(whose, "the VM now belongs to node '" + owner + "'");
      }
    } catch (OperationGuard.Revoked discarded) {
      return new StageResult(StageOutcome.ENDED, ErrorText.describe(discarded));
    } catch (IOException again) {
      progress.line("cannot determine which node owns the VM: " + ErrorText.describe(again));
      Thread.sleep(RETRY);
      return StageResult.of(StageOutcome.UNKNOWN);
    }
    Thread.sleep(RETRY);
    return guest.silent(new IOException("the cluster has no quorum"));
  }

  private StageResult reclaim() throws InterruptedException {
    contact.end();
    progress.line("stopping the VM's QEMU process on node '" + there + "'");
    try {
      return StageResult.of(target.drop(migration) ? StageOutcome.DONE : StageOutcome.ELSEWHERE);
    } catch (Refused | IOException unknown) {
      progress.line("node '" + there + "' is unreachable: " + ErrorText.describe(unknown));
      Thread.sleep(RETRY);
      return guest.silent(new IOException(unknown));
    }
  }

  private StageResult resume() throws InterruptedException {
    try {
      return switch (resumeRequest.answer()) {
        case RUNNING -> {
          connections.switchedOver();
          yield StageResult.of(StageOutcome.DONE);
        }
        case RETURNED ->
            new StageResult(StageOutcome.RETURNED, "node '" + there + "' could not resume the VM");
        case NOTHING ->
            new StageResult(
                StageOutcome.ELSEWHERE,
                "the VM's QEMU process on node '" + there + "' no longer exists");
      };
    } catch (Refused | IOException unknown) {
      progress.line(
          "node '" + there + "' has not resumed the VM yet: " + ErrorText.describe(unknown));
      Thread.sleep(RETRY);
      return guest.silent(new IOException("node '" + there + "' did not respond", unknown));
    }
  }

  /**
   * Waits for the unlock, so that the caller can use the guest immediately; it overlaps with QEMU's
   * exit here.
   */
  private void awaitUnlocked() throws IOException, InterruptedException {
    long end = TargetHeartbeat.now() + UNLOCKED_WITHIN.toMillis();
    while (TargetHeartbeat.now() < end
        && store.read(there, vmid).filter(ConfigLock::isMigrating).isPresent()) {
      Thread.sleep(POLL);
    }
  }

  /**
   * @param runs whether the guest is known to run on the target, with its disks
   */
  private StageResult quit(boolean runs) throws InterruptedException {
    contact.end();
    connections.finish();
    try {
      cleanup.disconnect(vmid); // mostly waits for the kernel, while the target finishes its part
      if (runs) {
        bitmaps.read();
      }
      guestStop.stop(vmid, progress);
      if (runs) {
        disks.keepReplica();
        awaitUnlocked(); // until then the configuration names the former volumes
        bitmaps.send();
        disks.free();
      }
      return StageResult.of(StageOutcome.DONE);
    } catch (IOException left) {
      progress.warn(ErrorText.describe(left));
      return new StageResult(StageOutcome.NOT_DONE, ErrorText.describe(left));
    }
  }

  private StageResult release() throws InterruptedException {
    contact.end();
    try {
      var unused = target.drop(migration);
    } catch (Refused | IOException byItself) {
      progress.line(
          "node '"
              + there
              + "' will automatically stop the QEMU process that it started for this migration: "
              + ErrorText.describe(byItself));
    }
    disks.release();
    bitmaps.reattach();
    try {
      Optional<VmConfig> here = store.read(vmid);
      if (here.filter(ConfigLock::isMigrating).isPresent()) {
        store.write(vmid, here.get().without("lock"));
      }
      if (processes.find(vmid).isEmpty()) {
        cleanup.afterExit(vmid);
      }
      migrationRecords.removeOutgoing(vmid);
      return StageResult.of(StageOutcome.DONE);
    } catch (IOException later) {
      progress.warn("cannot unlock the configuration, will retry: " + ErrorText.describe(later));
      return new StageResult(StageOutcome.NOT_DONE, ErrorText.describe(later));
    }
  }

  /** Creates instances from the dependencies that they share. */
  public record Factory(
      GuestSettings settings,
      VmConfigStore store,
      QemuProcesses processes,
      RuntimeCleanup cleanup,
      MigrationRecords migrationRecords,
      Cluster cluster,
      GuestStop guestStop,
      OutgoingDisks.Factory outgoingDisksFactory,
      ReplicaHandOver.Factory replicaHandOverFactory,
      Supplier<GuestConnections> connections) {
    public MigrationSource create(
        Migration migration,
        Optional<RunningHardware> hardware,
        MigrationRecords.Entry mark,
        MigrationOptions terms,
        Progress progress) {
      return new MigrationSource(this, migration, hardware, mark, terms, progress);
    }
  }
}
