package org.quorate.model.io;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OsReleaseTest {
  @TempDir Path root;

  @Test
  void theReleaseIsReadFromEitherFileOrIsUnknown() throws IOException {
    assertThat(OsRelease.read(root)).isEmpty();
    Files.writeString(
        Files.createDirectories(root.resolve("usr/lib")).resolve("os-release"),
        "VERSION_ID=\"13\"\nVERSION_CODENAME=trixie\nID=debian\n");
    assertThat(OsRelease.read(root)).hasValue(OsRelease.debian("13"));
    Path own = Files.createDirectories(root.resolve("etc")).resolve("os-release");
    Files.writeString(own, "VERSION_CODENAME=forky\nID=debian\n");
    assertThat(OsRelease.read(root)).hasValue(OsRelease.debian("forky"));
    Files.writeString(own, "ID_LIKE=debian\nVERSION_ID=1\n");
    assertThat(OsRelease.read(root)).isEmpty();
  }
}
