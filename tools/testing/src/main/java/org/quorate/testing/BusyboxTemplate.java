package org.quorate.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** A container template of 1 MB that boots with busybox's init and then has {@code /run/ready}. */
public final class BusyboxTemplate {
  private BusyboxTemplate() {}

  /** The template as {@code .tar.zst}. Tests share the file and must not change it. */
  public static synchronized Path archive() {
    try {
      Process process =
          new ProcessBuilder(Checkout.ROOT.resolve("bin/container-template").toString(), "busybox")
              .redirectError(ProcessBuilder.Redirect.INHERIT)
              .start();
      String path = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (process.onExit().join().exitValue() != 0) {
        throw new IOException("bin/container-template failed: run bin/install-packages containers");
      }
      return Path.of(path.strip());
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
