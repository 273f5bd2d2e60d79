package org.quorate.cli.schema;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import org.quorate.api.local.CommandSession;
import org.quorate.model.InvalidInput;

/** One line of a command's standard input. */
public final class InputLine {
  private static final int MAX_BYTES = 64 << 10;

  private InputLine() {}

  /** Without surrounding whitespace; empty at the end of the input. */
  public static String read(CommandSession session) throws IOException {
    InputStream in = session.in();
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    int b;
    while ((b = in.read()) >= 0 && b != '\n') {
      if (line.size() == MAX_BYTES) {
        throw new InvalidInput("the input line is too long");
      }
      line.write(b);
    }
    return line.toString(StandardCharsets.UTF_8).strip();
  }
}
