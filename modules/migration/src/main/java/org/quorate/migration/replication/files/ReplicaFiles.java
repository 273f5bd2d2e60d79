package org.quorate.migration.replication.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.blocks.DurableWrites;
import org.quorate.blocks.stream.BlockLog;
import org.quorate.blocks.stream.BlockTransfer;
import org.quorate.blocks.stream.Transfer;
import org.quorate.linux.process.Program;
import org.quorate.migration.replication.SyncBase;
import org.quorate.migration.replication.nodes.ReplicaDisk;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.model.io.DurableFile;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.VolumeAction;
import org.quorate.storage.VolumeId;
import org.quorate.storage.image.BlockOptions;
import org.quorate.storage.image.Image;
import org.quorate.storage.node.Storages;

/**
 * Replicas on file-based storages. Incoming data is stored beside the disk under a hidden name:
 * either as a full image, or as a qcow2 overlay on the replica with only the changes. A container's
 * changes are a {@link BlockLog}. A live migration writes into the replica, with an {@link
 * UndoImage}.
 */
final class ReplicaFiles implements ReplicaStore {
  private static final String WHOLE = ".arriving";
  private static final String CHANGES = ".changes";

  /** Smaller holes are not worth a command each. */
  private static final long LEAST_HOLE = 1 << 20;

  private static final long MOST_AT_ONCE = 1L << 30;
  private static final Pattern EMPTY =
      Pattern.compile(
          "\\{ \"start\": ([0-9]+), \"length\": ([0-9]+),.* \"zero\": true, \"data\": false.*");

  private final Storages storages;
  private final NodeName node;

  ReplicaFiles(Storages storages, NodeName node) {
    this.storages = storages;
    this.node = node;
  }

  /** Whether volumes on this storage are node-local files. */
  static boolean supports(StorageDefinition storage) {
    return storage.isDirectory() && !storage.shared();
  }

  /** The file that receives a full copy of a disk. */
  private Path whole(VolumeId volume) throws IOException {
    String name = volume.name().substring(volume.name().lastIndexOf('/') + 1);
    return directory(storages, volume).resolve("." + name + WHOLE);
  }

  /** The qcow2 overlay that receives a disk's changes. */
  private Path changes(VolumeId volume) throws IOException {
    Path path = storages.path(volume);
    return path.resolveSibling("." + path.getFileName() + CHANGES);
  }

  /** The log that receives the changes of a container's image. */
  private BlockLog blocks(VolumeId volume) throws IOException {
    Path path = storages.path(volume);
    return new BlockLog(path.resolveSibling("." + path.getFileName() + ".blocks"));
  }

  /** The guest's directory. On btrfs a disk can be a file in a subvolume below it. */
  static Path directory(Storages storages, VolumeId volume) throws IOException {
    Path parent = storages.path(volume).toAbsolutePath().resolveSibling("");
    return isSubvolume(storages, volume) ? parent.resolveSibling("") : parent;
  }

  private static boolean isSubvolume(Storages storages, VolumeId volume) throws IOException {
    return !volume.name().endsWith("/" + storages.path(volume).getFileName());
  }

  @Override
  public Destination make(ReplicaDisk disk) throws IOException {
    Path whole = whole(disk.volume());
    Path changes = changes(disk.volume());
    if (disk.basis() != SyncBase.REST) {
      Files.deleteIfExists(whole);
      Files.deleteIfExists(changes);
      create(disk, disk.basis() == SyncBase.REPLICA ? changes : whole);
    } else if (!Files.exists(whole) && !Files.exists(changes)) {
      throw new InvalidInput(
          Message.of(
              "replication.transfer-ended",
              "the transfer of '{volume}' is no longer in progress: restart the sync",
              disk.volume()));
    }
    boolean onTop = Files.exists(changes);
    Image image = onTop ? overlay(disk.volume()) : new Image(whole.toString(), disk.format());
    return destination(onTop ? changes : whole, image);
  }

  private static Destination destination(Path file, Image image) {
    Map<String, Object> options = image.options(false);
    options.put("discard", "unmap");
    options.put("file.discard", "unmap");
    return new Destination(file, BlockOptions.nested(options), false);
  }

  @Override
  public InPlace makeInPlace(ReplicaDisk disk) throws IOException, InterruptedException {
    VolumeId volume = disk.volume();
    UndoImage undo = new UndoImage(storages, volume);
    drop(disk);
    create(disk, changes(volume));
    undo.adopt(changes(volume));
    return new InPlace(
        destination(storages.path(volume), storages.image(volume)), Optional.of(undo.file()));
  }

  @Override
  public Transfer receive(ReplicaDisk disk) throws IOException, InterruptedException {
    drop(disk);
    return disk.basis() == SyncBase.REPLICA
        ? BlockTransfer.receiver(storages.path(disk.volume()), disk.bytes(), blocks(disk.volume()))
        : BlockTransfer.receiver(make(disk).path(), disk.bytes(), BlockTransfer.Base.ZEROS);
  }

  /** The changes with the replica as their backing file. */
  private Image overlay(VolumeId volume) throws IOException {
    return new Image(
        changes(volume).toString(), DiskFormat.QCOW2, true, Optional.of(storages.image(volume)));
  }

