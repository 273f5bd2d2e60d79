package org.quorate.guest.files;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.quorate.model.VmId;
import org.quorate.model.io.DurableFile;
import org.quorate.model.io.ReadLimit;
import org.quorate.model.process.Uninterruptible;
import org.quorate.storage.VolumeId;

/**
 * Disks on their way from one guest to another, which for a moment no configuration names. A file
 * for each, which a crash leaves whole: both places, the option's value, and what the taker had.
 *
 * <pre>
 * 100 scsi1 101 scsi2
 * store:100/vm-100-disk-1.raw,size=4G
 * store:101/vm-101-disk-0.raw
 * </pre>
 *
 * @param directory outlives a reboot; it is made with the first file
 */
public record Reassignments(Path directory) {
  private static final String ENDING = ".reassigning";

  /**
   * One of them.
   *
   * @param value of the giver's option
   * @param others the taker's volumes on the storage before, among which the disk's new name is not
   */
  public record Note(
      VmId giver, String from, VmId taker, String to, String value, List<VolumeId> others) {
    private String file() {
      return giver + "." + from + ENDING;
    }
  }

  /** It is on the disk when this returns. */
  public void write(Note note) throws IOException {
    StringBuilder text =
        new StringBuilder(
            "%s %s %s %s\n%s\n"
                .formatted(note.giver(), note.from(), note.taker(), note.to(), note.value()));
    note.others().forEach(other -> text.append(other).append('\n'));
    Uninterruptible.run(() -> DurableFile.write(directory, note.file(), text.toString()));
  }

  public void remove(Note note) throws IOException {
    Files.deleteIfExists(directory.resolve(note.file()));
  }

  /** All that can be read. */
  public List<Note> all() throws IOException {
    List<Note> all = new ArrayList<>();
    if (Files.isDirectory(directory)) {
      try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*" + ENDING)) {
        for (Path file : files) {
          read(file).ifPresent(all::add);
        }
      }
    }
    return all;
  }

  private static Optional<Note> read(Path file) throws IOException {
    try {
      List<String> lines = ReadLimit.DEFAULT.readLines(file);
      String[] words = lines.get(0).split(" ", -1);
      return Optional.of(
          new Note(
              VmId.parse(words[0]),
              words[1],
              VmId.parse(words[2]),
              words[3],
              lines.get(1),
              lines.stream().skip(2).map(VolumeId::parse).toList()));
    } catch (NoSuchFileException | IllegalArgumentException | IndexOutOfBoundsException unusable) {
      return Optional.empty();
    }
  }
}
