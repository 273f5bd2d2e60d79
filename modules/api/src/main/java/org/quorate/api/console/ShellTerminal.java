package org.quorate.api.console;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.quorate.host.terminal.PseudoTerminal;

/** Connects one client's terminal stream to a shell of this node. */
final class ShellTerminal implements ConsoleBackend {

  private static final int PIECE_BYTES = 64 * 1024;
  private static final int LOOK_MS = 200;

  private final ConsoleTicket console;
  private final TerminalStream stream;
  private final PseudoTerminal terminal;

  /** The size that the terminal has; {@link #resize} follows the client. */
  private TerminalStream.Size size;

  /** Opens once "OK" was sent to the client, which precedes all output of the shell. */
  private final CountDownLatch greeted = new CountDownLatch(1);

  private volatile boolean closed;

  /** Whether {@link #receive} is reading; it closes the descriptor when it ends. */
  private boolean read;

  /** Whether the descriptor is closed; its number may have been reused. */
  private boolean released;

  /**
   * Starts a getty.
   *
   * @param command without the terminal's name and type
   */
  ShellTerminal(ConsoleTicket console, List<String> command) throws IOException {
    this.console = console;
    stream = new TerminalStream(console);
    size = stream.size();
    terminal = new PseudoTerminal(command, size.columns(), size.rows());
  }

  /**
   * Reads in a platform thread: a virtual thread that blocks in a system call would starve others.
   */
  @Override
  public void receive(Client client) throws IOException, InterruptedException {
    synchronized (this) {
      if (released) {
        return;
      }
      read = true;
    }
    AtomicReference<@Nullable IOException> failure = new AtomicReference<>();
    Thread reader =
        Thread.ofPlatform()
            .daemon()
            .name("shell")
            .start(() -> {
              try {
                while (!closed && !greeted.await(LOOK_MS, TimeUnit.MILLISECONDS)) {
                  // The client is not authenticated yet.
                }
                show(client);
              } catch (IOException | InterruptedException | RuntimeException over) {
                failure.set(new IOException("the client disconnected", over));
              } finally {
                release();
              }
            });
    reader.join();
    IOException gone = failure.get();
    if (gone != null) {
      throw gone;
    }
  }

  /** Sends a hangup to the shell and its processes. */
  private synchronized void release() {
    closed = true;
    released = true;
    terminal.close();
  }

  private void show(Client client) throws IOException {
    byte[] buffer = new byte[PIECE_BYTES];
    while (!closed && !console.ended().isDone()) {
      int count = terminal.read(buffer);
      if (count < 0) {
        return;
      }
      if (count > 0) {
        client.take(Arrays.copyOf(buffer, count));
      }
    }
  }

  @Override
  public void send(byte[] piece, Client client) throws IOException {
    byte[] input = stream.take(piece, client);
    resize();
    if (stream.isGreeted()) {
      greeted.countDown();
    }
    terminal.write(input, () -> closed);
  }

  private synchronized void resize() {
    TerminalStream.Size wanted = stream.size();
    if (!wanted.equals(size)) {
      size = wanted;
      terminal.resize(wanted.columns(), wanted.rows());
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    console.ended().complete(true);
    if (!read && !released) {
      release();
    }
  }
}
