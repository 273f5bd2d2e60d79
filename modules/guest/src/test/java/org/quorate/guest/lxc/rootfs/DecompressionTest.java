package org.quorate.guest.lxc.rootfs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.quorate.guest.compression.Decompression;

class DecompressionTest {
  /** More than a pipe holds, so the program stays until it is read. */
  private static final int BYTES = 4 << 20;

  private static Optional<ProcessHandle> gzip() {
    return ProcessHandle.current()
        .children()
        .filter(child -> child.info().command().orElse("").endsWith("/gzip"))
        .findAny();
  }

  @Test
  void theProgramHasNoPrivileges() throws Exception {
    ByteArrayOutputStream archive = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(archive)) {
      out.write(new byte[BYTES]);
    }
    try (InputStream in = Decompression.of(new ByteArrayInputStream(archive.toByteArray()))) {
      long pid = await().until(DecompressionTest::gzip, Optional::isPresent).orElseThrow().pid();

      assertThat(Files.readString(Path.of("/proc/" + pid + "/status")))
          .containsPattern("Uid:(\\t[1-9][0-9]*){4}\\n")
          .containsPattern("CapPrm:\\t0+\\n")
          .contains("NoNewPrivs:\t1");
      assertThat(in.readAllBytes()).hasSize(BYTES);
    }
  }
}
