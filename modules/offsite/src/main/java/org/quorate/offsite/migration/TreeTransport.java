package org.quorate.offsite.migration;

import java.io.IOException;
import java.io.OutputStream;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Predicate;
import org.quorate.blocks.stream.ByteStreams;
import org.quorate.blocks.stream.Transfer;
import org.quorate.container.config.ContainerConfig;
import org.quorate.container.config.MountPoint;
import org.quorate.container.edit.LxcVolumes;
import org.quorate.container.rootfs.NestedSubvolumes;
import org.quorate.container.rootfs.RootArchive;
import org.quorate.container.volume.Access;
import org.quorate.container.volume.ContainerVolumes;
import org.quorate.container.volume.MountedTree;
import org.quorate.guest.volume.VolumeRecorder;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;

/**
 * Copies a container's volumes as files, with the IDs that the container sees. The target mounts no
 * foreign file system, and unpacks with the container's privileges, as it restores a backup.
 */
record TreeTransport(LxcVolumes containers, ContainerVolumes volumes)
    implements VolumeTransport<ContainerConfig> {
  /** The purpose of the mounts. */
  private static final String USE = "migration";

  private static final long GIB = 1L << 30;

  /** The digits of {@code STORAGE:SIZE}, which is rounded up to MiB. */
  private static final int SIZE_DECIMALS = 9;

  @Override
  public SortedMap<String, VolumeId> copied(ContainerConfig config) {
    return ContainerConfig.volumesIn(config.values());
  }

  @Override
  public OfferedVolume offer(VolumeId id) throws IOException, InterruptedException {
    Volume volume = volumes.existing(id);
    return new OfferedVolume(
        volume.size().bytes(), volumes.sizeAsImage(volume).bytes(), volume.format());
  }

  @Override
  public void requireReleased(VmId vmid) throws IOException {
    if (containers.isRunning(vmid)) {
      throw new Refused(
          Message.of(
              "ct.migration.processes",
              "cannot migrate CT {vmid}: it still has processes on this node",
              vmid));
    }
    volumes.mounts().requireReleased(vmid);
  }

  @Override
  public ContainerConfig allocate(
      VmId vmid,
      ContainerConfig admitted,
      Map<String, OfferedVolume> offered,
      VolumeRecorder recorder,
      Progress progress)
      throws IOException, InterruptedException {
    ContainerConfig config = admitted;
    for (Map.Entry<String, VolumeId> volume : copied(admitted).entrySet()) {
      String key = volume.getKey();
      OfferedVolume wanted = Objects.requireNonNull(offered.get(key));
      StorageId storage = volume.getValue().storage();
      long bytes = volumes.hasUnlimited(storage) ? wanted.bytes() : wanted.neededBytes();
      BigDecimal gibibytes =
          BigDecimal.valueOf(bytes)
              .divide(BigDecimal.valueOf(GIB), SIZE_DECIMALS, RoundingMode.FLOOR);
      MountPoint fresh =
          alone(admitted, key, volume.getValue())
              .withSource(storage + ":" + gibibytes.toPlainString());
      MountPoint made = volumes.allocate(vmid, fresh, admitted.idMap(), recorder, progress);
      VolumeId id = made.volume().orElseThrow();
      Optional<MountPoint> mount = admitted.mountPoint(key);
      config =
          mount.isPresent()
              ? config.with(mount.get().allocated(id, made.size().orElseThrow()))
              : config.with(key, id.toString());
    }
    return config;
  }

  /** The volume as a root by itself, with the owners that the container sees on it. */
  private static MountPoint alone(ContainerConfig config, String key, VolumeId volume) {
    MountPoint root = MountPoint.parse(MountPoint.ROOTFS, volume.toString());
    return config
        .mountPoint(key)
        .flatMap(MountPoint::idMap)
        .map(ids -> root.with("idmap", ids))
        .orElse(root);
  }

  private MountedTree mount(
      VmId vmid, ContainerConfig config, String key, VolumeId volume, Access access)
      throws IOException, InterruptedException {
    return volumes
        .mounts()
        .mount(
            vmid,
            USE,
            config.idMap(),
            List.of(alone(config, key, volume)),
            access,
            Progress.SILENT);
  }

  @Override
  public Transfer sender(
      VmId vmid, ContainerConfig config, String key, MigratedVolume volume, Progress progress) {
    return connection -> {
      OutputStream out = ByteStreams.output(connection);
      Losses losses = new Losses(progress, _ -> true);
      try (MountedTree tree = mount(vmid, config, key, volume.id(), Access.READ)) {
        // They would arrive as directories, and the original is removed.
        NestedSubvolumes.warn(tree.root(), config.idMap(), "it cannot be migrated", losses);
        RootArchive.pack(
            tree.root(), config.idMap(), List.of(), List.of(), counted(out, key, progress), losses);
      }
      losses.requireNone("Back the container up, and restore it there");
      out.close();
    };
  }

  /** The size of the archive is not known in advance. */
  private static OutputStream counted(OutputStream out, String key, Progress progress) {
    return new OutputStream() {
      private static final Duration INTERVAL = Duration.ofSeconds(10);

      private long sentBytes;

      /** When the last line was written. */
      private long reportedNanos = System.nanoTime();

      @Override
      public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
      }

      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        out.write(bytes, offset, length);
        sentBytes += length;
        if (System.nanoTime() - reportedNanos > INTERVAL.toNanos()) {
          reportedNanos = System.nanoTime();
          progress.line(key + ": " + (sentBytes >> 20) + " MiB sent");
        }
      }
    };
  }

  @Override
  public Transfer receiver(
      VmId vmid, ContainerConfig config, String key, MigratedVolume volume, Progress progress) {
    return connection -> {
      Losses losses = new Losses(progress, warning -> warning.startsWith("tar: "));
      try (MountedTree tree = mount(vmid, config, key, volume.id(), Access.WRITE)) {
        RootArchive.unpackVolume(
            ByteStreams.input(connection), tree.root(), config.idMap(), losses);
      }
      losses.requireNone("Choose a storage that supports ACLs and extended attributes");
    };
  }

  @Override
  public void release(VmId vmid) throws IOException {
    volumes.mounts().releaseAbandoned(vmid);
  }

  /** A backup only warns of what it leaves out, but the source of a migration may be removed. */
  private record Losses(Progress progress, Predicate<String> isLoss, List<String> found)
      implements Progress {
    Losses(Progress progress, Predicate<String> isLoss) {
      this(progress, isLoss, new ArrayList<>());
    }

    @Override
    public void line(String text) {
      progress.line(text);
    }

    @Override
    public void warn(String text) {
      if (isLoss.test(text)) {
        found.add(text);
      } else {
        progress.warn(text);
      }
    }

    void requireNone(String remedy) throws IOException {
      if (!found.isEmpty()) {
        throw new IOException(
            "the copy would be incomplete (%s). %s".formatted(found.getFirst(), remedy));
      }
    }
  }
}
