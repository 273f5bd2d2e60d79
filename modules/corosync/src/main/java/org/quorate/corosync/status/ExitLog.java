package org.quorate.corosync.status;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Extracts from Corosync's log the reason why it exited. */
final class ExitLog {
  private static final Pattern OTHER_VERSION =
      Pattern.compile(
          "Received config version \\((\\d+)\\) is different than my config version \\((\\d+)\\)");

  /** The message is preceded by time, host and process, or by a level, and by the subsystem. */
  private static final Pattern MESSAGE = Pattern.compile(".*?\\[[A-Z]+ *\\] (.*)");

  private static final Pattern STARTS = Pattern.compile("Corosync Cluster Engine .*starting up");
  private static final Pattern ENDS = Pattern.compile("Corosync Cluster Engine exiting (.*)");

  private String before = "";

  /** Why the run currently being parsed exited or will exit; null if the log gives no reason. */
  private @Nullable String why;

  /** The corresponding reason for the previous run. */
  private @Nullable String whyBefore;

  private boolean ended = true;

  private ExitLog() {}

  /**
   * Why Corosync last exited, as a phrase; empty if its log gives no reason. While Corosync is
   * starting, this is the reason for the previous run.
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
