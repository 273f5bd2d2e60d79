package org.quorate.guest.remote.source;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.guest.blocks.StorageDaemon;
import org.quorate.guest.lxc.replication.SyncViews;
import org.quorate.guest.stream.BlockReader;
import org.quorate.guest.stream.Connection;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.VolumeId;
import org.quorate.storage.image.Image;

/** A container's disk images. The host's kernel writes them, so they have no dirty bitmaps. */
final class ContainerViews implements DiskViews {
  private final RemoteSyncSource.Node node;
  private final VmId vmid;
  private final List<VolumeId> volumes;
  private final boolean mounted;
  private final Progress progress;

  /** The volumes that were activated only for this sync. */
  private final List<VolumeId> activated = new ArrayList<>();

  /** Set by {@link #take} for a container that runs. */
  private SyncViews.@Nullable Open taken;

  /** Started for the first view that is no file or device of the host. */
  private @Nullable StorageDaemon daemon;

  ContainerViews(
      RemoteSyncSource.Node node,
      VmId vmid,
      List<SentGuest.Disk> disks,
      boolean mounted,
      Progress progress) {
    this.node = node;
    this.vmid = vmid;
    this.volumes = disks.stream().map(disk -> disk.volume().id()).toList();
    this.mounted = mounted;
    this.progress = progress;
  }

  @Override
  public void take() throws IOException, InterruptedException {
    if (mounted) {
      taken = node.containers().take(vmid, volumes, /* snapshot= */ "", progress);
      return;
    }
    for (VolumeId volume : volumes) {
      activated.add(volume);
      node.storages().activate(volume);
    }
  }

  @Override
  public Optional<BitSet> changesSince(SentGuest.Disk disk, String point) {
    return Optional.empty();
  }

  @Override
  public BlockReader read(SentGuest.Disk disk, BitSet selected, Connection connection)
      throws IOException, InterruptedException {
    VolumeId volume = disk.volume().id();
    Image image =
        taken == null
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
    try (SyncViews.Open views = taken) {
      if (daemon != null) {
        daemon.close();
      }
      while (!activated.isEmpty()) {
        node.storages().deactivate(activated.removeLast());
      }
    }
  }
}
