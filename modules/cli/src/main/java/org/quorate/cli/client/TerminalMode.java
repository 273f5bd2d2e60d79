package org.quorate.cli.client;

import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.quorate.model.io.ReadLimit;

/** Switches the caller's terminal to raw or no-echo mode. */
final class TerminalMode {
  private String before = "";

  /** Without a terminal nothing happens. */
  void open() throws IOException {
    change("raw", "-echo");
  }

  /** Disables echo until {@link #close}. */
  void hide() throws IOException {
    change("-echo");
  }

  private synchronized void change(String... settings) throws IOException {
    Console console = System.console();
    if (before.isEmpty() && console != null && console.isTerminal()) {
      before = stty("-g").strip();
      Runtime.getRuntime().addShutdownHook(new Thread(this::close, "keyboard"));
      var unused = stty(settings);
    }
  }

  /** Restores the terminal's mode. */
  synchronized void close() {
    if (!before.isEmpty()) {
      try {
        var unused = stty(before);
      } catch (IOException gone) {
        // The terminal was closed.
      }
      before = "";
    }
  }

  private static String stty(String... words) throws IOException {
    List<String> argv = new ArrayList<>(List.of("stty"));
    argv.addAll(List.of(words));
    Process process =
        new ProcessBuilder(argv)
            .redirectInput(ProcessBuilder.Redirect.INHERIT)
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    try (InputStream answer = process.getInputStream()) {
      return new String(
          ReadLimit.DEFAULT.readBytes(answer, "the output of stty"), StandardCharsets.UTF_8);
    }
  }
}
