package org.quorate.backup.vm;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Function;
import java.util.function.IntConsumer;
import org.quorate.blocks.CopyProgress;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Quoted;
import org.quorate.model.config.FileText;
import org.quorate.storage.DiskSize;
import org.quorate.storage.QcowHeader;
import org.quorate.storage.Volume;
import org.quorate.storage.archive.BackupArchive;
import org.quorate.storage.image.BlockOptions;
import org.quorate.vm.config.VmConfig;

/** A backup in Quorate's own format, a {@link BackupArchive}. */
record TarBackup(Path archive) implements VmBackup {
  @Override
  public byte[] configFile() throws IOException {
    return BackupArchive.config(archive);
  }

  @Override
  public Optional<FileText> firewallRules() throws IOException {
    return BackupArchive.firewall(archive).map(FileText::of);
  }

  @Override
  public VmConfig config() throws IOException {
    return VmConfig.parse(configFile());
  }

  @Override
  public Map<String, DiskSize> disks() throws IOException {
    Map<String, DiskSize> disks = new HashMap<>();
    for (Map.Entry<String, BackupArchive.Entry> disk : images().entrySet()) {
      disks.put(disk.getKey(), size(disk.getValue()));
    }
    return disks;
  }

  private Map<String, BackupArchive.Entry> images() throws IOException {
    Map<String, BackupArchive.Entry> images = new HashMap<>();
    for (BackupArchive.Entry entry : BackupArchive.entries(archive)) {
      entry.disk().ifPresent(key -> images.put(key, entry));
    }
    return images;
  }

  /** The virtual size of a disk, which must not refer to another file. */
  private DiskSize size(BackupArchive.Entry disk) throws IOException {
    String name = "'" + archive + "': '" + disk.name() + "'";
    QcowHeader header =
        QcowHeader.parse(BackupArchive.start(archive, disk, QcowHeader.LENGTH))
            .orElseThrow(() ->
                new InvalidInput(
                    Message.of(
                        "archive.disk-not-qcow2",
                        "{name} is corrupt: it is not a qcow2 image",
                        name)));
    header.requireAlone(name);
    return new DiskSize(header.virtualBytes());
  }

  @Override
  public BackupArchive.Verification verify(Progress progress) throws IOException {
    BackupArchive.Verification result =
        BackupArchive.verify(archive, reporting("verifying", progress));
    requireRestorable();
    return result;
  }

  /** QEMU must not parse an image before it is known to be intact. */
  @Override
  public void prepareRestore(Progress progress) throws IOException {
    progress.line("archive: " + verify(progress).text());
  }

  @Override
  public void extract(SequencedMap<String, Volume> volumes, RestoreTarget target, Progress progress)
      throws IOException, InterruptedException {
    Map<String, BackupArchive.Entry> images = images();
    Map<String, Object> file = Map.of("driver", "file", "filename", archive.toString());
    for (Map.Entry<String, Volume> disk : volumes.entrySet()) {
      long offset = requireNonNull(images.get(disk.getKey()), "the archive has changed").offset();
      Map<String, Object> member = Map.of("driver", "raw", "offset", offset, "file", file);
      String image =
          BlockOptions.fileName(Map.of("file", member, "backing", BlockOptions.NO_BACKING));
      target
          .diskCopy()
          .limitedTo(target.bytesPerSecond())
          .fill(disk.getKey(), List.of("-f", "qcow2", image), disk.getValue(), progress);
    }
  }

  /** Logs the progress of reading each entry. */
  static Function<BackupArchive.Entry, IntConsumer> reporting(String activity, Progress progress) {
    return entry -> CopyProgress.percent(activity + " " + Quoted.of(entry.name()), progress);
  }
}
