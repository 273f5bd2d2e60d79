package org.quorate.fencing.watchdog;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import org.quorate.model.io.ReadLimit;

/** Finds the process that has a watchdog open; a device can be opened only once. */
final class DeviceHolder {
  private DeviceHolder() {}

  /**
   * Scans the processes' open files, which root may read.
   *
   * @param proc {@code /proc}
   * @return {@code systemd (process 1)}
   */
  static Optional<String> of(Path device, Path proc) {
    Set<String> names = names(device.toString());
    try (DirectoryStream<Path> processes = Files.newDirectoryStream(proc, "[0-9]*")) {
      for (Path process : processes) {
        if (holds(process, names) || oneThreadHolds(process, names)) {
          String name = ReadLimit.DEFAULT.readString(process.resolve("comm")).strip();
          return Optional.of(name + " (process " + process.getFileName() + ")");
        }
      }
    } catch (IOException ended) {
      return Optional.empty();
    }
    return Optional.empty();
  }

  /** The first watchdog has two names for the same device. */
  private static Set<String> names(String device) {
    return device.equals("/dev/watchdog") || device.equals("/dev/watchdog0")
        ? Set.of("/dev/watchdog", "/dev/watchdog0")
        : Set.of(device);
  }

  /** A thread may have a private file descriptor table, as in {@code quorate-ha}. */
  private static boolean oneThreadHolds(Path process, Set<String> names) {
    try (DirectoryStream<Path> threads = Files.newDirectoryStream(process.resolve("task"))) {
      for (Path thread : threads) {
        if (holds(thread, names)) {
          return true;
        }
      }
    } catch (IOException ended) {
      return false;
    }
    return false;
  }

  private static boolean holds(Path process, Set<String> names) {
    try (DirectoryStream<Path> open = Files.newDirectoryStream(process.resolve("fd"))) {
      for (Path file : open) {
        if (names.contains(Files.readSymbolicLink(file).toString())) {
          return true;
        }
      }
    } catch (IOException ended) {
      return false;
    }
    return false;
  }
}
