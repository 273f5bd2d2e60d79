package org.quorate.api.console;

import java.io.Closeable;
import java.io.IOException;

/** The other end of a client's console: a guest of this node, or another node's API. */
public interface ConsoleBackend extends Closeable {
  /** Receives the console's output. */
  @FunctionalInterface
  interface Client {
    void take(byte[] piece) throws IOException;
  }

  /** Forwards the output until either side closes the console. */
  void receive(Client client) throws IOException, InterruptedException;

  /**
   * Sends the client's input.
   *
   * @param client receives any response
   */
  void send(byte[] piece, Client client) throws IOException;
}
