package org.quorate.ha.daemon;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.quorate.ha.lrm.ShutdownRequest.Kind;
import org.quorate.model.io.ReadLimit;

/** Why this daemon is asked to end: systemd's queued jobs tell whether the node goes down. */
final class ShutdownKind {
  /** systemd is busy at a shutdown, and taking one for a restart would cost the guests. */
  private static final long ANSWER_MAX_MS = 15_000;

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
      Process systemctl = new ProcessBuilder(listJobs).redirectErrorStream(true).start();
      systemctl.getOutputStream().close();
      // Read while it runs: the jobs of a large host do not fit into a pipe.
      FutureTask<byte[]> output =
          new FutureTask<>(
              () ->
                  ReadLimit.DEFAULT.readBytes(
                      systemctl.getInputStream(), "the output of systemctl"));
      Thread.ofPlatform().daemon().name("list-jobs").start(output);
      try {
        return new String(output.get(ANSWER_MAX_MS, TimeUnit.MILLISECONDS), StandardCharsets.UTF_8);
      } finally {
        systemctl.destroyForcibly();
      }
    } catch (IOException | ExecutionException | TimeoutException unknown) {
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
