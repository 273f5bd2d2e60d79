package org.quorate.offsite.live;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.FutureTask;
import org.quorate.linux.process.OperationGuard;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.migration.MigrationOptions;
import org.quorate.migration.check.LiveTargetCheck;
import org.quorate.migration.check.MigrationPreconditions;
import org.quorate.migration.live.RemoteSource;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.offsite.migration.GuestSender;
import org.quorate.offsite.migration.MigrationSession;
import org.quorate.vm.config.Drive;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.files.VmConfigStore;
import org.quorate.vm.qemu.RunFiles;
import org.quorate.vm.runtime.GuestFreeze;
import org.quorate.vm.runtime.QemuProcesses;
import org.quorate.vm.volume.OpenVolumes;

/** Sends a running VM to another cluster. */
public record LiveSender(
    NodeName self,
    VmConfigStore store,
    QemuProcesses processes,
    RunFiles files,
    OpenVolumes openVolumes,
    GuestFreeze freeze,
    MigrationPreconditions conditions,
    RemoteSource source)
    implements GuestSender {
  public static final String METHOD = "live";

  @Override
  public String method() {
    return METHOD;
  }

  @Override
  public Map<String, String> describe(VmId vmid) throws IOException, InterruptedException {
    VmConfig config = store.require(vmid);
    conditions.requireNoLocalDevices(config);
    for (Drive drive : Drive.in(config.values())) {
      if (!drive.cdrom() && drive.properties().flag("ro", false)) {
        throw new Refused(
            Message.of(
                "remote.live.read-only-disk",
                "{key} has ro=1, and cannot be mirrored to another cluster: shut the VM down to migrate it",
                drive.key()));
      }
    }
    LiveTargetCheck.RunningVm vm = conditions.arrivals().running(vmid);
    openVolumes.requireConfigured(vmid, config);
    Set<String> flags = vm.hostCpu() ? LiveTargetCheck.cpuFlags() : Set.of();
    return new LiveVm(self, vm.hardware(), vm.paused(), flags).details();
  }

  @Override
  public void send(MigrationSession session) throws IOException, InterruptedException {
    VmId vmid = session.vmid();
    Progress progress = session.progress();
    VmConfig config = store.require(vmid);
    LiveVolumes volumes =
        LiveVolumes.of(session.volumes().keySet(), config, processes.blocks(vmid));
    if (!volumes.copied().isEmpty()) {
      session.copy(volumes.copied());
    }
    LiveTargetCheck.RunningVm vm = conditions.arrivals().running(vmid);
    freeze.thawBeforeMemoryIsCopied(vmid, progress);
    if (vm.paused()) {
      progress.line("the VM is paused, and stays paused");
    }
    TunnelTransport.Offer offer =
        new TunnelTransport.Offer(
            new NodeName(session.answer().getOrDefault(LiveReceiver.NODE, "")),
            Set.copyOf(List.of(session.answer().getOrDefault(LiveReceiver.ZEROED, "").split(","))));
    MigrationOptions options =
        MigrationOptions.of(0, Optional.empty(), config.values(), "")
            .over(Optional.empty(), session.bytesPerSecond())
            .withLocalDisks()
            .encrypted(false)
            .withConnectionState(false);
    OutgoingRelays relays = new OutgoingRelays(session::tunnel, session.bytesPerSecond());
    var destination =
        new TunnelTransport(processes, files, vmid, relays, offer, progress)
            .mirroring(volumes.mirrored());
    cutIfCancelled(
        relays, () -> source.send(vmid, vm, offer.node(), destination, options, progress));
  }

  /** A cancelled mirror waits for its requests in flight, which takes long on a slow link. */
  private static void cutIfCancelled(OutgoingRelays relays, Uninterruptible.Action work)
      throws IOException, InterruptedException {
    FutureTask<Boolean> result =
        new FutureTask<>(
            OperationGuard.inherited(() -> {
              work.run();
              return true;
            }));
    Thread thread = Thread.ofVirtual().name("remote-live-migration").start(result);
    try {
      thread.join();
    } catch (InterruptedException cancelled) {
      thread.interrupt();
      relays.cut("the migration was cancelled");
      Uninterruptible.run(thread::join);
      throw cancelled;
    }
    var done = Uninterruptible.resultOf(result);
  }

  @Override
  public void rollBack(VmId vmid, Progress progress) throws IOException, InterruptedException {
    finish(vmid, false, progress);
  }

  @Override
  public void leave(VmId vmid, Progress progress) throws IOException, InterruptedException {
    finish(vmid, true, progress);
  }

  private void finish(VmId vmid, boolean left, Progress progress)
      throws IOException, InterruptedException {
    OutgoingRelays none =
        new OutgoingRelays(
            () -> {
              throw new IOException("the migration has closed its connections");
            },
            0);
    var offer = new TunnelTransport.Offer(self, Set.of());
    var closed = new TunnelTransport(processes, files, vmid, none, offer, progress);
    source.finish(vmid, left, closed.mirroring(Set.of()), progress);
  }
}
