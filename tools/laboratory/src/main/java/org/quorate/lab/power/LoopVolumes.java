package org.quorate.lab.power;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.quorate.lab.posix.FileCalls;
import org.quorate.lab.process.Command;
import org.quorate.lab.report.LabFailure;

/**
 * Makes a power cut real for a node's container volumes. The nodes share the host's kernel, which
 * would write their dirty pages and unmount them cleanly when the node's last process exits.
 */
final class LoopVolumes {
  private static final String LOOP_MAJOR = "7:";
  private static final long EXT4_IOC_SHUTDOWN = 0x8004587DL;
  private static final int NO_LOG_FLUSH = 2;
  private static final long FITHAW = 0xC0045878L;
  private static final long LOOP_SET_STATUS64 = 0x4C04;
  private static final long LOOP_GET_STATUS64 = 0x4C05;
  private static final int LOOP_INFO_BYTES = 232;
  private static final int SIZE_LIMIT_OFFSET = 32;
  private static final long SECTOR_BYTES = 512;

  private static final MethodHandle IOCTL =
      Linker.nativeLinker()
          .downcallHandle(
              Linker.nativeLinker().defaultLookup().findOrThrow("ioctl"),
              FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, ADDRESS),
              Linker.Option.firstVariadicArg(2));

  private LoopVolumes() {}

  /**
   * Ends all writing to the images that the node with this first process has mounted. They keep a
   * dirty journal and an active multi-mount protection mark.
   */
  static void cut(long pid) throws IOException {
    Map<String, String> volumes = mounted(Long.toString(pid));
    volumes.keySet().removeAll(mounted("self").keySet()); // the host's own file systems
    if (!volumes.isEmpty()) {
      stopProcesses(pid);
    }
    try (Arena arena = Arena.ofConfined();
        FileCalls files = new FileCalls()) {
      for (Map.Entry<String, String> volume : volumes.entrySet()) {
        String root = "/proc/" + pid + "/root";
        int directory = files.open(root + volume.getValue(), 0);
        int device = files.open(root + "/dev/loop" + volume.getKey(), 0);
        MemorySegment info = arena.allocate(LOOP_INFO_BYTES, Long.BYTES);
        // These calls fail if the node has just released the volume.
        if (directory >= 0 && ioctl(device, LOOP_GET_STATUS64, info)) {
          // First, because the shutdown writes the journal's superblock, and the thaw and the
          // unmount
          // write the protection mark. Another node may be using a held container's image.
          info.set(JAVA_LONG, SIZE_LIMIT_OFFSET, SECTOR_BYTES);
          var unused = ioctl(device, LOOP_SET_STATUS64, info);
          if (ioctl(directory, EXT4_IOC_SHUTDOWN, arena.allocateFrom(JAVA_INT, NO_LOG_FLUSH))) {
            // A frozen file system would outlive its mounts.
            var unusedUnlessFrozen = ioctl(directory, FITHAW, MemorySegment.NULL);
          }
        }
        var first = files.close(directory);
        var second = files.close(device);
      }
    }
  }

  /**
   * An fsync that races with the file system's shutdown can succeed without having written. After a
   * real power cut, no process would see that result.
   */
  private static void stopProcesses(long pid) {
    String[] command =
        Stream.concat(
                Stream.of("kill", "-STOP"),
                ProcessHandle.of(pid).stream()
                    .flatMap(ProcessHandle::descendants)
                    .map(process -> Long.toString(process.pid())))
            .toArray(String[]::new);
    var unused = Command.of(command).run(); // fails for processes that have just exited
  }

  /** The mount point of each ext4 file system on a loop device, by the device's number. */
  private static Map<String, String> mounted(String process) throws IOException {
    Map<String, String> volumes = new HashMap<>();
    for (String line : Files.readAllLines(Path.of("/proc", process, "mountinfo"))) {
      String[] fields = line.split(" ", -1);
      if (fields[2].startsWith(LOOP_MAJOR) && line.contains(" - ext4 ")) {
        volumes.putIfAbsent(fields[2].substring(LOOP_MAJOR.length()), fields[4]);
      }
    }
    return volumes;
  }

  private static boolean ioctl(int descriptor, long request, MemorySegment argument) {
    try {
      return (int) IOCTL.invokeExact(descriptor, request, argument) == 0;
    } catch (Throwable failed) {
      throw new LabFailure("ioctl failed.", failed);
    }
  }
}
