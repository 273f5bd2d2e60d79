package org.quorate.migration.live;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.quorate.guest.firewall.GuestConnections;
import org.quorate.guest.moving.Migration;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.linux.kernel.SystemCalls;
import org.quorate.migration.MigrationOptions;
import org.quorate.migration.OutgoingState;
import org.quorate.migration.Stage;
import org.quorate.migration.StageOutcome;
import org.quorate.migration.StreamOptions;
import org.quorate.migration.nodes.ClusterPeers;
import org.quorate.migration.nodes.LiveTarget;
import org.quorate.migration.nodes.TargetNode;
import org.quorate.migration.replication.source.ReplicaHandOver;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.vm.cleanup.RuntimeCleanup;
import org.quorate.vm.files.VmConfigStore;
import org.quorate.vm.lifecycle.GuestStop;
import org.quorate.vm.qemu.RunningHardware;
import org.quorate.vm.runtime.MigrationRecords;
import org.quorate.vm.runtime.QemuProcesses;

/**
 * The source side of one live migration: executes the decisions of {@link OutgoingState}, with the
 * guest's lock held.
 */
public final class MigrationSource {
  private static final Duration RETRY = Duration.ofSeconds(1);

  private final GuestSettings settings;
  private final VmConfigStore store;
  private final QemuProcesses processes;
  private final RuntimeCleanup cleanup;
  private final MigrationRecords migrationRecords;
  private final ClusterPeers cluster;
  private final GuestStop guestStop;
  private final Migration migration;
  private final Optional<RunningHardware> hardware;
  private final VmId vmid;
  private final NodeName there;
  private final boolean paused;

  /** Empty for a target in this cluster. */
  private final Optional<Destination> remote;

  private final LiveTarget target;

  /** Empty, as {@link #resumeRequest}, for a target in another cluster. */
  private final Optional<ConfigHandover> handover;

  private final Transport transport;
  private final MigrationOptions terms;
  private final Progress progress;
  private final TargetHeartbeat contact;
  private final SwitchoverQuorum quorum;
  private final OutgoingDisks disks;
  private final OutgoingBitmaps bitmaps;
  private final OutgoingMemory memory;
  private final LeavingGuest guest;
  private final OutgoingConnections connections;
  private final Optional<ResumeRequest> resumeRequest;
  private final long beganBootMs = SystemCalls.bootMs();

  /**
   * @param hardware of the running QEMU; empty where an earlier daemon asked the target already
   * @param remote empty for a target in this cluster
   */
  private MigrationSource(
      Factory factory,
      Migration migration,
      Optional<RunningHardware> hardware,
      MigrationRecords.Entry mark,
      Optional<Destination> remote,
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
    this.guest = new LeavingGuest(processes, vmid, progress);
    this.remote = remote;
    if (remote.isPresent()) {
      this.target = remote.get().target();
      this.handover = Optional.empty();
      this.resumeRequest = Optional.empty();
      this.transport = remote.get().transport();
      this.disks = factory.outgoingDisksFactory.toRemote(vmid, there, progress);
    } else {
      TargetNode node = cluster.target(there);
      this.target = node;
      this.handover =
          Optional.of(new ConfigHandover(settings.node(), store, cluster, guest, there, progress));
      this.resumeRequest = Optional.of(new ResumeRequest(node, migration));
      this.transport =
          new StreamConnection(settings, processes, migration, node, there, terms, progress);
      ReplicaHandOver replica =
          factory.replicaHandOverFactory.create(
              vmid, there, () -> cluster.replicas(there), terms, progress);
      this.disks =
          factory.outgoingDisksFactory.create(vmid, there, replica, terms.storages(), progress);
    }
    this.terms = terms;
    this.progress = progress;
    this.contact = new TargetHeartbeat(target, migration);
    this.connections =
        new OutgoingConnections(
            terms.connectionState() ? factory.connections : GuestConnections.NONE,
            target,
            migration,
            OutgoingConnections.LIMIT,
            progress);
    this.quorum = new SwitchoverQuorum(cluster::quorate, TargetHeartbeat::now);
    this.bitmaps = new OutgoingBitmaps(processes.blocks(vmid), target, migration, progress);
    this.memory =
        new OutgoingMemory(
            settings,
            processes,
            migration,
            there,
            transport,
            contact,
            terms,
            progress,
            disks,
            bitmaps,
            connections,
            this::askAhead,
            quorum::look);
  }

