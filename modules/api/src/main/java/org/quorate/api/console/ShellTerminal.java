package org.quorate.api.console;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.quorate.fencing.kernel.SystemCalls;
import org.quorate.model.process.OomScore;

/** A shell of this node in a terminal of its own (pty(7)), opened for one client. */
final class ShellTerminal implements ConsoleEnd {
  // asm-generic/ioctls.h
  private static final long TIOCSPTLCK = 0x40045431L;
  private static final long TIOCGPTN = 0x80045430L;
  private static final long TIOCSWINSZ = 0x5414L;
  private static final long FIONBIO = 0x5421L;

  private static final int EIO = 5;
  private static final int EAGAIN = 11;

  /** What browsers show; terminfo(5) knows it. */
  private static final String TYPE = "xterm-256color";

  private static final int PIECE_BYTES = 64 * 1024;
  private static final int LOOK_MS = 200;
  private static final int FULL_MS = 10;

  private final SystemCalls kernel = new SystemCalls();
  private final Console console;
  private final TerminalStream stream;
  private final int master;
  private final Process getty;
  private TerminalStream.Size size = new TerminalStream.Size(0, 0);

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
  ShellTerminal(Console console, List<String> command) throws IOException {
    this.console = console;
    stream = new TerminalStream(console);
    master = done("open /dev/ptmx", kernel.open("/dev/ptmx"));
    try {
      byte[] number = word(0);
      var unused = done("unlock a terminal", kernel.ioctl(master, TIOCSPTLCK, number));
      unused = done("name a terminal", kernel.ioctl(master, TIOCGPTN, number));
      unused = done("use a terminal", kernel.ioctl(master, FIONBIO, word(1)));
      resize();
      List<String> argv = new ArrayList<>(command);
      argv.add("pts/" + ByteBuffer.wrap(number).order(ByteOrder.nativeOrder()).getInt());
      argv.add(TYPE);
      ProcessBuilder builder = new ProcessBuilder(argv);
      builder.redirectErrorStream(true);
      builder.redirectOutput(ProcessBuilder.Redirect.DISCARD);
      getty = OomScore.reset(builder.start());
      getty.getOutputStream().close();
    } catch (IOException failed) {
      var unused = kernel.close(master);
      throw failed;
    }
  }

  private static byte[] word(int value) {
    return ByteBuffer.allocate(Integer.BYTES).order(ByteOrder.nativeOrder()).putInt(value).array();
  }

  private static int done(String what, int result) throws IOException {
    if (result < 0) {
      throw new IOException("could not " + what + ": error " + -result + " of errno(3)");
    }
    return result;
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
    var unused = kernel.close(master);
  }

  private synchronized int write(byte[] input, int from) {
    return released ? -EIO : kernel.write(master, input, from);
  }

  private void show(Client client) throws IOException {
    byte[] buffer = new byte[PIECE_BYTES];
    while (!closed && !console.ended().isDone()) {
      boolean alive = getty.isAlive();
      int count = kernel.readable(master, LOOK_MS) ? kernel.read(master, buffer) : -EAGAIN;
      if (count > 0) {
        client.take(Arrays.copyOf(buffer, count));
      } else if (!alive) {
        return;
      } else if (count == -EIO) {
        // Nobody has the terminal open: getty and login let go of it for a moment.
        rest();
      }
    }
  }

  private static void rest() throws IOException {
    try {
      Thread.sleep(FULL_MS);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", stop);
    }
  }

  @Override
  public void send(byte[] piece, Client client) throws IOException {
    byte[] input = stream.take(piece, client);
    resize();
    if (stream.isGreeted()) {
      greeted.countDown();
    }
    int at = 0;
    while (at < input.length && !closed) {
      int written = write(input, at);
      if (written > 0) {
        at += written;
      } else if (written == -EAGAIN) {
        rest();
      } else {
        return;
      }
    }
  }

  private synchronized void resize() {
    TerminalStream.Size wanted = stream.size();
    if (!wanted.equals(size) && !released) {
      size = wanted;
      ByteBuffer winsize = ByteBuffer.allocate(4 * Short.BYTES).order(ByteOrder.nativeOrder());
      winsize.putShort((short) wanted.rows()).putShort((short) wanted.columns());
      var unused = kernel.ioctl(master, TIOCSWINSZ, winsize.array());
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
