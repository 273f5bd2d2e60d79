package org.quorate.offsite.source;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.blocks.StorageDaemon;
import org.quorate.blocks.stream.BlockReader;
import org.quorate.blocks.stream.Connection;
import org.quorate.container.volume.Access;
import org.quorate.container.volume.MountedTree;
import org.quorate.container.volume.TreeImage;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.migration.replication.container.SyncViews;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.operations.tasks.CurrentTask;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.image.Image;
import org.quorate.storage.node.Storages;
import org.quorate.storage.node.VolumeReservations;

/**
 * A container's disk images, and staging images of its datasets and directories. The host's kernel
 * writes them, so they have no dirty bitmaps.
 */
final class ContainerViews implements DiskViews {
  private final RemoteSyncSource.Node node;
  private final VmId vmid;
  private final List<SentGuest.Disk> disks;
  private final boolean mounted;
  private final Uninterruptible.Action goOn;
  private final Progress progress;

  /** The volumes that were activated only for this sync. */
  private final List<VolumeId> activated = new ArrayList<>();

  /** On the staging volumes, which no configuration names; set by {@link #take}. */
  private VolumeReservations.Hold held = () -> {};

  /** Set by {@link #take} for a container that runs. */
  private SyncViews.@Nullable Open taken;

  /** Set by {@link #take}. */
  private boolean grown;

  /** Started for the first view that is no file or device of the host. */
  private @Nullable StorageDaemon daemon;

  ContainerViews(
      RemoteSyncSource.Node node,
      VmId vmid,
      List<SentGuest.Disk> disks,
      boolean mounted,
      Uninterruptible.Action goOn,
      Progress progress) {
    this.node = node;
    this.vmid = vmid;
    this.disks = disks;
    this.goOn = goOn;
    this.mounted = mounted;
    this.progress = progress;
  }

  @Override
  public void take() throws IOException, InterruptedException {
    List<VolumeId> staging = new ArrayList<>();
    for (SentGuest.Disk disk : disks) {
      node.storages().remoteStaging(vmid, disk.volume().id()).ifPresent(staging::add);
    }
    held = node.storages().reservations().hold(CurrentTask.upid(), staging);
    for (SentGuest.Disk disk : disks) {
      if (!disk.isTree()) {
        activate(mounted ? stagingDevice(disk.volume()) : Optional.of(disk.volume().id()));
      }
    }
    if (mounted) {
      List<VolumeId> volumes = disks.stream().map(disk -> disk.volume().id()).toList();
      taken = node.containers().take(vmid, volumes, SyncViews.TEMPORARY, progress);
    }
    for (SentGuest.Disk disk : disks) {
      if (disk.isTree()) {
        progress.line(disk.key() + ": updating the staging image");
        grown |= stage(disk.volume()) != disk.bytes();
      }
    }
  }

  private void activate(Optional<VolumeId> volume) throws IOException {
    if (volume.isPresent()) {
      activated.add(volume.get());
      node.storages().activate(volume.get());
    }
  }

  /** Provides the volume that takes the copy of a device without snapshots. */
  private Optional<VolumeId> stagingDevice(Volume device) throws IOException, InterruptedException {
    Storages storages = node.storages();
    Optional<VolumeId> staging = storages.remoteStaging(vmid, device.id());
    if (staging.isPresent()) {
      var provided =
          storages.find(staging.get()).isPresent()
              ? storages.grow(staging.get(), device.size(), false)
              : storages.createForContainer(staging.get(), device.size());
    }
    return staging;
  }

  /** Returns the size of the image. */
  private long stage(Volume tree) throws IOException, InterruptedException {
    TreeImage image = node.image(vmid, tree);
    Optional<Path> copy = taken == null ? Optional.empty() : taken.of(tree.id());
    if (copy.isPresent()) {
      return image.update(copy.get(), goOn, progress);
    }
    Access access = mounted ? Access.snapshot(SyncViews.TEMPORARY) : Access.READ;
    try (MountedTree files =
        node.containers().mounts().mount(vmid, "remote-sync", tree.id(), access, progress)) {
      return image.update(files.root(), goOn, progress);
    }
  }

  @Override
  public boolean hasGrown() {
    return grown;
  }

  @Override
  public Optional<BitSet> changesSince(SentGuest.Disk disk, String point) {
    return Optional.empty();
  }

  @Override
  public BlockReader read(SentGuest.Disk disk, BitSet selected, Connection connection)
      throws IOException, InterruptedException {
    VolumeId volume = disk.isTree() ? node.image(vmid, disk.volume()).id() : disk.volume().id();
    Image image =
        taken == null || disk.isTree()
            ? node.storages().image(volume)
            : new Image(taken.of(volume).orElseThrow().toString(), DiskFormat.RAW);
    if (image.isLocal()) {
      return BlockReader.of(Path.of(image.address()));
    }
    if (daemon == null) {
      daemon = StorageDaemon.start(node.views().settings().run());
    }
    Map<String, Object> opened = image.node();
    opened.putAll(Map.of("node-name", disk.key(), "read-only", true));
    daemon.blocks().add(opened);
    return new PushedBlocks(daemon.blocks(), disk.key(), selected, connection);
  }

  @Override
  public void close() throws IOException {
    try (VolumeReservations.Hold staging = held;
        SyncViews.Open views = taken) {
      if (daemon != null) {
        daemon.close();
      }
      while (!activated.isEmpty()) {
        node.storages().deactivate(activated.removeLast());
      }
    }
  }
}
