package org.quorate.offsite.migration;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.quorate.blocks.BlockLayer;
import org.quorate.blocks.CopyProgress;
import org.quorate.blocks.Exports;
import org.quorate.blocks.ImageWriters;
import org.quorate.blocks.NbdReader;
import org.quorate.blocks.StorageDaemon;
import org.quorate.blocks.stream.BlockReader;
import org.quorate.blocks.stream.BlockTransfer;
import org.quorate.blocks.stream.BlockWriter;
import org.quorate.blocks.stream.Transfer;
import org.quorate.guest.volume.VolumeAllocator;
import org.quorate.guest.volume.VolumeRecorder;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.storage.DirectoryLayout;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.DiskSize;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.image.Image;
import org.quorate.storage.node.Storages;
import org.quorate.storage.node.VolumeChains;
import org.quorate.vm.config.Drive;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.volume.ConfiguredDisks;
import org.quorate.vm.volume.DiskCopy;
import org.quorate.vm.volume.QemuVolumes;

/**
 * Copies a VM's disks as their guest sees them. No image format crosses the link, so any two
 * storages fit, and the target never parses a foreign image.
 */
record DiskTransport(QemuVolumes vms, DiskCopy copy) implements VolumeTransport<VmConfig> {
  private static final String EXPORT = "source";

  private Storages storages() {
    return vms.storages();
  }

  private Path run() {
    return vms.context().settings().run();
  }

  @Override
  public SortedMap<String, VolumeId> copied(VmConfig config) {
    SortedMap<String, VolumeId> volumes = new TreeMap<>();
    config
        .values()
        .forEach((key, value) -> {
          if (key.matches("unused[0-9]+")) {
            ConfiguredDisks.volumeOf(value).ifPresent(volume -> volumes.put(key, volume));
          }
        });
    for (Drive drive : Drive.in(config.values())) {
      if (!drive.cdrom() && !drive.isSeed()) {
        drive.volume().ifPresent(volume -> volumes.put(drive.key(), volume));
      }
    }
    return volumes;
  }

  @Override
  public OfferedVolume offer(VolumeId id) throws IOException {
    new VolumeChains(storages()).require(VolumeChains.Operation.MIGRATE, id);
    Volume volume =
        storages()
            .find(id)
            .orElseThrow(() ->
                new Refused(
                    Message.of("migration.volume-missing", "'{volume}' does not exist", id)));
    long bytes = DiskSize.inSectors(volume.size().bytes()).bytes();
    return new OfferedVolume(bytes, bytes, volume.format());
  }

  @Override
  public void requireReleased(VmId vmid) throws IOException {
    if (vms.isRunning(vmid)) {
      throw new Refused(
          Message.of(
              "remote-migration.vm-running",
              "VM {vmid} is running: add --online, or shut it down",
              vmid));
    }
  }

  @Override
  public VmConfig allocate(
      VmId vmid,
      VmConfig admitted,
      Map<String, OfferedVolume> offered,
      VolumeRecorder recorder,
      Progress progress)
      throws IOException, InterruptedException {
    VmConfig config = admitted;
    for (Map.Entry<String, VolumeId> disk : copied(admitted).entrySet()) {
      String key = disk.getKey();
      OfferedVolume wanted = Objects.requireNonNull(offered.get(key));
      Optional<Drive> drive = Drive.of(key, admitted.get(key).orElseThrow());
      boolean tpm = drive.filter(Drive::isRawOnly).isPresent();
      StorageId storage = disk.getValue().storage();
      boolean qcow2 = !tpm && wanted.format() == DiskFormat.QCOW2;
      // A TPM state file is only as long as the data stored so far.
      long bytes = Math.max(wanted.bytes(), tpm ? Drive.TPM_SIZE.bytes() : 0);
      Volume made =
          new VolumeAllocator(storages())
              .allocate(
                  storage,
                  vmid,
                  storages().format(storage, qcow2 ? DiskFormat.QCOW2 : DiskFormat.RAW),
                  new DiskSize(bytes),
                  recorder,
                  progress);
      clearBeyond(made, wanted.bytes());
      config =
          config.with(
              key,
              drive.isPresent()
                  ? drive.get().allocated(made.id(), made.size()).toString()
                  : made.id().toString());
    }
    for (Drive drive : Drive.in(admitted.values())) {
      if (drive.isSeed()) { // each start writes it
        VolumeId old = drive.volume().orElseThrow();
        DiskFormat format = storages().format(old.storage(), DirectoryLayout.format(old));
        Volume made =
            recorder.create(
                claim -> storages().seed(old.storage(), vmid, format, Drive.SEED_SIZE, claim));
        copy.deactivate(made.id());
        config = config.with(drive.key(), drive.allocated(made.id(), made.size()).toString());
      }
    }
    return config;
  }

  /** What thick LVM adds by rounding a size up has its former owner's data. */
  private void clearBeyond(Volume made, long bytes) throws IOException, InterruptedException {
    long added = made.size().bytes() - bytes;
    try (Closeable active = () -> copy.deactivate(made.id())) {
      if (added > 0 && !storages().allocatesZeroed(made.id().storage())) {
        try (ImageWriters images = new ImageWriters(run())) {
          images.open(storages().open(made.id())).writeZeros(bytes, Math.toIntExact(added));
          images.confirm();
        }
      }
    }
  }

  @Override
  public Transfer sender(
      VmId vmid, VmConfig config, String key, MigratedVolume volume, Progress progress) {
    return connection -> {
      try (Closeable active = () -> copy.deactivate(volume.id());
          StorageDaemon daemon = StorageDaemon.start(run());
          BlockReader reader = export(daemon.blocks(), storages().open(volume.id()))) {
        BlockTransfer.sender(reader, volume.bytes(), CopyProgress.percent(key, progress))
            .run(connection);
      }
    };
  }

  private static BlockReader export(BlockLayer blocks, Image image)
      throws IOException, InterruptedException {
    Map<String, Object> node = image.node();
    node.put("node-name", EXPORT);
    node.put("read-only", true);
    blocks.add(node);
    Path socket = blocks.beside(StorageDaemon.NBD);
    Exports exports = new Exports(blocks);
    exports.listen(socket);
    exports.addReadOnly(EXPORT, EXPORT, List.of());
    return BlockReader.of(NbdReader.connect(socket, EXPORT));
  }

  @Override
  public Transfer receiver(
      VmId vmid, VmConfig config, String key, MigratedVolume volume, Progress progress) {
    return connection -> {
      BlockTransfer.Base base =
          storages().allocatesZeroed(volume.id().storage())
              ? BlockTransfer.Base.ZEROS
              : BlockTransfer.Base.UNKNOWN;
      try (Closeable active = () -> copy.deactivate(volume.id());
          ImageWriters images = new ImageWriters(run())) {
        BlockWriter writer = BlockWriter.to(images, images.open(storages().open(volume.id())));
        BlockTransfer.receiver(writer, volume.bytes(), base).run(connection);
      }
    };
  }

  @Override
  public void release(VmId vmid) {
    // The recovery of StorageDaemon ends the tools of an earlier daemon.
  }
}
