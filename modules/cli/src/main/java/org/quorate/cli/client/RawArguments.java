package org.quorate.cli.client;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The client's arguments as the caller gave them. The JVM silently replaces bytes that are not
 * UTF-8.
 *
 * @param decoded the last arguments of this process, as the JVM has read them
 */
record RawArguments(List<String> decoded, List<byte[]> bytes) {
  private static final char REPLACEMENT = 0xFFFD;

  /** More than the kernel passes to a program. */
  private static final int MAX_BYTES = 8 << 20;

  /** Whether it is worth reading them. Uses no lambda, which would slow down every command. */
  static boolean mayDiffer(List<String> decoded) {
    return String.join("", decoded).indexOf(REPLACEMENT) >= 0;
  }

  static RawArguments read(List<String> decoded) throws IOException {
    try (InputStream in = Files.newInputStream(Path.of("/proc/self/cmdline"))) {
      String[] words =
          new String(in.readNBytes(MAX_BYTES), StandardCharsets.ISO_8859_1).split("\0", -1);
      int end = words.length - 1;
      return new RawArguments(
          decoded,
          Arrays.stream(words, end - decoded.size(), end)
              .map(word -> word.getBytes(StandardCharsets.ISO_8859_1))
              .toList());
    }
  }

  /** Refuses an argument that is not UTF-8, among the first ones. */
  void requireText(int count) throws IOException {
    for (int i = 0; i < count; i++) {
      if (!Arrays.equals(bytes.get(i), decoded.get(i).getBytes(StandardCharsets.UTF_8))) {
        throw new IOException(
            "argument "
                + i
                + " is not valid UTF-8: use a UTF-8 terminal, or convert it with iconv");
      }
    }
  }

  /** Encodes a command line that ends with the caller's last arguments, which keep their bytes. */
  List<byte[]> encode(List<String> program) throws IOException {
    List<byte[]> encoded = new ArrayList<>();
    program.forEach(word -> encoded.add(word.getBytes(StandardCharsets.UTF_8)));
    int own = decoded.size();
    for (int i = program.size() - 1;
        i >= 0 && own > 0 && program.get(i).equals(decoded.get(own - 1));
        i--) {
      encoded.set(i, bytes.get(--own));
    }
    requireText(own);
    return encoded;
  }
}
