package org.quorate.backup.liverestore;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.quorate.blocks.BlockLayer;
import org.quorate.blocks.Exports;
import org.quorate.blocks.NbdClient;
import org.quorate.blocks.StorageDaemon;
import org.quorate.blocks.qmp.QmpException;
import org.quorate.guest.GuestLocks;
import org.quorate.linux.process.OperationGuard;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.storage.image.Image;
import org.quorate.vm.config.Drive;
import org.quorate.vm.config.UnfinishedRestore;
import org.quorate.vm.process.QemuProcess;
import org.quorate.vm.qemu.BlockNode;
import org.quorate.vm.qemu.RestoreNodes;

/**
 * A VM's unfinished disks in the process that has them open: its QEMU, or a storage daemon if it is
 * stopped. All writes pass that process, so whatever fences a VM also fences its restore. A stopped
 * VM's lock is held throughout, a running one's only for short steps.
 */
final class RestoreDisks implements AutoCloseable {
  private static final String EXPORT = "restoring";
  private static final Duration EXIT_WAIT = Duration.ofSeconds(2);

  /** Ends an attempt without an error: the restore goes on from its recorded state. */
  static final class Superseded extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  private final RestoreNode node;
  private final VmId vmid;
  private final String id;
  private final BooleanSupplier wanted;
  private final Optional<QemuProcess> qemu;

  /** Started when a stopped VM's disks are first needed. */
  private @Nullable StorageDaemon daemon;

  /**
   * @param qemu empty for a stopped VM, whose lock the caller holds until it has closed this
   * @param wanted whether another thread is to take the restore over
   */
  RestoreDisks(
      RestoreNode node, VmId vmid, String id, Optional<QemuProcess> qemu, BooleanSupplier wanted) {
    this.node = node;
    this.vmid = vmid;
    this.id = id;
    this.qemu = qemu;
    this.wanted = wanted;
  }

  VmId vmid() {
    return vmid;
  }

  boolean isRunning() {
    return qemu.isPresent();
  }

  /** Whether the VM's end explains a failure. QEMU closes its connections shortly before. */
  boolean hasExited() throws IOException, InterruptedException {
    return qemu.isPresent() && qemu.get().awaitExit(EXIT_WAIT);
  }

  UnfinishedRestore restore() throws IOException {
    return node.restoreOf(vmid)
        .filter(restore -> restore.id().equals(id))
        .orElseThrow(Superseded::new);
  }

  Drive drive(String key) throws IOException {
    return Drive.of(key, node.store().require(vmid).get(key).orElseThrow()).orElseThrow();
  }

  /** Whether the VM was stopped or started since these disks were opened. */
  boolean hasLostProcess() throws IOException {
    return !node.vms()
        .processes()
        .find(vmid)
        .map(QemuProcess::pid)
        .equals(qemu.map(QemuProcess::pid));
  }

  boolean shouldYield() {
    return wanted.getAsBoolean() || (qemu.isEmpty() && node.waiters().isWanted(vmid));
  }

  /** Without quorum, a stopped VM may already belong to another node. */
  void requireOwned() throws IOException {
    OperationGuard.await();
    var current = restore();
    if (qemu.isEmpty() && !node.vms().quorate().getAsBoolean()) {
      throw new Refused(
          Message.of("live-restore.no-quorum", "this node has no quorum, see 'pvecm status'"));
    }
  }

  /**
   * Runs a step with the VM's lock held, provided that the VM and its process are still the same.
   */
  <T> T locked(Uninterruptible.Work<T> step) throws IOException, InterruptedException {
    try (GuestLocks.Held held =
        qemu.isPresent() ? node.vms().locker().lockToContinue(vmid) : null) {
      requireOwned();
      if (hasLostProcess()) {
        throw new Superseded();
      }
      return step.run();
    }
  }

  void runLocked(Uninterruptible.Action step) throws IOException, InterruptedException {
    var done =
        locked(() -> {
          step.run();
          return true;
        });
  }

  void record(UnaryOperator<UnfinishedRestore> change) throws IOException, InterruptedException {
    runLocked(
        () -> node.store().write(vmid, change.apply(restore()).in(node.store().require(vmid))));
  }

  BlockLayer blocks() throws IOException, InterruptedException {
    if (qemu.isPresent()) {
      return node.vms().processes().blocks(vmid);
    }
    if (daemon == null) {
      daemon = StorageDaemon.start(node.run());
    }
    return daemon.blocks();
  }

  /** A VM's QEMU has had the node since its start. */
  void openVolume(String key) throws IOException, InterruptedException {
    if (qemu.isEmpty() && !blocks().nodes().contains(RestoreNodes.volume(key))) {
      Drive drive = drive(key);
      blocks()
          .add(
              BlockNode.of(
                  withDefaultAio(drive),
                  node.storages().openUnfinished(drive.volume().orElseThrow()),
                  RestoreNodes.volume(key)));
    }
  }

  /** As {@link #openVolume}, with the overlay above it. */
  void openOverlay(String key) throws IOException, InterruptedException {
    openVolume(key);
    if (qemu.isEmpty()) {
      Image overlay = node.storages().openUnfinished(requireNonNull(restore().overlays().get(key)));
      blocks()
          .add(new RestoreNodes(Optional.empty()).overlayNode(withDefaultAio(drive(key)), overlay));
    }
  }

  /** The VM may be stopped because this node cannot provide its I/O mode. */
  private static Drive withDefaultAio(Drive drive) {
    return new Drive(drive.bus(), drive.index(), drive.properties().without("aio"));
  }

  /**
   * Connects to a drive's volume, and ends all earlier connections. Call it {@link #locked}, and
   * only before the merge moves the volume to the drive's I/O thread: there, QEMU 7.2 aborts when a
   * client disconnects.
   */
  NbdClient connect(String key) throws IOException, InterruptedException {
    disconnect();
    openVolume(key);
    Path socket = Path.of(node.files().restoreTarget(vmid));
    new Exports(blocks()).listen(socket);
    new Exports(blocks()).add(EXPORT, RestoreNodes.volume(key));
    return NbdClient.connect(socket, EXPORT);
  }

  /** Returns when no write of this or an earlier daemon is in flight. */
  void disconnect() throws IOException, InterruptedException {
    try {
      new Exports(blocks()).stop();
    } catch (QmpException notListening) {
      // There is nothing to end.
    }
  }

  /** Releases a stopped VM's volumes. */
  @Override
  public void close() throws IOException {
    if (daemon != null) {
      Uninterruptible.run(daemon::close);
      daemon = null;
      node.activeVolumes().release(vmid);
    }
  }
}
