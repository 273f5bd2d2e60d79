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
        .forEach(
            notice ->
                lines
                    .computeIfAbsent(subject(notice.file()), _ -> new TreeSet<>())
                    .add(notice.line()));
    List<Finding> findings = new ArrayList<>();
    lines.forEach(
        (file, numbers) -> {
          numbers.remove(0);
          String where =
              numbers.isEmpty()
                  ? ""
                  : (numbers.size() == 1 ? " (line " : " (lines ") + Words.list(numbers) + ")";
          Matcher guest = GUEST_FILE.matcher(file);
          Finding finding =
              Finding.warning(
                  "configuration/" + (guest.matches() ? guest.group(1) : file),
                  "part of "
                      + (file.contains(":/") ? "" : "/etc/pve/")
                      + file
                      + " has no effect"
                      + where,
                  "Run 'pvesh get /cluster/quorate/notices' for the reasons, and correct the file.");
          findings.add(guest.matches() ? finding.about(Finding.VMID, guest.group(1)) : finding);
        });
    return CheckOutcome.of("no line of the configuration is ignored", findings);
  }

  /** Not every auditor may list a storage, so its files are named by their directory. */
  private static String subject(String file) {
    return file.contains(":/") && !file.matches("[^/]+:/etc/[^/]+")
        ? file.substring(0, file.lastIndexOf('/'))
        : file;
  }

  public CheckOutcome notifications() throws Exception {
    SortedMap<String, List<String>> errors = new TreeMap<>();
    for (Delivery delivery : pending.call()) {
      delivery
          .errors()
          .forEach(
              (target, error) -> errors.computeIfAbsent(target, _ -> new ArrayList<>()).add(error));
    }
    List<Finding> findings = new ArrayList<>();
    errors.forEach(
        (target, reasons) ->
            findings.add(
                Finding.warning(
                        "notifications/" + target,
                        "%s could not be sent to target '%s': %s"
                            .formatted(
                                Words.count(reasons.size(), "notification"),
                                target,
                                reasons.getLast()),
                        "Delivery is retried for a day. Correct the target, or the mailto of the backup.")
                    .notifiedAfter(Duration.ofMinutes(2))));
    List<String> names = targets.call();
    return CheckOutcome.of(
        names.isEmpty()
            ? "no target is set up, so events reach only the cluster log"
            : "nothing is waiting for a retry; targets: " + Words.list(names),
        findings);
  }
}
