package org.quorate.model.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.MalformedInputException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReadLimitTest {
  private static final ReadLimit LIMIT = ReadLimit.kibibytes(1);

  @TempDir Path directory;

  @Test
  void acceptsTheLimitAndRefusesOneByteMore() throws IOException {
    Path file = Files.write(directory.resolve("file"), new byte[1024]);
    assertThat(LIMIT.readBytes(file)).hasSize(1024);
    Files.write(file, new byte[1025]);
    assertThatThrownBy(() -> LIMIT.readLines(file))
        .isInstanceOf(TooLargeException.class)
        .hasMessageContainingAll(file.toString(), "1 KiB");
  }

  @Test
  void limitsFilesThatReportNoSize() throws IOException {
    assertThatThrownBy(() -> LIMIT.readBytes(Path.of("/dev/zero")))
        .isInstanceOf(TooLargeException.class);
    assertThat(LIMIT.readString(Path.of("/proc/sys/kernel/pid_max"))).matches("\\d{4,}\n");
  }

  @Test
  void behavesLikeTheMethodsOfFiles() throws IOException {
    Path file = directory.resolve("file");
    assertThatThrownBy(() -> LIMIT.readString(file)).isInstanceOf(NoSuchFileException.class);
    Files.writeString(file, "a\r\n\nü\rlast");
    assertThat(LIMIT.readLines(file)).isEqualTo(Files.readAllLines(file));
    Files.write(file, new byte[] {(byte) 0xfc});
    assertThatThrownBy(() -> LIMIT.readString(file)).isInstanceOf(MalformedInputException.class);
  }

  @Test
  void readsFilesAroundTheSizeOfItsBuffer(@TempDir Path own) throws IOException {
    for (int size : List.of(40_000, 16_385, 16_384, 16_383, 1)) {
      byte[] bytes = new byte[size];
      new Random(size).nextBytes(bytes);
      Path file = Files.write(own.resolve("file"), bytes);
      assertThat(new ReadLimit(size).readBytes(file)).isEqualTo(bytes);
      assertThatThrownBy(() -> new ReadLimit(size - 1).readBytes(file))
          .isInstanceOf(TooLargeException.class);
    }
  }
}
