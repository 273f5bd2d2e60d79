package org.quorate.health.backup;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.backup.job.BackupRecipients;
import org.quorate.backup.job.BackupReport;
import org.quorate.health.Words;
import org.quorate.model.ByteSize;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.Plural;
import org.quorate.model.Progress;
import org.quorate.model.Quoted;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.notifications.EventType;
import org.quorate.notifications.Notification;
import org.quorate.notifications.Notifier;
import org.quorate.notifications.Severity;
import org.quorate.notifications.config.MailAddress;
import org.quorate.notifications.template.TemplateHelpers;

/**
 * Turns the report of a backup into a notification of type {@code vzdump}.
 *
 * @param sendmail this host's, which the option {@code mailto} needs
 */
public record BackupNotifications(
    NodeName node, Notifier notifier, Path sendmail, InstantSource clock)
    implements BackupReport.Listener {
  /**
   * Keeps the notification of a large job within the size of a queue entry. Failures come first.
   */
  private static final int ROWS_MAX = 200;

  @Override
  public void finished(BackupReport report, Progress log) {
    BackupRecipients recipients = report.recipients();
    List<List<String>> table = table(report);
    long seconds = report.guests().stream().mapToLong(BackupReport.GuestResult::seconds).sum();
    long bytes = report.guests().stream().mapToLong(BackupReport.GuestResult::bytes).sum();
    String logs = String.join("\n", report.log());
    String text =
        report.guests().isEmpty() && report.log().isEmpty()
            ? report.error() + "\n"
            : "%s%s\nTotal time: %s\nTotal size: %s\n\nLog:\n%s\n"
                .formatted(
                    Stream.concat(
                            Stream.of(report.error()), report.skipped().stream().limit(ROWS_MAX))
                        .filter(line -> !line.isEmpty())
                        .map(line -> line + "\n\n")
                        .collect(Collectors.joining()),
                    TemplateHelpers.textTable(table),
                    TemplateHelpers.duration(seconds),
                    ByteSize.text(bytes),
                    logs);
    Notification notification =
        Notification.of(
                UUID.randomUUID().toString(),
                clock.instant(),
                report.failed()
                    ? Severity.ERROR
                    : report.skipped().isEmpty() ? Severity.INFO : Severity.WARNING,
                EventType.VZDUMP,
                node,
                title(report),
                text)
            .withData(
                Map.of(
                    "guest-table",
                    table,
                    "total-time",
                    seconds,
                    "total-size",
                    bytes,
                    "logs",
                    logs,
                    "error",
                    report.error().text(),
                    "status-text",
                    report.failed()
                        ? "backup failed"
                        : report.skipped().isEmpty() ? "backup successful" : "backup incomplete"));
    if (recipients.jobId().isPresent()) {
      notification = notification.withField(Notification.JOB_ID, recipients.jobId().get());
    }
    if (recipients.bySendmail()) {
      List<String> addresses = addresses(recipients, log);
      boolean incomplete = report.failed() || !report.skipped().isEmpty();
      // A failure must reach somebody, so the matchers get what cannot be mailed.
      boolean unreachable = addresses.isEmpty() || !Files.isExecutable(sendmail);
      notification =
          incomplete && unreachable
              ? notification
              : notification.onlyTo(
                  recipients.onlyFailures() && !incomplete ? List.of() : addresses);
    } else if (!recipients.mailto().isEmpty()) {
      log.line("INFO: option 'mailto' has no effect with notification-mode 'notification-system'");
    }
    notifier.post(notification);
  }

  private List<String> addresses(BackupRecipients recipients, Progress log) {
    List<String> valid = new ArrayList<>();
    for (String name : recipients.mailto()) {
      try {
        valid.add(MailAddress.parse(name).getAddress());
      } catch (InvalidInput invalid) {
        log.warn("option 'mailto': " + ErrorText.describe(invalid));
      }
    }
    if (!valid.isEmpty() && !Files.isExecutable(sendmail)) {
      log.warn(
          "option 'mailto' needs %s, which is not installed on this node: install a mail transfer agent, or set notification-mode to notification-system"
              .formatted(sendmail));
    }
    return valid;
  }

  private String title(BackupReport report) {
    String subject =
        report.recipients().jobId().map(id -> "backup job '" + id + "'").orElse("backup")
            + " on node "
            + node;
    if (!report.error().isEmpty()) {
      return subject + " failed: " + report.error();
    }
    if (!report.failed() && !report.skipped().isEmpty()) {
      return subject
          + " is incomplete: "
          + report.skipped().getFirst()
          + (report.skipped().size() > 1
              ? " (and " + (report.skipped().size() - 1) + " more)"
              : "");
    }
    if (report.guests().isEmpty()) {
      return subject + " succeeded for the cluster configuration";
    }
    List<VmId> failed =
        report.guests().stream()
            .filter(BackupReport.GuestResult::failed)
            .map(BackupReport.GuestResult::vmid)
            .toList();
    return failed.isEmpty()
        ? subject + " succeeded for " + Plural.of(report.guests().size(), "guest")
        : subject
            + (failed.size() == 1 ? " failed for guest " : " failed for guests ")
            + Words.list(failed);
  }

  private static List<List<String>> table(BackupReport report) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("VMID", "Name", "Status", "Time", "Size", "Archive or error"));
    report.guests().stream()
        .sorted(Comparator.comparing(guest -> !guest.failed()))
        .limit(ROWS_MAX)
        .forEach(guest ->
            rows.add(
                List.of(
                    guest.vmid().toString(),
                    Quoted.of(guest.name()),
                    guest.failed() ? "error" : "ok",
                    TemplateHelpers.duration(guest.seconds()),
                    ByteSize.text(guest.bytes()),
                    guest.failed()
                        ? BackupReport.shortened(guest.error()).text()
                        : guest.archive())));
    return rows;
  }
}
