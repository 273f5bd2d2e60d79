package org.quorate.health.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.backup.job.BackupCoverage;
import org.quorate.backup.job.BackupJobList;
import org.quorate.backup.job.BackupRecipients;
import org.quorate.backup.job.BackupReport;
import org.quorate.datastore.BackupId;
import org.quorate.datastore.BackupWriter;
import org.quorate.datastore.Datastore;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.model.json.JsonData;
import org.quorate.notifications.Notification;
import org.quorate.notifications.Severity;
import org.quorate.storage.BackupOwner;
import org.quorate.storage.node.BackupInventory;
import org.quorate.storage.node.Storages;
import org.quorate.tree.FormerGuests;
import org.quorate.tree.SectionFile;
import org.quorate.tree.Tree;
import org.quorate.tree.identity.GuestIdentities;
import org.quorate.tree.replication.LocalData;

class BackupResultsTest {
  private static final NodeName NODE1 = new NodeName("node1");
  private static final NodeName NODE2 = new NodeName("node2");
  private static final VmId VM = new VmId(100);
  private static final String FILE = "vzdump-qemu-100-1970_01_01-00_15_00.vma";
  private static final String ARCHIVE = "nas:backup/" + FILE;

  @TempDir Path directory;
  private Instant now = Instant.ofEpochSecond(1000);
  private Archives.Source archives = _ -> Map.of("nas", Optional.empty());

  private BackupRecords records(Tree tree, NodeName node, String zone) {
    return new BackupRecords(tree, node, () -> now, ZoneId.of(zone), archives);
  }

  private static BackupCoverage jobs(Tree tree) throws IOException {
    return new BackupCoverage(
        BackupJobList.read(new SectionFile(tree, (_, edit) -> edit.call(), "jobs.cfg")),
        _ -> List.of());
  }

  private String shown(BackupRecords records, Tree tree, NodeName home) throws IOException {
    return String.valueOf(
        JsonData.of(
            new BackupResults(records, jobs(tree), List.of(NODE1, NODE2), Map.of(VM, home), now)
                .data(_ -> true)));
  }

