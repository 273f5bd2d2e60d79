package org.quorate.guest.migration.files;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.quorate.guest.migration.MigrationId;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.model.io.DurableFile;
import org.quorate.model.io.ReadLimit;
import org.quorate.storage.VolumeId;

/**
 * Volumes that moves of guests make on this node, and those that they leave on it, so that none is
 * forgotten when a daemon or the node is lost on the way. A file for each guest and side, {@code
 * 100.arriving}, which a crash leaves whole:
 *
 * <pre>
 * node1 0123456789abcdef
 * scsi0 fast:vm-100-arriving-scsi0-01234567 fast:vm-100-disk-0
 * </pre>
 */
public final class MigrationDiskRecords {
  private static final int MAX_BYTES = 1 << 16;

  private final Path directory;

  /** Which way the disks go. */
  public enum Side {
    ARRIVING,
    LEAVING;

    private String ending() {
      return "." + name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * One disk.
   *
   * @param key its option
   * @param volume as it is called on the way
   * @param end as it is called when its guest has moved; the same for one that is left
   */
  public record Disk(String key, VolumeId volume, VolumeId end) {}

  /**
   * The disks of one move.
   *
   * @param other the node on the other side
   */
  public record Move(NodeName other, MigrationId id, List<Disk> disks) {
    public Move {
      disks = List.copyOf(disks);
    }
  }

  /**
   * @param directory outlives a reboot; it is made with the first file
   */
  public MigrationDiskRecords(Path directory) {
    this.directory = directory;
  }

  private Path file(Side side, VmId vmid) {
    return directory.resolve(vmid + side.ending());
  }

  /** Empty when there is none, or a file that says nothing. */
  public Optional<Move> read(Side side, VmId vmid) throws IOException {
    Path file = file(side, vmid);
    try {
      return Files.size(file) > MAX_BYTES
          ? Optional.empty()
          : Optional.of(parse(ReadLimit.DEFAULT.readLines(file)));
    } catch (NoSuchFileException none) {
      return Optional.empty();
    } catch (IllegalArgumentException | IndexOutOfBoundsException damaged) {
      return Optional.empty();
    }
  }

  private static Move parse(List<String> lines) {
    String[] who = lines.getFirst().split(" ", -1);
    List<Disk> disks = new ArrayList<>();
    for (String line : lines.subList(1, lines.size())) {
      String[] words = line.split(" ", -1);
      disks.add(new Disk(words[0], VolumeId.parse(words[1]), VolumeId.parse(words[2])));
    }
    return new Move(new NodeName(who[0]), new MigrationId(who[1]), disks);
  }

  /** It is on the disk when this returns. */
  public void write(Side side, VmId vmid, Move move) throws IOException {
    StringBuilder text = new StringBuilder(move.other() + " " + move.id() + "\n");
    for (Disk disk : move.disks()) {
      text.append(disk.key() + " " + disk.volume() + " " + disk.end() + "\n");
    }
    DurableFile.write(directory, vmid + side.ending(), text.toString());
  }

  public void remove(Side side, VmId vmid) throws IOException {
    Files.deleteIfExists(file(side, vmid));
  }

  /** Every move that left something to remember. */
  public SortedMap<VmId, Move> all(Side side) throws IOException {
    SortedMap<VmId, Move> moves = new TreeMap<>();
    if (Files.isDirectory(directory)) {
      try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*" + side.ending())) {
        for (Path file : files) {
          String name = String.valueOf(file.getFileName());
          String id = name.substring(0, name.length() - side.ending().length());
          if (id.matches("[1-9][0-9]{2,8}")) {
            VmId vmid = VmId.parse(id);
            read(side, vmid).ifPresent(move -> moves.put(vmid, move));
          }
        }
      }
    }
    return moves;
  }
}
