package org.quorate.backup.container;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.quorate.backup.container.stored.StoredTree;
import org.quorate.blocks.CopyProgress;
import org.quorate.container.config.ContainerConfig;
import org.quorate.datastore.BackupContents;
import org.quorate.datastore.BackupId;
import org.quorate.datastore.RestoreCheck;
import org.quorate.datastore.StoredBackup;
import org.quorate.model.Progress;
import org.quorate.model.config.FileText;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;

/** A container's backup as a restore reads it: an archive, or a backup in a datastore. */
public sealed interface ContainerBackup {
  /** Takes the container's files as a tar archive. */
  interface Unpacker {
    void unpack(InputStream tar) throws IOException, InterruptedException;
  }

  static ContainerBackup of(Storages storages, Path path) throws IOException {
    Optional<VolumeId> volume = storages.datastores().volumeAt(path);
    if (volume.isEmpty()) {
      return new Archive(path);
    }
    StoredBackup backup = storages.datastores().backup(volume.get()).orElseThrow();
    StoredTree.requireReadable(BackupContents.of(backup));
    return new Stored(backup);
  }

  /** The {@link RestoreCheck} of a backup in a datastore. It reads the whole catalog. */
  static void requireRestorable(BackupContents backup) throws IOException {
    try (StoredTree tree = StoredTree.open(backup)) {
      RestorePlan.requireRestorable(ContainerConfig.parse(backup.blob(Stored.CONFIG)));
      if (backup.has(Stored.FIREWALL)) {
        var intact = backup.blob(Stored.FIREWALL);
      }
      var readable = tree.estimateTarBytes();
    }
  }

  /** The {@link RestoreCheck} of an archive. It reads only its beginning. */
  static void requireRestorable(Path archive) throws IOException {
    RestorePlan.requireRestorable(ContainerArchive.config(archive));
    var readable = ContainerArchive.firewallRules(archive);
  }

  ContainerConfig config() throws IOException;

  Optional<FileText> firewallRules() throws IOException;

  /** Checks whatever {@link #read} does not. */
  void verify(Progress progress) throws IOException;

  void read(Unpacker unpacker, Progress progress) throws IOException, InterruptedException;

  /** A file in the layout of {@link ContainerArchive}. */
  record Archive(Path file) implements ContainerBackup {
    @Override
    public ContainerConfig config() throws IOException {
      return ContainerArchive.config(file);
    }

    @Override
    public Optional<FileText> firewallRules() throws IOException {
      return ContainerArchive.firewallRules(file);
    }

    @Override
    public void verify(Progress progress) throws IOException {
      progress.line("archive: " + ContainerArchive.verify(file, progress).text());
    }

    @Override
    public void read(Unpacker unpacker, Progress progress)
        throws IOException, InterruptedException {
      try (InputStream in = Files.newInputStream(file)) {
        unpacker.unpack(in);
      }
    }
  }

  /** A backup in a datastore. */
  record Stored(StoredBackup backup) implements ContainerBackup {
    static final String CONFIG = BackupId.CONTAINER_CONFIG;
    static final String FIREWALL = "fw.conf.blob";

    @Override
    public ContainerConfig config() throws IOException {
      return ContainerConfig.parse(backup.blob(CONFIG));
    }

    @Override
    public Optional<FileText> firewallRules() throws IOException {
      return backup.file(FIREWALL).isEmpty()
          ? Optional.empty()
          : Optional.of(FileText.of(backup.blob(FIREWALL)));
    }

    @Override
    public void verify(Progress progress) {
      progress.line("each chunk is verified as it is restored");
    }

    @Override
    public void read(Unpacker unpacker, Progress progress)
        throws IOException, InterruptedException {
      try (StoredTree tree = StoredTree.open(backup)) {
        unpacker.unpack(
            ContainerArchive.reporting(
                tree.tar("/"),
                tree.estimateTarBytes(),
                CopyProgress.percent("restoring the files", progress)));
      }
    }
  }
}