  /**
   * Runs to completion, or until {@link OutgoingState#awaitsRemote}. An interrupt requests
   * cancellation, which may come too late.
   *
   * @return the final state
   */
  OutgoingState run(OutgoingState from) {
    OutgoingState machine = from;
    boolean interrupted = false;
    try {
      while (!machine.over() && !machine.awaitsRemote()) {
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
      case SEND -> memory.send();
      case WATCH -> memory.watch();
      case CANCEL -> memory.cancel();
      case CHECK -> guest.check(paused);
      case COMMIT -> commit();
      case SETTLE -> handover.orElseThrow().settle();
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

  /** As {@link OutgoingDisks#requireAdopted}, after {@link #run} has moved the guest. */
  void requireAdopted() throws IOException {
    disks.requireAdopted();
  }

  private void askAhead() {
    resumeRequest.ifPresent(ResumeRequest::send);
  }

  private StageResult ask() throws InterruptedException {
    progress.line("starting VM " + vmid + " on remote node '" + there + "'");
    bitmaps.detach(() -> store.require(vmid));
    long asked = TargetHeartbeat.now();
    try {
      if (remote.isPresent()) {
        disks.mirror(store.require(vmid), remote.get().disks());
      } else if (terms.localDisks()) {
        cluster.target(there).allocateDisks(migration, disks.rooms());
      }
      StreamOptions options = memory.plan(hardware.orElseThrow()).leavingPaused(paused);
      FutureTask<StageResult> ready = new FutureTask<>(memory::prepare);
      Thread.ofVirtual().name("prepare-" + vmid).start(ready);
      transport.request(hardware.orElseThrow(), options);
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

    return StageResult.of(StageOutcome.DONE);
  }

  private StageResult commit() throws InterruptedException {
    if (!quorum.isPresent()) {
      return new StageResult(
          StageOutcome.NOT_DONE,
          "the cluster has no quorum (see 'pvecm status'): the VM stays on this node");
    }
    try {
      disks.awaitConfirmed(migration, () -> !contact.isSilent(true), cluster::quorate);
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
      askAhead();
      if (handover.isPresent()) {
        handover.get().give();
      }
      return StageResult.of(StageOutcome.DONE);
    } catch (IOException unknown) {
      return new StageResult(StageOutcome.UNKNOWN, ErrorText.describe(unknown));
    }
  }

  private StageResult reclaim() throws InterruptedException {
    contact.end();
    progress.line("stopping the VM's QEMU process on node '" + there + "'");
    try {
      return StageResult.of(
          cluster.target(there).drop(migration) ? StageOutcome.DONE : StageOutcome.ELSEWHERE);
    } catch (Refused | IOException unknown) {
      progress.line("node '" + there + "' is unreachable: " + ErrorText.describe(unknown));
      Thread.sleep(RETRY);
      return guest.silent(new IOException(unknown));
    }
  }

  private StageResult resume() throws InterruptedException {
    try {
      return switch (resumeRequest.orElseThrow().answer()) {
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
      if (runs && handover.isPresent()) {
        disks.keepReplica();
        disks.forgetCurrent();
        handover.get().awaitUnlock();
        disks.awaitAdoption(); // until then the configuration names the former volumes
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
      if (remote.isEmpty()) {
        var unused = cluster.target(there).drop(migration);
      }
    } catch (Refused | IOException byItself) {
      progress.line(
          "node '"
              + there
              + "' will automatically stop the QEMU process that it started for this migration: "
              + ErrorText.describe(byItself));
    }
    try {
      disks.release();
    } catch (IOException later) {
      progress.warn("cannot cancel the disk mirrors, will retry: " + ErrorText.describe(later));
      return new StageResult(StageOutcome.NOT_DONE, ErrorText.describe(later));
    } finally {
      bitmaps.reattach();
    }
    try {
      if (handover.isPresent()) {
        handover.get().keep();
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
      ClusterPeers cluster,
      GuestStop guestStop,
      OutgoingDisks.Factory outgoingDisksFactory,
      ReplicaHandOver.Factory replicaHandOverFactory,
      GuestConnections connections) {
    public MigrationSource create(
        Migration migration,
        Optional<RunningHardware> hardware,
        MigrationRecords.Entry mark,
        MigrationOptions terms,
        Progress progress) {
      return new MigrationSource(
          this, migration, hardware, mark, Optional.empty(), terms, progress);
    }

    MigrationSource create(
        Migration migration,
        Optional<RunningHardware> hardware,
        MigrationRecords.Entry mark,
        Optional<Destination> remote,
        MigrationOptions terms,
        Progress progress) {
      return new MigrationSource(this, migration, hardware, mark, remote, terms, progress);
    }
  }
}
