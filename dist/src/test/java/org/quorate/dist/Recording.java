package org.quorate.dist;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.Supplier;
import java.util.zip.GZIPOutputStream;

/** With {@code -Dquorate.record=NUMBER}, the tests of released interfaces record a new release. */
public final class Recording {
  private Recording() {}

  /** Writes {@code released/NUMBER/NAME}, which must be new; compressed if the name says so. */
  public static void saveIfAsked(String name, Supplier<String> text) throws IOException {
    String release = System.getProperty("quorate.record");
    if (release == null) {
      return;
    }
    byte[] content = text.get().getBytes(StandardCharsets.UTF_8);
    Path directory = Path.of("src/test/resources/org/quorate/dist/released", release);
    Path file = Files.createDirectories(directory).resolve(name);
    try (OutputStream plain = Files.newOutputStream(file, StandardOpenOption.CREATE_NEW);
        OutputStream out = name.endsWith(".gz") ? new GZIPOutputStream(plain) : plain) {
      out.write(content);
    }
  }
}
