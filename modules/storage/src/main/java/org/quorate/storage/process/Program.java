package org.quorate.storage.process;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.quorate.model.Quoted;

/** Runs a program of the host by argument vector, with a time limit. No shell is involved. */
public final class Program {
  /** The limit for work whose duration grows with a disk's size: the program is never killed. */
  public static final Duration NO_LIMIT = Duration.ofNanos(Long.MAX_VALUE);

  /** Bounds the daemon's memory; a listing of 200,000 RBD images fits. More is an error. */
  static final int MAX_OUTPUT_BYTES = 64 << 20;

  /** Standard error is only shown to people, so more than this is cut, with a note. */
  private static final int MAX_ERROR_BYTES = 1 << 20;

  /** A pipe holds 64 KiB: these are the pauses between two looks at it. */
  private static final long PAUSE_MIN_MS = 2;

  private static final long PAUSE_MAX_MS = 32;

  /** What a finished program left: exit code and both outputs, the text of errors stripped. */
  public record Result(int exitCode, String output, String errors) {}

  private Program() {}

  /**
   * Runs {@code argv} with nothing on its standard input; see {@link #run(List, String, Duration)}.
   */
  public static Result run(List<String> argv, Duration limit)
      throws IOException, InterruptedException {
    return run(argv, "", limit);
  }

  /**
   * Runs {@code argv} and waits for its end.
   *
   * @param input goes to its standard input
   * @throws IOException when it cannot be started, does not end within {@code limit} (it is killed
   *     then), or wrote more output than can be returned
   */
  public static Result run(List<String> argv, String input, Duration limit)
      throws IOException, InterruptedException {
    ProcessBuilder builder = new ProcessBuilder(argv);
    builder.environment().put("LC_ALL", "C");
    Process process = OomScore.reset(builder.start());
    try {
      Thread.ofVirtual().start(() -> write(input, process.getOutputStream()));
      Output output = new Output(process.getInputStream(), MAX_OUTPUT_BYTES);
      Output errors = new Output(process.getErrorStream(), MAX_ERROR_BYTES);
      long start = System.nanoTime();
      long pause = PAUSE_MIN_MS;
      boolean ended;
      do {
        ended = process.waitFor(pause, TimeUnit.MILLISECONDS);
        // Not until the pipe's end: a child in the background may hold it open.
        boolean said = output.take() | errors.take();
        pause = said ? PAUSE_MIN_MS : Math.min(2 * pause, PAUSE_MAX_MS);
        if (!ended && System.nanoTime() - start > limit.toNanos()) {
          throw new IOException(
              "'%s' did not end within %d s"
                  .formatted(Quoted.of(argv.getFirst()), limit.toSeconds()));
        }
      } while (!ended);
      if (output.truncated) {
        throw new IOException(
            "the output of '%s' exceeds the limit of %d MiB"
                .formatted(Quoted.of(argv.getFirst()), MAX_OUTPUT_BYTES >> 20));
      }
      String note = errors.truncated ? " [truncated]" : "";
      return new Result(process.exitValue(), output.text(), errors.text().strip() + note);
    } finally {
      process.destroyForcibly();
    }
  }

  private static void write(String input, OutputStream stdin) {
    try (stdin) {
      stdin.write(input.getBytes(StandardCharsets.UTF_8));
    } catch (IOException closed) {
      // A program that ends without reading its input says why by its exit code.
    }
  }

  /** What came out of a pipe so far. After the program's end that is all it wrote. */
  private static final class Output {
    private final InputStream pipe;
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final int maxBytes;

    /** Set by {@link #take} once it has dropped bytes. */
    private boolean truncated;

    Output(InputStream pipe, int maxBytes) {
      this.maxBytes = maxBytes;
      this.pipe = pipe;
    }

    /** Takes what waits in the pipe; whether there was anything. */
    boolean take() throws IOException {
      boolean some = false;
      for (int waiting = pipe.available(); waiting > 0; waiting = pipe.available()) {
        byte[] read = pipe.readNBytes(waiting);
        int kept = Math.min(read.length, maxBytes - bytes.size());
        bytes.write(read, 0, kept);
        truncated |= kept < read.length;
        some = true;
      }
      return some;
    }

    String text() {
      return bytes.toString(StandardCharsets.UTF_8);
    }
  }
}
