package org.quorate.storage.node;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.quorate.model.process.Program;
import org.quorate.model.process.Uninterruptible;

/**
 * Sends the requests of a storage check from a child process, and waits without a limit. A thread
 * that waits for queued I/O cannot be killed, so it would keep its daemon from restarting.
 */
final class ProbeRequests {
  private ProbeRequests() {}

  /** Bypasses the cache where possible: a dirty page would block every sync(2) of the host. */
  static void write(Path file, int bytes) throws IOException {
    String flags = "oflag=nofollow";
    try {
      write(file, bytes, flags + ",direct");
    } catch (IOException failed) {
      if (!String.valueOf(failed.getMessage()).contains("Invalid argument")) {
        throw failed;
      }
      write(file, bytes, flags);
    }
  }

  private static void write(Path file, int bytes, String flags) throws IOException {
    dd("if=/dev/zero", "of=" + file, "bs=" + bytes, "conv=notrunc,fdatasync", flags);
  }

  static void read(Path device) throws IOException {
    dd("if=" + device, "of=/dev/null", "bs=4096", "iflag=direct");
  }

  private static void dd(String... operands) throws IOException {
    List<String> argv =
        Stream.concat(Stream.of("dd", "status=none", "count=1"), Stream.of(operands)).toList();
    Program.Result result = Uninterruptible.get(() -> Program.run(argv, Program.NO_LIMIT));
    if (result.exitCode() != 0) {
      throw new IOException(
          result
              .errors()
              .lines()
              .findFirst()
              .orElse("the check was killed")
              .replaceFirst("^dd: ", ""));
    }
  }
}