  private void create(ReplicaDisk disk, Path fresh) throws IOException {
    Path path = storages.path(disk.volume());
    Files.createDirectories(path.toAbsolutePath().getParent());
    Files.createFile(
        fresh, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-r-----")));
    List<String> argv = new ArrayList<>(List.of("qemu-img", "create", "-q"));
    if (disk.basis() == SyncBase.REPLICA) {
      String behind = String.valueOf(path.getFileName());
      argv.addAll(List.of("-f", "qcow2", "-u", "-F", disk.format().word(), "-b", behind));
    } else {
      argv.addAll(List.of("-f", disk.format().word()));
    }
    argv.addAll(List.of(fresh.toString(), Long.toString(disk.bytes())));
    run(argv, "");
  }

  @Override
  public boolean replaces(ReplicaDisk disk) throws IOException {
    return Files.exists(whole(disk.volume()));
  }

  /** Neither file is there when this was done before and interrupted later. */
  @Override
  public void apply(VmId guest, ReplicaDisk disk) throws IOException, InterruptedException {
    new UndoImage(storages, disk.volume()).delete();
    if (Files.exists(changes(disk.volume()))) {
      merge(guest, disk.volume());
    } else if (Files.exists(blocks(disk.volume()).file())) {
      patch(guest, disk);
    } else if (replaces(disk)) {
      replace(guest, disk);
    }
  }

  /** Changes to a replica that is gone are dropped; the next check reports the loss. */
  private void merge(VmId guest, VolumeId volume) throws IOException, InterruptedException {
    Path changes = changes(volume);
    Path replica = storages.path(volume);
    if (Files.exists(replica)) {
      storages.requireExclusive(VolumeAction.OVERWRITE, volume, guest);
      try (DurableWrites writes = DurableWrites.toExisting(replica.toString())) {
        writes.run(
            "commit", List.of("-q", "-d", "-f", "qcow2", overlay(volume).fileName()), done -> {});
      }
    }
    Files.delete(changes);
  }

  private void patch(VmId guest, ReplicaDisk disk) throws IOException {
    BlockLog log = blocks(disk.volume());
    Path replica = storages.path(disk.volume());
    if (Files.exists(replica)) {
      storages.requireExclusive(VolumeAction.OVERWRITE, disk.volume(), guest);
      log.applyTo(replica, disk.bytes());
    }
    Files.delete(log.file());
    DurableFile.sync(replica.resolveSibling(""));
  }

  private void replace(VmId guest, ReplicaDisk disk) throws IOException {
    VolumeId volume = disk.volume();
    Path whole = whole(volume);
    if (disk.format() == DiskFormat.RAW) {
      dig(whole);
    }
    if (isSubvolume(storages, volume)) {
      storages.freeReplaced(volume, guest); // a file cannot be renamed into another subvolume
    } else {
      storages.requireExclusive(VolumeAction.OVERWRITE, volume, guest);
    }
    Files.move(
        whole,
        storages.path(volume),
        StandardCopyOption.ATOMIC_MOVE,
        StandardCopyOption.REPLACE_EXISTING);
    DurableFile.sync(directory(storages, volume));
  }

  /** A copy writes zeros where the disk was empty; this deallocates them in raw files. */
  private static void dig(Path file) throws IOException {
    StringBuilder commands = new StringBuilder();
    run(List.of("qemu-img", "map", "--output=json", "-f", "raw", file.toString()), "")
        .lines()
        .map(line -> EMPTY.matcher(line.replaceFirst("^\\[", "")))
        .filter(Matcher::matches)
        .forEach(hole -> {
          long end = Long.parseLong(hole.group(1)) + Long.parseLong(hole.group(2));
          for (long at = Long.parseLong(hole.group(1)); at < end; at += MOST_AT_ONCE) {
            long length = Math.min(MOST_AT_ONCE, end - at);
            if (length >= LEAST_HOLE) {
              commands.append("discard ").append(at).append(' ').append(length).append('\n');
            }
          }
        });
    if (!commands.isEmpty()) {
      run(List.of("qemu-io", "-f", "raw", "--discard=unmap", file.toString()), commands.toString());
    }
  }

  @Override
  public void drop(ReplicaDisk disk) throws IOException, InterruptedException {
    new UndoImage(storages, disk.volume()).rollBack(() -> {});
    Files.deleteIfExists(whole(disk.volume()));
    Files.deleteIfExists(changes(disk.volume()));
    Files.deleteIfExists(blocks(disk.volume()).file());
  }

  @Override
  public void requireRoom(ReplicaDisk disk) throws IOException {
    Path log = blocks(disk.volume()).file();
    Path changes = Files.exists(log) ? log : changes(disk.volume());
    if (!Files.exists(changes)) {
      return;
    }
    long free = Files.getFileStore(changes).getUsableSpace();
    if (Files.size(changes) > free) {
      throw new ExplainedIOException(
          Message.of(
              "replica.no-space",
              "storage '{storage}' on node '{node}' does not have enough free space for the changed data: {free} MiB are free",
              disk.volume().storage(),
              node,
              (free >> 20)));
    }
  }

  /** Raw files cannot store bitmaps. */
  @Override
  public void mark(ReplicaDisk disk, String bitmap) throws IOException {
    if (disk.format() == DiskFormat.QCOW2) {
      String path = storages.image(disk.volume()).topFileName();
      // It changes the metadata of a complete replica, so it may outlive the daemon.
      run(
          "qemu-img",
          Program.of(List.of("qemu-img", "bitmap", "--add", "-g", "65536", path, bitmap)));
    }
  }

  private static String run(List<String> argv, String input) throws IOException {
    return run(argv.getFirst(), Program.of(argv).input(input).endWithDaemon());
  }

  private static String run(String name, Program program) throws IOException {
    try {
      Program.Result result = program.run(Program.NO_LIMIT);
      if (result.exitCode() != 0) {
        throw new IOException(name + ": " + result.errors());
      }
      return result.output();
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", stopped);
    }
  }
}
