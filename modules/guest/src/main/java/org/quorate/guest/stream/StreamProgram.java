package org.quorate.guest.stream;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.quorate.model.process.BoundProcesses;
import org.quorate.model.process.OomScore;

/** A program that a volume streams through. It ends with the daemon, or when it is closed. */
final class StreamProgram implements AutoCloseable {
  /** A full file system provokes a message for each file. */
  private static final int MAX_ERROR_BYTES = 1 << 10;

  private final String name;
  private final Process process;
  private final Thread errorReader;

  /** Set by {@link #errorReader}. */
  private volatile String errors = "";

  StreamProgram(List<String> argv) throws IOException {
    name = argv.getFirst();
    ProcessBuilder builder = new ProcessBuilder(argv);
    builder.environment().remove("TAR_OPTIONS");
    builder.environment().put("LC_ALL", "C");
    process = OomScore.reset(BoundProcesses.start(builder));
    errorReader = Thread.ofPlatform().daemon().name("volume-stream-errors").start(this::readErrors);
  }

  private void readErrors() {
    try (InputStream in = process.getErrorStream()) {
      errors = new String(in.readNBytes(MAX_ERROR_BYTES), StandardCharsets.UTF_8);
      in.transferTo(OutputStream.nullOutputStream());
    } catch (IOException killed) {
      // The exit code reports the failure.
    }
  }

  /** Fills the buffer from its output; 0 at the end. */
  int read(byte[] buffer) throws IOException {
    return process.getInputStream().readNBytes(buffer, 0, buffer.length);
  }

  void write(byte[] bytes) throws IOException, InterruptedException {
    try {
      process.getOutputStream().write(bytes);
    } catch (IOException exited) {
      finish();
      throw exited;
    }
  }

  /** Ends its input, and requires that it succeeds. */
  void finish() throws IOException, InterruptedException {
    try {
      process.getOutputStream().close();
    } catch (IOException exited) {
      // The exit code decides.
    }
    int code = process.waitFor();
    errorReader.join();
    if (code != 0) {
      // The messages contain file names that the container has chosen.
      String said = errors.strip().replaceAll("\\R", "; ").replaceAll("\\p{Cntrl}", "?");
      throw new IOException("%s failed (exit code %d): %s".formatted(name, code, said));
    }
  }

  void kill() {
    process.toHandle().destroyForcibly();
  }

  /** Returns when the program is gone, so that its volume can be unmounted or freed. */
  @Override
  public void close() {
    kill();
    process.onExit().join();
    process.destroyForcibly();
  }
}
