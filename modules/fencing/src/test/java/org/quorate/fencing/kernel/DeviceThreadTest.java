package org.quorate.fencing.kernel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.linux.kernel.DeviceCalls;
import org.quorate.testing.Suite;

/** Against this machine's kernel: what the thread opens is open in that thread alone. */
@Tag(Suite.HOSTS)
class DeviceThreadTest {
  private static final Path SELF = Path.of("/proc/self");

  @TempDir Path directory;

  @Test
  void noOtherThreadHasItsFilesNorItTheirs() throws IOException {
    assumeThat(Files.isWritable(Path.of("/proc/1/oom_score_adj"))).as("root").isTrue();
    Path device = Files.createFile(directory.resolve("device"));
    Path other = Files.createFile(directory.resolve("other"));
    DeviceCalls thread = DeviceThread.start();
    try (var everybodys = Files.newInputStream(other)) {
      assertThat(everybodys.available()).isZero();
      int fd = thread.open(device.toString());
      assertThat(thread.write(fd, '1')).isEqualTo(1);
      assertThat(thread.rewind(fd)).isZero();
      assertThat(thread.write(fd, 'V')).isEqualTo(1);
      assertThat(device).hasContent("V");
      List<Path> holders = threadsWith(device);
      assertThat(holders).hasSize(1);
      assertThat(Files.readString(holders.getFirst().resolve("comm")).strip()).isEqualTo("device");
      assertThat(threadsWith(other)).isNotEmpty().doesNotContainAnyElementsOf(holders);
      assertThat(thread.close(fd)).isZero();
      assertThat(threadsWith(device)).isEmpty();
    }
  }

  private static List<Path> threadsWith(Path file) throws IOException {
    try (Stream<Path> threads = Files.list(SELF.resolve("task"))) {
      return threads.filter(thread -> has(thread, file)).toList();
    }
  }

  private static boolean has(Path thread, Path file) {
    try (Stream<Path> open = Files.list(thread.resolve("fd"))) {
      return open.anyMatch(one -> {
        try {
          return Files.readSymbolicLink(one).equals(file);
        } catch (IOException closed) {
          return false;
        }
      });
    } catch (IOException ended) {
      return false;
    }
  }
}
