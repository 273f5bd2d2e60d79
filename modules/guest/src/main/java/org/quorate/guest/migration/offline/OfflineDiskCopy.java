package org.quorate.guest.migration.offline;

import java.io.IOException;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.SortedMap;
import org.quorate.guest.blocks.Mirrors;
import org.quorate.guest.config.Drive;
import org.quorate.guest.config.VmConfig;
import org.quorate.guest.migration.Migration;
import org.quorate.guest.migration.MigrationId;
import org.quorate.guest.migration.MigrationOptions;
import org.quorate.guest.migration.disks.CopiedDisks;
import org.quorate.guest.migration.disks.SourceDiskCleanup;
import org.quorate.guest.migration.live.MigrationSource;
import org.quorate.guest.migration.nodes.Cluster;
import org.quorate.guest.migration.nodes.DiskRequest;
import org.quorate.guest.migration.nodes.Target;
import org.quorate.guest.migration.tls.TlsDirectory;
import org.quorate.guest.runtime.Workplace;
import org.quorate.guest.volume.DiskCopy;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;

/**
 * A stopped guest that moves with copies of its disks, whatever they lie on here and there. Until
 * all of them are on the other node's disks the guest is this node's as it was.
 */
record OfflineDiskCopy(Workplace at, Cluster cluster, CopiedDisks copied, MigrationOptions terms) {
  private static final SecureRandom RANDOM = new SecureRandom();

  /** Call with the guest's lock held. */
  void run(VmId vmid, VmConfig config, NodeName there, Progress progress)
      throws IOException, InterruptedException {
    Migration migration =
        new Migration(vmid, MigrationId.of(RANDOM.nextLong()), at.settings().node());
    Target target = cluster.target(there);
    SortedMap<String, DiskRequest> rooms = copied.rooms(vmid, config);
    SourceDiskCleanup left = new SourceDiskCleanup(at);
    boolean gone = false;
    try {
      at.store().write(vmid, config.with("lock", MigrationSource.LOCK));

      target.makeRoom(migration, rooms);
      Mirrors.Peer peer =
          new Mirrors.Peer(
              cluster
                  .address(there)
                  .orElseThrow(() -> new Refused("the address of '" + there + "' is not known")),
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
    at.tidy(vmid);
    try {
      var settled = target.resume(migration);
    } catch (Refused | IOException later) {
      progress.line("node '" + there + "' names the disks a little later: " + later.getMessage());
    }
    left.free(vmid, progress);
  }

  /** A write of which nobody knows whether it was done is done when the file is not here. */
  private boolean give(VmId vmid, NodeName there) throws IOException {
    try {
      at.store().handOver(vmid, there);
    } catch (IOException unknown) {
      if (at.store().read(vmid).isPresent() || !there.equals(at.store().everywhere().get(vmid))) {
        throw unknown;
      }
    }
    return true;
  }

  private void stay(Migration migration, Target target, VmConfig config, Progress progress)
      throws IOException {
    VmId vmid = migration.vmid();
    if (at.store().read(vmid).isPresent()) {
      at.store().write(vmid, config);
      new SourceDiskCleanup(at).keep(vmid);
    }
    try {
      var dropped = target.drop(migration);
    } catch (Refused | IOException byItself) {
      progress.line("the other node frees its copies by itself: " + byItself.getMessage());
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
        at.storages().find(id).orElseThrow(() -> new IOException("'" + id + "' does not exist"));
    progress.line(key + ": copying '" + id + "' to node '" + peer.name() + "' (NBD, TLS)");
    DiskCopy copy = new DiskCopy(at);
    try (DiskCopy.Source source = copy.open(volume, Optional.empty());
        TlsDirectory identity = at.identity()) {
      copy.send(key, source.arguments(), peer, identity, terms.bytesPerSecond(), progress);
    }
  }
}
