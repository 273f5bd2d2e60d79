package org.quorate.api.console;

import java.io.Closeable;
import java.io.IOException;

/** What a client's console is connected with: a guest of this node, or another node's API. */
public interface ConsoleBackend extends Closeable {
  /** Takes what the console shows. */
  @FunctionalInterface
  interface Client {
    void take(byte[] piece) throws IOException;
  }

  /** Hands over what comes until the console is closed at either side. */
  void receive(Client client) throws IOException, InterruptedException;

  /**
   * Sends what the client typed.
   *
   * @param client takes an answer to it
   */
  void send(byte[] piece, Client client) throws IOException;
}
