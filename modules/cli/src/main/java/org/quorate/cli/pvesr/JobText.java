package org.quorate.cli.pvesr;

import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.output.Rows;
import org.quorate.model.replication.ReplicationJob;
import picocli.CommandLine.ParseResult;

/** Replication jobs as text, in the columns that scripts parse. */
final class JobText {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd_HH:mm:ss", Locale.ROOT);

  private JobText() {}

  static int list(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    String row = "%-20s %-32s %-10s %-10s %s%n";
    session.out().printf(row, "JobID", "Target", "Schedule", "Rate", "Enabled");
    for (Map<?, ?> job : Rows.by("id", answer)) {
      session
          .out()
          .printf(
              row,
              job.get("id"),
              target(job),
              text(job, "schedule", ReplicationJob.DEFAULT_SCHEDULE),
              text(job, "rate", "-"),
              isEnabled(job) ? "yes" : "no");
    }
    return 0;
  }

  static int status(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    String row = "%-10s %-10s %-20s %20s %20s %10s %10s %s%n";
    session
        .out()
        .printf(
            row,
            "JobID",
            "Enabled",
            "Target",
            "LastSync",
            "NextSync",
            "Duration",
            "FailCount",
            "State");
    long now = Instant.now().getEpochSecond();
    for (Map<?, ?> job : Rows.by("id", answer)) {
      long next = Rows.number(job, "next_sync");
      session
          .out()
          .printf(
              row,
              job.get("id"),
              isEnabled(job) ? "Yes" : "No",
              target(job),
              time(Rows.number(job, "last_sync")),
              next > 0 && next <= now || next == 0 && isEnabled(job) ? "pending" : time(next),
              text(job, "duration", "-"),
              text(job, "fail_count", "0"),
              job.get("pid") != null ? "SYNCING" : state(job));
    }
    return 0;
  }

  static int read(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    if (answer instanceof Map<?, ?> job) {
      job.forEach((key, value) -> session.out().println(key + ": " + value));
    }
    return 0;
  }

  /** OK only for a replica that exists and has the guest's present disks. */
  private static String state(Map<?, ?> job) {
    if (job.get("error") != null) {
      return text(job, "error", "");
    }
    if (Rows.number(job, "last_sync") == 0) {
      return "no replica yet";
    }
    return job.get("warning") == null ? "OK" : "OK (" + job.get("warning") + ")";
  }

  private static String target(Map<?, ?> job) {
    return job.get("type") + "/" + job.get("target");
  }

  private static boolean isEnabled(Map<?, ?> job) {
    return Rows.number(job, "disable") == 0;
  }

  private static String time(long seconds) {
    return seconds == 0
        ? "-"
        : TIME.format(Instant.ofEpochSecond(seconds).atZone(ZoneId.systemDefault()));
  }

  private static String text(Map<?, ?> row, String key, String otherwise) {
    Object value = row.get(key);
    return value == null ? otherwise : value.toString();
  }
}
