package org.quorate.cli.client;

import java.io.IOException;
import java.util.List;
import java.util.Map;

/** Runs a program in the client's place: on its terminal, with its streams and environment. */
final class Foreground {
  private Foreground() {}

  /** The launcher replaces {@code LC_ALL} for the JVM. */
  static void restoreLocale(Map<String, String> environment) {
    String callers = environment.remove("QUORATE_CALLER_LC_ALL");
    if (callers != null) {
      environment.remove("LC_ALL");
      if (!callers.isEmpty()) {
        environment.put("LC_ALL", callers);
      }
    }
  }

  /**
   * @param command the client's name, for messages
   * @return the program's exit code, or 128 plus the number of the signal that ended it
   */
  static int run(String command, List<String> program) {
    try {
      ProcessBuilder builder = new ProcessBuilder(program).inheritIO();
      restoreLocale(builder.environment());
      Process process = builder.start();
      // A signal that ends the client must not leave the program reading from the terminal.
      Runtime.getRuntime().addShutdownHook(new Thread(process::destroy, "foreground"));
      return process.waitFor();
    } catch (IOException missing) {
      return Client.cannotRun(command, String.valueOf(missing.getMessage()));
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      return Client.cannotRun(command, "interrupted");
    }
  }
}
