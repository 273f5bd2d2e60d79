package org.quorate.migration.replication.files;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.quorate.blocks.changes.SyncPoint;
import org.quorate.migration.replication.Replica;
import org.quorate.migration.replication.nodes.ReplicaDisk;
import org.quorate.migration.replication.nodes.ReplicaInventory;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.VmId;
import org.quorate.model.io.DurableFile;
import org.quorate.model.io.ReadLimit;

/**
 * The records of the replicas on this node, one crash-safe file per guest:
 *
 * <pre>
 * job 0
 * whole 0123456789abcdef 1766520000
 * disk local:100/vm-100-disk-0.qcow2 QCOW2 34359738368 NOTHING
 * arriving 89abcdef01234567 1766520900 WRITING before.sync
 * next local:100/vm-100-disk-0.qcow2 QCOW2 34359738368 REPLICA
 * </pre>
 *
 * <p>The last word of {@code arriving} names the snapshot that the sync takes on a block storage.
 * 0.2.0 omits it, and ignores it when it reads.
 *
 * <p>A record is renamed to {@code VMID.promoted} when a live migration resumes the guest on the
 * replica. It then describes no replica any more, only the cleanup that is left.
 */
public final class ReplicaRecords {
  private static final int MAX_BYTES = 1 << 20;

  private final Path directory;

  /**
   * @param directory created with the first file
   */
  public ReplicaRecords(Path directory) {
    this.directory = directory;
  }

  private Path file(VmId guest) {
    return directory.resolve(guest.toString());
  }

  /** Whether the guest has a record. */
  public boolean has(VmId guest) {
    return Files.exists(file(guest));
  }

  public SortedSet<VmId> all() throws IOException {
    SortedSet<VmId> guests = new TreeSet<>();
    if (Files.isDirectory(directory)) {
      try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
        for (Path file : files) {
          String name = String.valueOf(file.getFileName());
          if (VmId.isValid(name)) {
            guests.add(VmId.parse(name));
          }
        }
      }
    }
    return guests;
  }

  /** Reads the record. A missing or unusable file gives an empty one, which causes a full sync. */
  public ReplicaInventory read(VmId guest) throws IOException {
    return read(file(guest));
  }

  private static ReplicaInventory read(Path file) throws IOException {
    try {
      return Files.size(file) > MAX_BYTES
          ? ReplicaInventory.NONE
          : parse(ReadLimit.DEFAULT.readLines(file));
    } catch (NoSuchFileException none) {
      return ReplicaInventory.NONE;
    } catch (IllegalArgumentException | IndexOutOfBoundsException damaged) {
      return ReplicaInventory.NONE;
    }
  }

  private static ReplicaInventory parse(List<String> lines) {
    int job = 0;
    Optional<SyncPoint> whole = Optional.empty();
    Optional<SyncPoint> arriving = Optional.empty();
    Replica.Phase phase = Replica.Phase.NOTHING;
    boolean legacySync = false;
    List<ReplicaDisk> disks = new ArrayList<>();
    List<ReplicaDisk> next = new ArrayList<>();
    for (String line : lines) {
      String[] words = line.split(" ", 2);
      switch (words[0]) {
        case "job" -> job = Integer.parseInt(words[1]);
        case "whole" -> whole = Optional.of(point(words[1].split(" ", -1)));
        case "arriving" -> {
          String[] parts = words[1].split(" ", -1);
          arriving = Optional.of(point(parts));
          phase = Replica.Phase.valueOf(parts[2]);
          legacySync = parts.length == 3;
        }
        case "disk" -> disks.add(ReplicaDisk.parse(words[1]));
        case "next" -> next.add(ReplicaDisk.parse(words[1]));
        default ->
            throw new InvalidInput(
                Message.of("replica.unknown-record", "unknown: {word}", words[0]));
      }
    }
    return new ReplicaInventory(job, new Replica(whole, arriving, phase), disks, next, legacySync);
  }

  private static SyncPoint point(String[] parts) {
    return new SyncPoint(parts[0], Long.parseLong(parts[1]));
  }

  /** Writes the record durably. */
  public void write(VmId guest, ReplicaInventory holding) throws IOException {
    StringBuilder text = new StringBuilder("job " + holding.job() + "\n");
    Replica replica = holding.replica();
    replica.whole().ifPresent(point -> text.append("whole ").append(text(point)).append('\n'));
    holding.disks().forEach(disk -> text.append("disk ").append(disk).append('\n'));
    replica
        .arriving()
        .ifPresent(point ->
            text.append("arriving ")
                .append(text(point))
                .append(' ')
                .append(replica.phase().name())
                .append(holding.legacySync() ? "" : " " + ReplicaVolumes.PREVIOUS)
                .append('\n'));
    holding.arriving().forEach(disk -> text.append("next ").append(disk).append('\n'));
    DurableFile.write(directory, guest.toString(), text.toString());
  }

  private static String text(SyncPoint point) {
    return point.id() + " " + point.seconds();
  }

  private Path promoted(VmId guest) {
    return directory.resolve(guest + ".promoted");
  }

  /** Durably declares that the guest may write to its replica. */
  public void promote(VmId guest) throws IOException {
    rename(file(guest), promoted(guest));
  }

  /** Undoes {@link #promote}, for a caller that then takes the volumes over or frees them. */
  public void demote(VmId guest) throws IOException {
    rename(promoted(guest), file(guest));
  }

  private void rename(Path from, Path to) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    DurableFile.sync(directory);
  }

  public boolean isPromoted(VmId guest) {
    return Files.exists(promoted(guest));
  }

  /** As {@link #read}, after {@link #promote}. */
  public ReplicaInventory readPromoted(VmId guest) throws IOException {
    return read(promoted(guest));
  }

  public void removePromoted(VmId guest) throws IOException {
    remove(promoted(guest));
  }

  public void remove(VmId guest) throws IOException {
    remove(file(guest));
  }

  private void remove(Path file) throws IOException {
    if (Files.deleteIfExists(file)) {
      DurableFile.sync(directory); // a record that came back would call a live disk a replica
    }
  }
}
