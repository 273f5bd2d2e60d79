package org.quorate.model.writes;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.model.io.ReadLimit;

/** Counts the asynchronous requests of a process whose threads have all stopped. */
final class AsyncRequests {
  private static final Pattern COUNTERS =
      Pattern.compile("(?s)\nSqHead:\\s+([0-9]+).*\nCqTail:\\s+([0-9]+)");

  /** IORING_OP_POLL_ADD in the {@code PollList}, with which QEMU's event loops wait. */
  private static final Pattern POLL = Pattern.compile("op=6, task_works=");

  private AsyncRequests() {}

  /** Whether it provably has none. The kernel shows no count for {@code aio=native}. */
  static boolean none(Writer process) throws IOException {
    for (Path link : process.list("fd")) {
      if (Files.readSymbolicLink(link).toString().equals("anon_inode:[io_uring]")) {
        Path info = process.directory().resolve("fdinfo/" + link.getFileName());
        if (!isIdle(ReadLimit.DEFAULT.readString(info))) {
          return false;
        }
      }
    }
    return !ReadLimit.mebibytes(16)
        .readString(process.directory().resolve("maps"), StandardCharsets.ISO_8859_1)
        .contains(" /[aio]");
  }

  /** Each request that QEMU submits has exactly one completion. The counters wrap at 32 bits. */
  private static boolean isIdle(String ring) {
    Matcher counters = COUNTERS.matcher(ring);
    if (!counters.find()) {
      return false;
    }
    int open =
        Integer.parseUnsignedInt(counters.group(1)) - Integer.parseUnsignedInt(counters.group(2));
    return open == POLL.matcher(ring).results().count();
  }
}
