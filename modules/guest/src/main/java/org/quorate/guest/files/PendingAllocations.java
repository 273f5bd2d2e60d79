package org.quorate.guest.files;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.quorate.model.VmId;
import org.quorate.model.io.DurableFile;
import org.quorate.model.io.ReadLimit;
import org.quorate.model.process.Uninterruptible;
import org.quorate.storage.VolumeId;

/**
 * What operations are making for guests of this node while no configuration names it, so that none
 * of it is forgotten when a daemon or the node is lost on the way. A file for each operation, which
 * a crash leaves whole; here VM 105 is being made of VM 104:
 *
 * <pre>
 * guest 105 104
 * store:105/vm-105-disk-0.qcow2
 * </pre>
 */
public final class PendingAllocations {
  private static final String ENDING = ".making";
  private static final String GUEST = "guest";
  private static final String DISKS = "disks";

  private final Path directory;

  /**
   * What one operation is making.
   *
   * @param whole whether the guest itself is new, not only its disks
   * @param vmid the guest that gets the disks
   * @param subject the guest that the operation's task is about: a clone's original
   */
  public record Making(boolean whole, VmId vmid, VmId subject, List<VolumeId> disks) {
    public Making {
      disks = List.copyOf(disks);
    }
  }

  /**
   * @param directory outlives a reboot; it is made with the first file
   */
  public PendingAllocations(Path directory) {
    this.directory = directory;
  }

  /**
   * It is on the disk when this returns, also when the task is stopped meanwhile.
   *
   * @param name of the operation, without a slash
   */
  public void write(String name, Making making) throws IOException {
    StringBuilder text = new StringBuilder(making.whole() ? GUEST : DISKS);
    text.append(" " + making.vmid() + " " + making.subject() + "\n");
    making.disks().forEach(disk -> text.append(disk + "\n"));
    Uninterruptible.run(() -> DurableFile.write(directory, name + ENDING, text.toString()));
  }

  /** Empty when there is none, or a file that says nothing. */
  public Optional<Making> read(String name) throws IOException {
    try {
      List<String> lines = ReadLimit.DEFAULT.readLines(directory.resolve(name + ENDING));
      String[] words = lines.getFirst().split(" ", -1);
      return Optional.of(
          new Making(
              words[0].equals(GUEST),
              VmId.parse(words[1]),
              VmId.parse(words[2]),
              lines.stream().skip(1).map(VolumeId::parse).toList()));
    } catch (NoSuchFileException none) {
      return Optional.empty();
    } catch (IllegalArgumentException
        | IndexOutOfBoundsException
        | NoSuchElementException damaged) {
      return Optional.empty();
    }
  }

  public void remove(String name) throws IOException {
    Files.deleteIfExists(directory.resolve(name + ENDING));
  }

  /** Everything that is being made, or was when its daemon was lost, by the operations' names. */
  public SortedMap<String, Making> all() throws IOException {
    SortedMap<String, Making> all = new TreeMap<>();
    if (Files.isDirectory(directory)) {
      try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*" + ENDING)) {
        for (Path file : files) {
          String name = String.valueOf(file.getFileName());
          String operation = name.substring(0, name.length() - ENDING.length());
          read(operation).ifPresent(making -> all.put(operation, making));
        }
      }
    }
    return all;
  }
}
