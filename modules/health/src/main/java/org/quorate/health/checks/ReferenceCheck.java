package org.quorate.health.checks;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.quorate.health.AffectedGuests;
import org.quorate.health.CheckOutcome;
import org.quorate.health.Finding;
import org.quorate.health.Words;
import org.quorate.health.settings.AuditResult;
import org.quorate.health.settings.IneffectiveSetting;
import org.quorate.health.settings.SettingsAudit;
import org.quorate.model.Message;
import org.quorate.tree.TextDigest;
import org.quorate.tree.reference.NamedObject;
import org.quorate.tree.reference.ReferenceTable;

/** The check {@code references}: settings that name something absent, or select nothing. */
public record ReferenceCheck(ClusterFacts cluster, SettingsAudit audit) {
  /** Keeps the report and the stored alerts small; the notices have all. */
  private static final int FINDINGS_MAX = 30;

  /** Related settings are made one after the other, such as a target and its matcher. */
  private static final Duration DELAY = Duration.ofMinutes(10);

  private static final Message DETAILS =
      Message.of(
          "remedy.references.several",
          "Run 'pvesh get /cluster/quorate/notices' for the reasons, and correct the file.");

  public CheckOutcome run() throws IOException {
    AuditResult result = audit.all();
    Map<NamedObject, Set<String>> guests = new LinkedHashMap<>();
    Map<Message, IneffectiveSetting> others = new LinkedHashMap<>();
    for (IneffectiveSetting setting : result.lasting()) {
      if (ReferenceTable.isGuest(setting.file())) {
        guests
            .computeIfAbsent(setting.missing().orElseThrow(), _ -> new HashSet<>())
            .add(setting.accessPaths().getFirst());
      } else {
        others.putIfAbsent(setting.holder().then(" ", setting.problem()), setting);
      }
    }
    List<Finding> findings = new ArrayList<>();
    guests.entrySet().stream()
        .limit(FINDINGS_MAX)
        .forEach(group -> findings.add(ofGuests(group.getKey(), group.getValue())));
    others.entrySet().stream()
        .limit(FINDINGS_MAX)
        .forEach(one ->
            findings.add(
                finding(
                        Message.of("finding.references.entry", "{problem}", one.getKey()),
                        Message.of(
                            "remedy.references.entry",
                            "Correct or remove the entry in /etc/pve/{file}.",
                            one.getValue().file()))
                    .about(Finding.ACCESS, String.join(" ", one.getValue().accessPaths()))));
    if (findings.size() < guests.size() + others.size()) {
      findings.add(
          finding(
              Message.of("finding.references.several.more", "more settings have no effect"),
              DETAILS));
    }
    return findings.isEmpty() && !result.unreadable().isEmpty()
        ? CheckOutcome.unknown(
            Message.of(
                "health.references.unreadable",
                "unreadable files: {files}",
                Words.listed(result.unreadable())))
        : CheckOutcome.of(
            Message.of(
                "health.references.ok", "all objects that the configuration refers to exist"),
            findings);
  }

  private Finding ofGuests(NamedObject missing, Set<String> accessPaths) {
    return finding(
            Message.of(
                "finding.references.several.guests",
                "guests refer to {object}, which does not exist",
                missing.label()),
            DETAILS)
        .about(Finding.ACCESS, missing.accessPath())
        .affecting(
            Message.of("health.references.guests", "guests that refer to it"),
            cluster.guests().stream()
                .filter(row -> accessPaths.contains("/vms/" + row.vmid()))
                .map(AffectedGuests.Guest::of)
                .toList());
  }

  private static Finding finding(Message title, Message remedy) {
    return Finding.warning(
            "references/" + TextDigest.of(title.text()).substring(0, 12), title, remedy)
        .notifiedAfter(DELAY);
  }
}
