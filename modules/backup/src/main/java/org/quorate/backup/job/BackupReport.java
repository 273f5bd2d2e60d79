package org.quorate.backup.job;

import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.VmId;

/**
 * The result of one run of vzdump.
 *
 * @param error why the run as a whole failed; empty text if it came to its end
 * @param log the last lines of its log
 * @param skipped why guests that it selects were left out, one for each
 */
public record BackupReport(
    BackupRecipients recipients,
    List<GuestResult> guests,
    Message error,
    List<String> log,
    long due,
    List<Message> skipped) {
  private static final int STORED_ERROR_MAX = 200;

  static final Message INTERRUPTED = Message.of("backup.interrupted", "the backup was interrupted");
  static final Message RESTARTED =
      Message.of(
          "backup.interrupted-by-restart",
          "the backup was interrupted by a restart of the node or of quorate-api");

  public BackupReport(
      BackupRecipients recipients, List<GuestResult> guests, Message error, List<String> log) {
    this(recipients, guests, error, log, 0);
  }

  public BackupReport(
      BackupRecipients recipients,
      List<GuestResult> guests,
      Message error,
      List<String> log,
      long due) {
    this(recipients, guests, error, log, due, List.of());
  }

  /** With the {@link GuestClaims#due} time and the skipped guests of its run. */
  BackupReport of(BackupRounds.Following run) {
    return new BackupReport(recipients, guests, error, log, run.claims().due(), run.skipped());
  }

  /** An error within the size that files in {@code /etc/pve} give it. */
  public static Message shortened(Message error) {
    return error.shortened(STORED_ERROR_MAX);
  }

  /** Receives the report of each run. */
  @FunctionalInterface
  public interface Listener {
    /**
     * @param log the backup's task log, for warnings about the recipients
     */
    void finished(BackupReport report, Progress log);
  }

  /**
   * The backup of one guest.
   *
   * @param error empty text if it succeeded
   * @param end seconds since 1970, if it is reported after a restart; otherwise 0
   */
  public record GuestResult(
      VmId vmid, String name, Message error, long seconds, String archive, long bytes, long end) {
    public GuestResult(
        VmId vmid, String name, Message error, long seconds, String archive, long bytes) {
      this(vmid, name, error, seconds, archive, bytes, 0);
    }

    /** As it is stored until the end of the run. */
    GuestResult storedAt(long time) {
      return new GuestResult(vmid, name, shortened(error), seconds, archive, bytes, time);
    }

    public boolean failed() {
      return !error.isEmpty();
    }
  }

  public boolean failed() {
    return !error.isEmpty() || guests.stream().anyMatch(GuestResult::failed);
  }

  /** Collects the report while it passes the log on. */
  static final class Recorder implements Progress {
    private static final int LINES_MAX = 100;
    private static final int LINE_LENGTH_MAX = 300;

    private final Progress task;
    private final InstantSource clock;
    private final Deque<String> lines = new ArrayDeque<>();
    private final Map<VmId, GuestResult> results = new HashMap<>();

    /** When the current guest's backup began. */
    private long beganMs;

    /** Set by {@link #aborted}. */
    private Message error = Message.EMPTY;

    Recorder(Progress task, InstantSource clock) {
      this.task = task;
      this.clock = clock;
    }

    @Override
    public void line(String text) {
      task.line(text);
      keep(text);
    }

    @Override
    public void warn(String text) {
      task.warn(text);
      keep("WARN: " + text);
    }

    private synchronized void keep(String text) {
      lines.addLast(text.substring(0, Math.min(text.length(), LINE_LENGTH_MAX)));
      if (lines.size() > LINES_MAX) {
        lines.removeFirst();
      }
    }

    void begin() {
      beganMs = clock.millis();
    }

    void succeeded(VmId vmid, String name, String archive, long bytes) {
      results.put(vmid, new GuestResult(vmid, name, Message.EMPTY, seconds(), archive, bytes));
    }

    void failed(VmId vmid, String name, Message error) {
      results.put(
          vmid,
          new GuestResult(
              vmid,
              name,
              error.isEmpty() ? Message.of("backup.unknown-error", "unknown error") : error,
              seconds(),
              "",
              0));
    }

    /** The run ends early; the guests that it did not reach have failed for this reason. */
    void aborted(Message reason, List<VmId> chosen) {
      error = reason;
      begin();
      for (VmId vmid : chosen) {
        if (!results.containsKey(vmid)) {
          VzdumpLines.failed(vmid, reason, clock.instant()).forEach(this::line);
          failed(vmid, "", reason);
        }
      }
    }

    long seconds() {
      return Math.max(0, clock.millis() - beganMs) / 1000;
    }

    Optional<GuestResult> result(VmId vmid) {
      return Optional.ofNullable(results.get(vmid));
    }

    long failures() {
      return results.values().stream().filter(GuestResult::failed).count();
    }

    /** A chosen guest without a result counts as failed. */
    synchronized BackupReport end(BackupRecipients recipients, List<VmId> chosen) {
      return new BackupReport(
          recipients,
          chosen.stream()
              .map(vmid ->
                  results.getOrDefault(vmid, new GuestResult(vmid, "", INTERRUPTED, 0, "", 0)))
              .toList(),
          error,
          List.copyOf(lines));
    }
  }
}
