package org.quorate.cli.client;

import java.io.IOException;
import java.util.List;

/** Runs a program in the client's place: on its terminal, with its streams and environment. */
final class Foreground {
  private Foreground() {}

  /**
   * @param command the client's name, for messages
   * @return the program's exit code, or 128 plus the number of the signal that ended it
   */
  static int run(String command, List<String> program) {
    try {
      Process process = new ProcessBuilder(program).inheritIO().start();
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