  private static BackupReport report(String error, Map<String, String> options) {
    return new BackupReport(
        BackupRecipients.of(options),
        List.of(new BackupReport.GuestResult(VM, "web", Message.verbatim(error), 3, ARCHIVE, 1024)),
        Message.EMPTY,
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
  void aResultFollowsItsGuestToAnotherNodeAndEndsWithIt() throws Exception {
    try (Tree tree = new Tree(directory, Duration.ofMinutes(1))) {
      BackupCoverage jobs =
          new BackupCoverage(
              BackupJobList.read(new SectionFile(tree, (_, edit) -> edit.call(), "jobs.cfg")),
              _ -> List.of());
      BackupRecords first = records(tree, NODE1, "UTC");
      BackupRecords second = records(tree, NODE2, "UTC");
      first.add(report("no space", Map.of()));
      first.save(Map.of(VM, NODE1), jobs);
      now = now.plusSeconds(60);
      second.add(report("", Map.of()));
      second.save(Map.of(VM, NODE2), jobs);
      assertThat(first.all(List.of(NODE1, NODE2)))
          .isEqualTo(
              Map.of(
                  VM,
                  new BackupRecord(0, 1060, 1000, "no space")
                      .with(new KeptArchive(ARCHIVE, ARCHIVE, 1060))));
      first.save(Map.of(), jobs);
      second.save(Map.of(), jobs);
      assertThat(first.all(List.of(NODE1, NODE2))).isEmpty();
    }
  }

  @Test
  void aJobHasAResultForEachNodeAndAMissedRunIsDue() throws Exception {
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
      BackupRecords first = records(tree, NODE1, "UTC");
      BackupRecords second = records(tree, NODE2, "UTC");
      second.save(guests, jobs);
      now = Instant.ofEpochSecond(1060);
      first.add(report("no space", Map.of("job-id", "often")));
      first.save(guests, jobs);
      BackupResults results = new BackupResults(second, jobs, List.of(NODE1, NODE2), guests, now);
      assertThat(JsonData.of(results.data(_ -> true).jobs()))
          .isEqualTo(
              List.of(
                  Map.of(
                      "id",
                      "often",
                      "nodes",
                      List.of(
                          Map.of("node", "node1", "endtime", 1060L, "guests", 1, "failed", 1),
                          Map.of("node", "node2", "due", 1020L)))));
      assertThat(JsonData.of(results.data(VM::equals).guests()))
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
      assertThat(JsonData.of(results.data(vmid -> !vmid.equals(VM)).guests()))
          .as("from a file of an earlier version")
          .isEqualTo(
              List.of(
                  Map.of("vmid", 101, "success", 900L, "due", 1020L, "jobs", List.of("often"))));
    }
  }

  @Test
  void aGuestKeepsItsResultsAlthoughItsPredecessorEndedAtALaterTime() throws Exception {
    now = Instant.now().plusSeconds(5);
    try (Tree tree = new Tree(directory, Duration.ofMinutes(1))) {
      GuestIdentities identities = new GuestIdentities(directory);
      long nextYear = now.plus(Duration.ofDays(365)).getEpochSecond();
      identities.changeFormer(VM, former -> former.ended(0, nextYear));
      var exists = owner();
      identities.created(VM);
      BackupRecords records = records(tree, NODE1, "UTC");
      records.add(report("", Map.of()));
      records.saveResults();
      assertThat(records.all(List.of(NODE1)).get(VM).success()).isEqualTo(now.getEpochSecond());

      identities.changeFormer(VM, _ -> FormerGuests.parse("1000 2\n"));
      identities.created(VM);
      assertThat(records.all(List.of(NODE1)).get(VM).success()).as("its successor's").isZero();
    }
  }

  /** Creates the guest. */
  private BackupOwner owner() throws IOException {
    Files.writeString(
        Files.createDirectories(directory.resolve("nodes/node1/qemu-server")).resolve("100.conf"),
        "memory: 16\n");
    GuestIdentities identities = new GuestIdentities(directory);
    return new BackupOwner(identities.cluster().require(), Optional.of(identities.require(VM)), 1);
  }

  @Test
  void anArchiveThatIsRemovedByHandIsNoBackup() throws Exception {
    Path nas = directory.resolve("nas");
    Path file = Files.createFile(Files.createDirectories(nas.resolve("dump")).resolve(FILE));
    Files.createFile(file.resolveSibling(FILE + ".notes"));
    Files.writeString(file.resolveSibling(FILE + ".owner"), owner().text());
    archives =
        new BackupInventory(new Storages(directory.resolve("storage.cfg"), NODE1), NODE1)::list;
    try (Tree tree = new Tree(directory, Duration.ofMinutes(1))) {
      tree.write("storage.cfg", "dir: nas\n\tpath " + nas + "\n\tcontent backup\n");
      BackupRecords records = records(tree, NODE1, "UTC");
      records.add(report("", Map.of()));
      records.save(Map.of(VM, NODE1), jobs(tree));
      assertThat(shown(records, tree, NODE1)).contains("success=1000").doesNotContain("removed");
      Files.move(nas, directory.resolve("unmounted"));
      records.save(Map.of(VM, NODE1), jobs(tree));
      assertThat(shown(records, tree, NODE1)).contains("success=1000");
      tree.directories("nodes/node1");
      tree.write(LocalData.path(NODE1), "installation new 2000\n");
      records.save(Map.of(VM, NODE1), jobs(tree));
      assertThat(shown(records, tree, NODE1)).as("after a reinstallation").contains("removed=1000");

      Files.move(directory.resolve("unmounted"), nas);
      records.save(Map.of(VM, NODE1), jobs(tree));
      assertThat(shown(records, tree, NODE1)).contains("success=1000");

      Files.delete(file);
      records.save(Map.of(VM, NODE1), jobs(tree));
      assertThat(shown(records, tree, NODE1)).contains("removed=1000").doesNotContain("success");
    }
  }

  @Test
  void aRunIsDueInTheTimeZoneOfItsNode() throws Exception {
    try (Tree tree = new Tree(directory, Duration.ofMinutes(1))) {
      tree.write("jobs.cfg", "vzdump: daily\n\tschedule 02:00\n\tall 1\n");
      BackupRecords first = records(tree, NODE1, "UTC");
      BackupRecords second = records(tree, NODE2, "America/New_York");
      now = Instant.parse("2026-01-10T00:00:00Z");
      second.save(Map.of(VM, NODE2), jobs(tree));
      now = Instant.parse("2026-01-10T06:00:00Z");
      assertThat(shown(first, tree, NODE2)).doesNotContain("due");
      now = Instant.parse("2026-01-10T07:05:00Z");
      assertThat(shown(first, tree, NODE2)).contains("due=" + (now.getEpochSecond() - 300));
      second.add(report("", Map.of("job-id", "daily")));
      second.save(Map.of(VM, NODE2), jobs(tree));
      now = Instant.parse("2026-01-11T03:00:00Z");
      first.save(Map.of(VM, NODE1), jobs(tree));
      assertThat(shown(first, tree, NODE1)).as("it arrived after the run").doesNotContain("due");
    }
  }

  @Test
  void aFailedJobGoesToTheMatchers() {
    Notification message = notified("no space", Map.of("job-id", "daily"));
    assertThat(message.title()).isEqualTo("backup job 'daily' on node node1 failed for guest 100");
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

  @Test
  void onlyTheNextRunOfAJobReplacesItsFailure() throws Exception {
    try (Tree tree = new Tree(directory, Duration.ofMinutes(1))) {
      tree.write("jobs.cfg", "vzdump: often\n\tschedule *:*\n\tall 1\n");
      BackupRecords records = records(tree, NODE1, "UTC");
      List<String> shown = new ArrayList<>();
      for (long due : List.of(900L, 900L, 960L)) {
        BackupReport task = report(shown.isEmpty() ? "no space" : "", Map.of("job-id", "often"));
        records.add(
            new BackupReport(task.recipients(), task.guests(), Message.EMPTY, task.log(), due));
        records.save(Map.of(VM, NODE1), jobs(tree));
        shown.add(shown(records, tree, NODE1));
      }
      assertThat(shown).map(text -> text.contains("failed=1")).containsExactly(true, true, false);
    }
  }

  @Test
  void aFailureOutlastsARestartAndALateTaskOfAnEarlierRun() throws Exception {
    try (Tree tree = new Tree(directory, Duration.ofMinutes(1))) {
      tree.write("jobs.cfg", "vzdump: often\n\tschedule *:*\n\tall 1\n");
      tree.directories("priv/health");
      tree.write(
          "priv/health/backups-node1.json",
          """
          {"guests":{},"jobs":{"often":{"schedule":"*:*","expectedSince":1,
          "last":{"end":800,"task":"","guests":7,"failed":0,"error":""}}}}
          """);
      assertThat(shown(records(tree, NODE1, "UTC"), tree, NODE1))
          .as("from 0.3.0")
          .contains("guests=7");
      int tasks = 0;
      for (long due : List.of(900L, 900L, 840L)) {
        BackupRecords restarted = records(tree, NODE1, "UTC");
        BackupReport task = report(tasks++ == 0 ? "no space" : "", Map.of("job-id", "often"));
        restarted.add(
            new BackupReport(task.recipients(), task.guests(), Message.EMPTY, task.log(), due));
        restarted.save(Map.of(VM, NODE1), jobs(tree));
        assertThat(shown(restarted, tree, NODE1)).contains("guests=" + tasks + ", failed=1");
      }
    }
  }

  @Test
  void aLongErrorIsCutBetweenCharacters() {
    String start = "x".repeat(199);
    assertThat(BackupReport.shortened(Message.verbatim(start + "💾")).text()).isEqualTo(start);
    Message fitting = Message.of("test.fitting", "{start}!", start);
    assertThat(BackupReport.shortened(fitting)).isEqualTo(fitting);
  }

  @Test
  void aResultThatIsStoredWhileTheArchivesAreListedIsKept() throws Exception {
    try (Tree tree = new Tree(directory, Duration.ofMinutes(1))) {
      AtomicReference<BackupRecords> records = new AtomicReference<>();
      archives =
          _ -> {
            now = now.plusSeconds(60);
            records.get().add(report("no space", Map.of()));
            Uninterruptible.run(records.get()::saveResults);
            return Map.of("nas", Optional.of(List.of()));
          };
      records.set(records(tree, NODE1, "UTC"));
      records.get().add(report("", Map.of()));
      records.get().save(Map.of(VM, NODE1), jobs(tree));
      assertThat(records.get().guests(NODE1).get(100).failed()).isTrue();
    }
  }

  @Test
  void onlyTheSameRunOfTheSameJobRepeatsAReport() throws Exception {
    try (Tree tree = new Tree(directory, Duration.ofMinutes(1))) {
      BackupRecords records = records(tree, NODE1, "UTC");
      records.add(ofRun("daily", 900, 0));
      records.saveResults();
      now = now.plusSeconds(500);
      records.add(report("", Map.of()));
      records.saveResults();
      assertThat(records.isRepeated(ofRun("daily", 900, 990))).isTrue();
      assertThat(records.isRepeated(ofRun("weekly", 900, 990))).isFalse();
      assertThat(records.isRepeated(ofRun("daily", 960, 990))).isFalse();
      assertThat(records.isRepeated(ofRun("daily", 900, 1100))).as("a further task").isFalse();
    }
  }

  private static BackupReport ofRun(String job, long due, long end) {
    return new BackupReport(
        BackupRecipients.of(Map.of("job-id", job)),
        List.of(new BackupReport.GuestResult(VM, "web", Message.EMPTY, 3, ARCHIVE, 1024, end)),
        Message.EMPTY,
        List.of(),
        due);
  }

  @Test
  void aDatastoresBackupCountsWhileUnmountedAndUntilItIsRemoved() throws Exception {
    Path root = Files.createDirectory(directory.resolve("ds"));
    Datastore.create(root);
    String name = "vm/100/1970-01-01T00:15:00Z";
    Datastore store = Datastore.open(root, Optional.empty());
    for (String one : List.of("vm/100/1970-01-01T00:10:00Z", name)) {
      try (BackupWriter writer = store.begin()) {
        owner().attributes().forEach(writer::attribute);
        writer.commit(BackupId.parse(one).orElseThrow());
      }
    }
    archives =
        new BackupInventory(new Storages(directory.resolve("storage.cfg"), NODE1), NODE1)::list;
    try (Tree tree = new Tree(directory, Duration.ofMinutes(1))) {
      tree.write("storage.cfg", "datastore: ds\n\tpath " + root + "\n");
      BackupRecords records = records(tree, NODE1, "Asia/Tokyo");
      records.add(
          new BackupReport(
              BackupRecipients.of(Map.of()),
              List.of(
                  new BackupReport.GuestResult(
                      VM, "web", Message.EMPTY, 3, "ds:backup/" + name, 1)),
              Message.EMPTY,
              List.of()));
      records.save(Map.of(VM, NODE1), jobs(tree));
      Files.move(root, directory.resolve("unmounted"));
      Files.createDirectory(root);
      records.save(Map.of(VM, NODE1), jobs(tree));
      assertThat(shown(records, tree, NODE1)).contains("success=1000").doesNotContain("removed");

      Files.delete(root);
      Files.move(directory.resolve("unmounted"), root);
      store.remove(BackupId.parse(name).orElseThrow());
      records.save(Map.of(VM, NODE1), jobs(tree));
      assertThat(shown(records, tree, NODE1)).contains("success=600", "removed=1000");
    }
  }

  @Test
  void theLastResultIsTheLatestEventOnAnyNodeWhateverItsClockSays() throws Exception {
    try (Tree tree = new Tree(directory, Duration.ofMinutes(1))) {
      record Attempt(NodeName node, long time, String error) {}
      for (Attempt attempt :
          List.of(
              new Attempt(NODE1, 90_000_000, ""),
              new Attempt(NODE2, 5000, "full"),
              new Attempt(NODE1, 5000, ""),
              new Attempt(NODE2, 80_000_000, "gone"),
              new Attempt(NODE1, 10, ""))) {
        now = Instant.ofEpochSecond(attempt.time());
        BackupRecords records = records(tree, attempt.node(), "UTC");
        records.add(report(attempt.error(), Map.of()));
        records.saveResults();
        BackupRecord last = records.all(List.of(NODE1, NODE2)).get(VM);
        assertThat(last.failed()).isEqualTo(!attempt.error().isEmpty());
        assertThat(last.failed() ? last.failure() : last.kept().time()).isEqualTo(attempt.time());
      }
    }
  }
}
