package org.quorate.corosync.status;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** What Corosync wrote to its log before it ended. */
final class ExitLog {
  private static final Pattern OTHER_VERSION =
      Pattern.compile(
          "Received config version \\((\\d+)\\) is different than my config version \\((\\d+)\\)");

  /** Before the message stand time, host and process, or a level, and the subsystem. */
  private static final Pattern MESSAGE = Pattern.compile(".*?\\[[A-Z]+ *\\] (.*)");

  private static final Pattern STARTS = Pattern.compile("Corosync Cluster Engine .*starting up");
  private static final Pattern ENDS = Pattern.compile("Corosync Cluster Engine exiting (.*)");

  private String before = "";

  /** Why the run that the log is at ended or will; null when it does not say. */
  private @Nullable String why;

  /** The same of the run before. */
  private @Nullable String whyBefore;

  private boolean ended = true;

  private ExitLog() {}

  /**
   * Why the last Corosync ended, as a part of a sentence; empty when its log does not say. While
   * one is just starting, why the one before did.
   *
   * @param log the newest lines last
   */
  static Optional<String> of(List<String> log) {
    ExitLog words = new ExitLog();
    log.forEach(words::line);
    return Optional.ofNullable(words.ended || words.why != null ? words.why : words.whyBefore);
  }

  private void line(String line) {
    Matcher message = MESSAGE.matcher(line);
    if (!message.matches()) {
      return;
    }
    String text = message.group(1).strip();
    Matcher version = OTHER_VERSION.matcher(text);
    Matcher end = ENDS.matcher(text);
    if (version.find()) {
      why =
          "its corosync.conf is version "
              + version.group(2)
              + ", the cluster's is "
              + version.group(1)
              + ". quorate-api fetches the newer one as soon as it reaches a member on port 8006; or"
              + " copy /etc/corosync/corosync.conf from a member and run 'systemctl restart corosync'";
    } else if (STARTS.matcher(text).matches()) {
      whyBefore = why;
      why = null;
      ended = false;
    } else if (end.matches()) {
      ended = true;
      if (end.group(1).startsWith("with status") && why == null) {
        why = "it exited with '" + before + "'; fix that and run 'systemctl restart corosync'";
      }
    }
    before = text;
  }
}
