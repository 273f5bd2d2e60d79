package org.quorate.health.checks;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.quorate.backup.job.BackupCoverage;
import org.quorate.guest.belongings.Belonging;
import org.quorate.guest.belongings.OptionParts;
import org.quorate.health.AffectedGuests;
import org.quorate.health.Finding;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.VmId;
import org.quorate.tree.StoredGuest;

/**
 * The data that no backup job saves, although nobody has chosen that.
 *
 * @param scheduled the guests that a job selects
 */
record UnprotectedGuests(ClusterFacts cluster, BackupCoverage jobs, Set<VmId> scheduled) {
  private static final String OPT_OUT = "no-backup";

  /** The time that an administrator has to set up a new guest. */
  private static final Duration SETUP = Duration.ofDays(1);

  private static final StoredGuest.Fact<Boolean> NEEDS_BACKUP =
      guest -> {
        Map<String, String> options = guest.config().settings();
        return !List.of(options.getOrDefault("tags", "").split("[;, ]+")).contains(OPT_OUT)
            && !OptionParts.copiedDisks(guest.type(), options, Belonging.NOT_BACKED_UP).isEmpty();
      };

  private static final StoredGuest.Fact<Boolean> OMITS_VOLUMES =
      guest ->
          guest.type() == GuestType.CONTAINER
              && guest.config().settings().entrySet().stream()
                  .filter(option -> option.getKey().matches("mp[0-9]+"))
                  .map(Map.Entry::getValue)
                  .anyMatch(value -> !value.matches("(.*,)?(volume=/|backup=).*|/.*"));

  List<Finding> findings() throws IOException {
    Set<VmId> uncovered = new HashSet<>();
    Set<VmId> incomplete = new HashSet<>();
    for (StoredGuest guest : cluster.ha().tree().guests().all()) {
      if (!scheduled.contains(guest.id()) && guest.get(NEEDS_BACKUP)) {
        uncovered.add(guest.id());
      } else if (scheduled.contains(guest.id()) && guest.get(OMITS_VOLUMES)) {
        incomplete.add(guest.id());
      }
    }
    if (!uncovered.isEmpty()) {
      uncovered.removeAll(jobs.exempted());
    }
    List<Finding> findings = new ArrayList<>();
    if (!uncovered.isEmpty()) {
      findings.add(
          about(
              uncovered,
              Finding.warning(
                  "backups/uncovered",
                  Message.of(
                      "finding.backups.uncovered",
                      "{count} {count|guest is|guests are} in no backup job",
                      uncovered.size()),
                  Message.of(
                      "remedy.backups.uncovered",
                      "Add each to a backup job. If a guest needs no backup, give it the tag 'no-backup'."))));
    }
    if (!incomplete.isEmpty()) {
      findings.add(
          about(
              incomplete,
              Finding.warning(
                  "backups/mount-points",
                  Message.of(
                      "finding.backups.mount-points",
                      "the backups of {count} {count|container|containers} omit mount points that have no 'backup' property",
                      incomplete.size()),
                  Message.of(
                      "remedy.backups.mount-points",
                      "Add backup=1 to each mount point with 'pct set', or backup=0 if it needs no backup."))));
    }
    return findings;
  }

  private Finding about(Set<VmId> ids, Finding finding) throws IOException {
    List<AffectedGuests.Guest> guests = new ArrayList<>();
    for (var node : cluster.nodes()) {
      guests.addAll(cluster.guestsOn(node, row -> ids.contains(row.vmid())));
    }
    return finding
        .affecting(Message.of("health.backups.guests", "Guests"), guests)
        .notifiedAfter(SETUP);
  }
}
