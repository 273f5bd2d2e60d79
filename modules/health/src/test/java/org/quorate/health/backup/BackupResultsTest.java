package org.quorate.health.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.guest.backup.job.BackupCoverage;
import org.quorate.guest.backup.job.BackupJobList;
import org.quorate.guest.backup.job.BackupRecipients;
import org.quorate.guest.backup.job.BackupReport;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.model.tree.SectionFile;
import org.quorate.model.tree.Tree;
import org.quorate.notifications.Notification;
import org.quorate.notifications.Severity;

class BackupResultsTest {
  private static final NodeName NODE1 = new NodeName("node1");
  private static final NodeName NODE2 = new NodeName("node2");
  private static final VmId VM = new VmId(100);

  @TempDir Path directory;
  private Instant now = Instant.ofEpochSecond(1000);

  private static BackupReport report(String error, Map<String, String> options) {
    return new BackupReport(
        BackupRecipients.of(options),
        List.of(new BackupReport.GuestResult(VM, "web", error, 3, "a.vma", 1024)),
        "",
        List.of("INFO: done"));
  }

  private Notification notified(String error, Map<String, String> options) {
    List<Notification> posted = new ArrayList<>();
    new BackupNotifications(NODE1, posted::add, directory.resolve("sendmail"), () -> now)
        .finished(report(error, options), Progress.SILENT);
    assertThat(posted).hasSize(1);
    return posted.getFirst();
  }

  @Test
  void aResultFollowsItsGuestToAnotherNodeAndEndsWithIt() throws IOException {
    try (Tree tree = new Tree(directory, Duration.ofMinutes(1))) {
      BackupCoverage jobs =
          new BackupCoverage(
              BackupJobList.read(new SectionFile(tree, (_, edit) -> edit.call(), "jobs.cfg")),
              _ -> List.of());
      BackupRecords first = new BackupRecords(tree, NODE1, () -> now);
      BackupRecords second = new BackupRecords(tree, NODE2, () -> now);
      first.add(report("no space", Map.of()));
      first.save(Map.of(VM, NODE1), jobs);
      now = now.plusSeconds(60);
      second.add(report("", Map.of()));
      second.save(Map.of(VM, NODE2), jobs);
      assertThat(first.all(List.of(NODE1, NODE2)))
          .isEqualTo(Map.of(VM, new BackupRecord(0, 1060, 1000, "no space")));
      first.save(Map.of(), jobs);
      second.save(Map.of(), jobs);
      assertThat(first.all(List.of(NODE1, NODE2))).isEmpty();
    }
  }

  @Test
  void aJobHasAResultForEachNodeAndAMissedRunIsDue() throws IOException {
    try (Tree tree = new Tree(directory, Duration.ofMinutes(1))) {
      tree.write("jobs.cfg", "vzdump: often\n\tschedule *:*\n\tall 1\n");
      tree.directories("priv/health");
      tree.write(
          "priv/health/backups-node2.json",
          "{\"guests\":{\"101\":{\"coveredSince\":0,\"success\":900,\"failure\":0,\"error\":\"\"}}}");
      BackupCoverage jobs =
          new BackupCoverage(
              BackupJobList.read(new SectionFile(tree, (_, edit) -> edit.call(), "jobs.cfg")),
              _ -> List.of());
      Map<VmId, NodeName> guests = Map.of(VM, NODE1, new VmId(101), NODE2);
      BackupRecords first = new BackupRecords(tree, NODE1, () -> now);
      BackupRecords second = new BackupRecords(tree, NODE2, () -> now);
      second.save(guests, jobs);
      now = Instant.ofEpochSecond(1060);
      first.add(report("no space", Map.of("job-id", "often")));
      first.save(guests, jobs);
      BackupResults results = new BackupResults(second, jobs, List.of(NODE1, NODE2), guests, now);
      assertThat(results.data(_ -> true).get("jobs"))
          .isEqualTo(
              List.of(
                  Map.of(
                      "id",
                      "often",
                      "nodes",
                      List.of(
                          Map.of("node", "node1", "endtime", 1060L, "guests", 1, "failed", 1),
                          Map.of("node", "node2", "due", 1020L)))));
      assertThat(results.data(VM::equals).get("guests"))
          .isEqualTo(
              List.of(
                  Map.of(
                      "vmid",
                      100,
                      "failure",
                      1060L,
                      "error",
                      "no space",
                      "jobs",
                      List.of("often"))));
      assertThat(results.data(vmid -> !vmid.equals(VM)).get("guests"))
          .as("from a file of an earlier version")
          .isEqualTo(
              List.of(
                  Map.of("vmid", 101, "success", 900L, "due", 1020L, "jobs", List.of("often"))));
    }
  }

  @Test
  void aFailedJobGoesToTheMatchers() {
    Notification message = notified("no space", Map.of("job-id", "daily"));
    assertThat(message.title()).isEqualTo("backup job 'daily' on node node1 failed for VM 100");
    assertThat(message.severity()).isEqualTo(Severity.ERROR);
    assertThat(message.fields()).containsEntry("type", "vzdump").containsEntry("job-id", "daily");
    assertThat(message.text()).contains("no space", "INFO: done");
    assertThat(message.mailto()).isEmpty();
  }

  @Test
  void mailtoGetsOnlyWhatItAskedFor() throws IOException {
    Map<String, String> options =
        Map.of("mailto", "ops@example.org", "mailnotification", "failure");
    assertThat(notified("no space", options).mailto())
        .as("without sendmail, the matchers get it")
        .isEmpty();
    Files.createSymbolicLink(directory.resolve("sendmail"), Path.of("/bin/true"));
    assertThat(notified("no space", Map.of("mailto", "@")).mailto())
        .as("likewise without a valid address")
        .isEmpty();
    assertThat(notified("no space", options).mailto()).contains(List.of("ops@example.org"));
    assertThat(notified("", options).mailto()).contains(List.of());
  }
}
