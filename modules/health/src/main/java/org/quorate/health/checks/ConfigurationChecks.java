package org.quorate.health.checks;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.health.CheckOutcome;
import org.quorate.health.Finding;
import org.quorate.health.Words;
import org.quorate.model.Message;
import org.quorate.model.config.FileNotice;
import org.quorate.notifications.queue.Delivery;

/**
 * The checks {@code configuration} and {@code notifications}.
 *
 * @param targets the notification targets that are in use
 */
public record ConfigurationChecks(
    Callable<List<FileNotice>> notices,
    Callable<List<String>> targets,
    Callable<List<Delivery>> pending) {
  private static final Pattern GUEST_FILE = Pattern.compile("nodes/[^/]+/[^/]+/([0-9]+)\\.conf");

  /** A notice's reason may quote a secret, so a finding names only the lines. */
  public CheckOutcome configuration() throws Exception {
    SortedMap<String, SortedSet<Integer>> lines = new TreeMap<>();
    notices
        .call()
        .forEach(notice ->
            lines.computeIfAbsent(subject(notice.file()), _ -> new TreeSet<>()).add(notice.line()));
    List<Finding> findings = new ArrayList<>();
    lines.forEach((file, numbers) -> {
      numbers.remove(0);
      String path = (file.contains(":/") ? "" : "/etc/pve/") + file;
      Matcher guest = GUEST_FILE.matcher(file);
      Finding finding =
          Finding.warning(
              "configuration/" + (guest.matches() ? guest.group(1) : file),
              numbers.isEmpty()
                  ? Message.of("finding.configuration.file", "part of {file} has no effect", path)
                  : Message.of(
                      "finding.configuration.lines",
                      "part of {file} has no effect ({count|line|lines} {lines})",
                      path,
                      numbers.size(),
                      Words.listed(numbers)),
              Message.of(
                  "remedy.configuration",
                  "Run 'pvesh get /cluster/quorate/notices' for the reasons, and correct the file."));
      findings.add(guest.matches() ? finding.about(Finding.VMID, guest.group(1)) : finding);
    });
    return CheckOutcome.of(
        Message.of("health.configuration.ok", "no line of the configuration is ignored"), findings);
  }

  /** Not every auditor may list a storage, so its files are named by their directory. */
  private static String subject(String file) {
    return file.contains(":/") && !file.matches("[^/]+:/etc/[^/]+")
        ? file.substring(0, file.lastIndexOf('/'))
        : file;
  }

  public CheckOutcome notifications() throws Exception {
    SortedMap<String, List<Message>> errors = new TreeMap<>();
    for (Delivery delivery : pending.call()) {
      delivery
          .errors()
          .forEach(
              (target, error) -> errors.computeIfAbsent(target, _ -> new ArrayList<>()).add(error));
    }
    List<Finding> findings = new ArrayList<>();
    errors.forEach((target, reasons) ->
        findings.add(
            Finding.warning(
                    "notifications/" + target,
                    Message.of(
                        "finding.notifications.undelivered",
                        "{count} {count|notification|notifications} could not be sent to target '{target}': {reason}",
                        reasons.size(),
                        target,
                        reasons.getLast()),
                    Message.of(
                        "remedy.notifications.undelivered",
                        "Delivery is retried for a day. Correct the target, or the mailto of the backup."))
                .notifiedAfter(Duration.ofMinutes(2))));
    List<String> names = targets.call();
    return CheckOutcome.of(
            names.isEmpty()
                ? Message.of(
                    "health.notifications.no-target",
                    "no target is set up, so events reach only the cluster log")
                : Message.of(
                    "health.notifications.ok",
                    "nothing is waiting for a retry; targets: {targets}",
                    Words.listed(names)),
            findings)
        .with(names.isEmpty() ? CheckOutcome.Coverage.UNUSED : CheckOutcome.Coverage.VERIFIED);
  }
}
