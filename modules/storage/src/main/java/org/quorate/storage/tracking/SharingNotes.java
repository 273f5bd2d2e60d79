package org.quorate.storage.tracking;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeId;
import org.quorate.tree.Mount;
import org.quorate.tree.batch.ReplicatedWrite;

/**
 * Tells a guest's node that another guest has had one of its disks. Any node adds a note, without
 * the guest's lock. A note is never changed and its name is never used again, so whoever removes
 * one that it has read loses no later one.
 */
record SharingNotes(Path etcPve) {
  private static final String DIRECTORY = "priv/quorate-shared-disks";

  /**
   * The file {@code VMID.DISK.RANDOM}, which contains the volume.
   *
   * @param disk its key
   */
  record Note(Path file, String disk, String volume) {}

  /** It replaces the earlier notes about the disk, because a guest may never be copied. */
  void add(VmId guest, String disk, VolumeId volume) throws IOException {
    String text = volume.own().toString();
    List<Note> earlier =
        of(guest).stream()
            .filter(note -> note.disk().equals(disk) && note.volume().equals(text))
            .toList();
    Path directory = Files.createDirectories(etcPve.resolve(DIRECTORY));
    ReplicatedWrite.replace(
        directory.resolve(guest + "." + disk + "." + UUID.randomUUID()),
        text.getBytes(StandardCharsets.UTF_8));
    remove(earlier);
  }

  List<Note> of(VmId guest) throws IOException {
    List<Note> notes = new ArrayList<>();
    for (Path file : Mount.read(etcPve.resolve(DIRECTORY), SharingNotes::files).orElse(List.of())) {
      String[] parts = String.valueOf(file.getFileName()).split("\\.", -1);
      if (parts.length == 3 && parts[0].equals(guest.toString())) {
        Optional<String> volume = Mount.file(file).map(content -> content.text().strip());
        if (volume.isEmpty()) {
          return of(guest); // a newer note has replaced it
        }
        notes.add(new Note(file, parts[1], volume.get()));
      }
    }
    return notes;
  }

  /** Not cached, so that it never lists a note that is known to be gone. */
  private static List<Path> files(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.toList();
    }
  }

  void remove(List<Note> notes) throws IOException {
    for (Note note : notes) {
      Files.deleteIfExists(note.file());
    }
  }
}
