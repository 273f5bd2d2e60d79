package org.quorate.guest.migration.offline;

import java.io.IOException;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.SortedMap;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.blocks.Mirrors;
import org.quorate.guest.cleanup.RuntimeCleanup;
import org.quorate.guest.config.Drive;
import org.quorate.guest.config.VmConfig;
import org.quorate.guest.migration.Migration;
import org.quorate.guest.migration.MigrationId;
import org.quorate.guest.migration.MigrationOptions;
import org.quorate.guest.migration.disks.CopiedDisks;
import org.quorate.guest.migration.disks.SourceDiskCleanup;
import org.quorate.guest.migration.nodes.Cluster;
import org.quorate.guest.migration.nodes.DiskRequest;
import org.quorate.guest.migration.nodes.TargetNode;
import org.quorate.guest.migration.tls.TlsDirectory;
import org.quorate.guest.vmfiles.GuestSettings;
import org.quorate.guest.vmfiles.VmConfigStore;
import org.quorate.guest.volume.DiskCopy;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;

/**
 * Migrates a stopped guest by copying its disks, between any types of storage. Until all copies are
 * durable on the target, the guest stays unchanged on this node.
 */
public final class OfflineDiskCopy {
  private static final SecureRandom RANDOM = new SecureRandom();

  private final GuestSettings settings;
  private final VmConfigStore store;
  private final Storages storages;
  private final RuntimeCleanup cleanup;
  private final Cluster cluster;
  private final SourceDiskCleanup sourceDiskCleanup;
  private final DiskCopy diskCopy;
  private final CopiedDisks copied;
  private final MigrationOptions options;

  private OfflineDiskCopy(Factory factory, CopiedDisks copied, MigrationOptions options) {
    this.settings = factory.settings;
    this.store = factory.store;
    this.storages = factory.storages;
    this.cleanup = factory.cleanup;
    this.cluster = factory.cluster;
    this.sourceDiskCleanup = factory.sourceDiskCleanup;
    this.diskCopy = factory.diskCopy;

    this.copied = copied;
    this.options = options;
  }

  /** Call with the guest's lock held. */
  void run(VmId vmid, VmConfig config, NodeName there, Progress progress)
      throws IOException, InterruptedException {
    Migration migration = new Migration(vmid, MigrationId.of(RANDOM.nextLong()), settings.node());
    TargetNode target = cluster.target(there);
    SortedMap<String, DiskRequest> rooms = copied.rooms(vmid, config);
    SourceDiskCleanup left = sourceDiskCleanup;
    boolean gone = false;
    try {
      store.write(vmid, config.with("lock", ConfigLock.MIGRATE));

      target.allocateDisks(migration, rooms);
      Mirrors.Peer peer =
          new Mirrors.Peer(
              cluster
                  .address(there)
                  .orElseThrow(
                      () -> new Refused("cannot determine the address of node '" + there + "'")),
              target.openDisks(migration),
              there.value(),
              target.zeroedDisks(migration));
      for (String key : rooms.keySet()) {
        copy(config, key, peer, progress);
      }
      left.note(migration, there, config, rooms.keySet());
      gone = give(vmid, there);
    } finally {
      if (!gone) {
        stay(migration, target, config, progress);
      }
    }
    cleanup.afterExit(vmid);
    try {
      var settled = target.resume(migration);
    } catch (Refused | IOException later) {
      progress.line(
          "node '"
              + there
              + "' will give the copied volumes their final names later: "
              + later.getMessage());
    }
    left.free(vmid, progress);
  }

  /** A handover with an unknown outcome has succeeded if the file is no longer here. */
  private boolean give(VmId vmid, NodeName there) throws IOException {
    try {
      store.handOver(vmid, there);
    } catch (IOException unknown) {
      if (store.read(vmid).isPresent() || !there.equals(store.everywhere().get(vmid))) {
        throw unknown;
      }
    }
    return true;
  }

  private void stay(Migration migration, TargetNode target, VmConfig config, Progress progress)
      throws IOException {
    VmId vmid = migration.vmid();
    if (store.read(vmid).isPresent()) {
      store.write(vmid, config);
      sourceDiskCleanup.keep(vmid);
    }
    try {
      var dropped = target.drop(migration);
    } catch (Refused | IOException byItself) {
      progress.line(
          "the target node will remove the copied disks automatically: " + byItself.getMessage());
    }
  }

  private void copy(VmConfig config, String key, Mirrors.Peer peer, Progress progress)
      throws IOException, InterruptedException {
    Drive drive = Drive.of(key, config.get(key).orElseThrow()).orElseThrow();
    if (drive.isSeed()) {
      return; // the other node writes it
    }
    VolumeId id = drive.volume().orElseThrow();
    Volume volume =
        storages.find(id).orElseThrow(() -> new IOException("'" + id + "' does not exist"));
    progress.line(key + ": copying '" + id + "' to node '" + peer.name() + "' (NBD, TLS)");
    DiskCopy copy = diskCopy;
    try (DiskCopy.Source source = copy.open(volume, Optional.empty());
        TlsDirectory identity = TlsDirectory.of(settings)) {
      copy.send(key, source.arguments(), peer, identity, options.bytesPerSecond(), progress);
    }
  }

  /** Creates instances from the dependencies that they share. */
  public record Factory(
      GuestSettings settings,
      VmConfigStore store,
      Storages storages,
      RuntimeCleanup cleanup,
      Cluster cluster,
      SourceDiskCleanup sourceDiskCleanup,
      DiskCopy diskCopy) {
    public OfflineDiskCopy create(CopiedDisks copied, MigrationOptions options) {
      return new OfflineDiskCopy(this, copied, options);
    }
  }
}
