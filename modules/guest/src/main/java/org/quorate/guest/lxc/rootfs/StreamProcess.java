package org.quorate.guest.lxc.rootfs;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.quorate.model.Quoted;
import org.quorate.model.process.BoundProcesses;
import org.quorate.model.process.OomScore;

/** A program that an archive streams through. It ends with the daemon, or when it is closed. */
final class StreamProcess implements AutoCloseable {
  /** An archive can provoke a message for each of its entries. */
  private static final int MAX_ERROR_BYTES = 16 << 10;

  private static final int MAX_ERROR_LINES = 20;

  private final Process process;
  private final Thread errorReader;

  /** Set by {@link #errorReader}. */
  private volatile String errors = "";

  StreamProcess(List<String> argv) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(argv);
    // tar and the decompressors take options from the environment.
    builder.environment().clear();
    builder.environment().put("PATH", "/usr/sbin:/usr/bin:/sbin:/bin");
    process = OomScore.reset(BoundProcesses.start(builder));
    errorReader = Thread.ofPlatform().daemon().name("archive-errors").start(this::readErrors);
  }

  private void readErrors() {
    try (InputStream in = process.getErrorStream()) {
      errors = new String(in.readNBytes(MAX_ERROR_BYTES), StandardCharsets.UTF_8);
      in.transferTo(OutputStream.nullOutputStream());
    } catch (IOException killed) {
      // The exit code reports the failure.
    }
  }

  long pid() {
    return process.pid();
  }

  OutputStream input() {
    return process.getOutputStream();
  }

  InputStream output() {
    return process.getInputStream();
  }

  /** Waits for the exit code. */
  int await() throws InterruptedException {
    int code = process.waitFor();
    errorReader.join();
    return code;
  }

  /** The first messages, after {@link #await}. */
  List<String> messages() {
    return errors
        .lines()
        .filter(line -> !line.isBlank())
        .limit(MAX_ERROR_LINES)
        .map(StreamProcess::printable)
        .toList();
  }

  /** File names are the archive's; the reason follows the last colon and must not be cut off. */
  private static String printable(String line) {
    int reason = Math.max(0, line.lastIndexOf(": "));
    return Quoted.of(line.substring(0, reason)) + Quoted.of(line.substring(reason));
  }

  /** Returns when the program is gone, so that its volume can be unmounted. */
  @Override
  public void close() {
    process.toHandle().destroyForcibly();
    process.onExit().join();
    process.destroyForcibly();
  }
}
