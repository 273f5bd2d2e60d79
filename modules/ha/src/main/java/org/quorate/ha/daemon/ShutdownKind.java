package org.quorate.ha.daemon;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.quorate.ha.lrm.ShutdownRequest.Kind;
import org.quorate.model.io.ReadLimit;
import org.quorate.model.process.Program;

/** Why this daemon is asked to end: systemd's queued jobs tell whether the node goes down. */
final class ShutdownKind {
  /** systemd is busy at a shutdown, and taking one for a restart would cost the guests. */
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(15);

  private ShutdownKind() {}

  /**
   * Without an answer it counts as a restart of the daemon alone: services are kept as they are.
   */
  static Kind ask(List<String> listJobs) {
    return kind(jobs(listJobs));
  }

  /** The list of systemd's jobs; empty without an answer. */
  static String jobs(List<String> listJobs) {
    try {
      return Program.of(listJobs)
          .mergeErrors()
          .inheritOomScore()
          .outputLimit(ReadLimit.DEFAULT)
          .run(ANSWER_LIMIT)
          .output();
    } catch (IOException unknown) {
      return "";
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      return "";
    }
  }

  static Kind kind(String jobs) {
    if (jobs.contains("reboot.target") || jobs.contains("kexec.target")) {
      return Kind.REBOOT_NODE;
    }
    return jobs.contains("shutdown.target")
            || jobs.contains("poweroff.target")
            || jobs.contains("halt.target")
        ? Kind.POWER_OFF_NODE
        : Kind.RESTART_DAEMON;
  }
}
