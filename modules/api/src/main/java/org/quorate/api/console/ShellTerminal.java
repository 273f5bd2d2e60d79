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

  /** Open once the client was told "OK", which comes before all that the shell says. */
  private final CountDownLatch greeted = new CountDownLatch(1);

  private volatile boolean closed;

  /** Whether {@link #receive} reads, and gives the descriptor back when it ends. */
  private boolean read;

  /** Whether the descriptor is given back, and may mean something else by now. */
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
   * Reads in a thread of the system's own: one that waits in a system call would keep others from
   * running.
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
            .start(
                () -> {
                  try {
                    while (!closed && !greeted.await(LOOK_MS, TimeUnit.MILLISECONDS)) {
                      // Nobody is let in yet.
                    }
                    show(client);
                  } catch (IOException | InterruptedException | RuntimeException over) {
                    failure.set(new IOException("the client is gone", over));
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

  /** The shell and what runs in it hear a hangup. */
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
