package org.quorate.storage.image;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.storage.DiskFormat;

class ImageTest {
  private static String driver(Path path) throws IOException {
    return new BackingChain((_, _) -> false)
        .of(path, DiskFormat.RAW)
        .withLocks(false)
        .layer(false)
        .get("driver");
  }

  @Test
  void theDriverFollowsTheTypeOfTheFile(@TempDir Path directory) throws IOException {
    Path link = Files.createSymbolicLink(directory.resolve("link"), Path.of("/dev/null"));
    Path file = Files.createFile(directory.resolve("file"));
    assertThat(new Image(link.toString(), DiskFormat.RAW).device()).as("not looked up").isFalse();
    assertThat(driver(link)).isEqualTo("host_device");
    assertThat(driver(Path.of("/dev/.." + file))).isEqualTo("file");
    assertThat(driver(Path.of("/dev/group/inactive"))).isEqualTo("host_device");
    assertThat(driver(directory.resolve("absent"))).isEqualTo("file");
  }
}
