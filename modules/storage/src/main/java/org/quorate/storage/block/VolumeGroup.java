package org.quorate.storage.block;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Reads and changes a volume group's metadata. LVM's own locks cover one host only (lvmlockd(8)),
 * so every change of a shared group passes through {@link #change}, which holds the cluster lock.
 *
 * @param shared whether other nodes use the group too
 */
record VolumeGroup(
    ProgramRunner programs, String name, boolean shared, BlockStorage.Exclusion exclusion) {
  /** Sizes in bytes, and a separator that names cannot contain. */
  private static final List<String> PLAIN =
      List.of("--noheadings", "--units", "b", "--nosuffix", "--separator", ":");

  List<List<String>> report(String program, String fields, String what) throws IOException {
    List<String> argv = new ArrayList<>(List.of(program));
    argv.addAll(PLAIN);
    argv.addAll(List.of("--options", fields, what));
    int columns = fields.split(",", -1).length;
    return programs
        .run(argv)
        .lines()
        .map(String::strip)
        .filter(line -> !line.isEmpty())
        .map(line -> List.of(line.split(":", columns)))
        .toList();
  }

  /** All logical volumes of the group by name, whichever storage they belong to. */
  SortedMap<String, LogicalVolume> volumes() throws IOException {
    SortedMap<String, LogicalVolume> volumes = new TreeMap<>();
    for (List<String> row : report("lvs", LogicalVolume.FIELDS, name)) {
      volumes.put(row.getFirst(), LogicalVolume.of(row));
    }
    return volumes;
  }

  /** How LVM's commands name a volume. */
  String qualified(String volume) {
    return name + "/" + volume;
  }

  Path device(String volume) {
    return Path.of("/dev", name, volume);
  }

  /**
   * Runs a command that writes metadata. It has no time limit: {@code lvremove} may discard the
   * whole volume, and the lock must not be released while the command can still write.
   */
  void change(List<String> argv) throws IOException {
    var output = locked(() -> programs.runToEnd(argv));
  }

  void rename(String from, String to) throws IOException {
    change(List.of("lvrename", name, from, to));
  }

  void remove(String volume) throws IOException {
    change(List.of("lvremove", "--yes", qualified(volume)));
  }

  /**
   * Keeps other nodes out for several steps. Not ended by an interrupt, so stopped tasks clean up.
   */
  <T> T locked(BlockStorage.Exclusion.Work<T> work) throws IOException {
    if (!shared) {
      return work.run();
    }
    boolean interrupted = false;
    try {
      while (true) {
        try {
          return exclusion.alone(work);
        } catch (InterruptedException whileWaiting) {
          interrupted = true;
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
