package org.quorate.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.LocalDateTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TimeZone;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.quorate.datastore.BootTest;
import org.quorate.model.Message;

/** Tests backup retention. */
class RetentionTest {
  private static final LocalDateTime NEWEST = LocalDateTime.of(2027, 1, 2, 18, 0);

  private static Set<String> kept(String rules, List<LocalDateTime> backups) {
    Set<String> days = new TreeSet<>();
    Retention.parse(rules).kept(backups, time -> time).stream()
        .map(LocalDateTime::toString)
        .forEach(days::add);
    return days;
  }

  @Test
  void aBackupFromAWrongClockDoesNotDisplaceTheNewestOne() {
    List<StoredFile> backups =
        Stream.of("2026_12_01", "2027_01_02", "2037_01_01")
            .map(day -> VolumeId.parse("nas:backup/vzdump-qemu-100-" + day + "-18_00_00.tar"))
            .map(id -> new StoredFile(id, Content.BACKUP, 1, 0, "", false))
            .toList();
    Map<StoredFile, String> marks = Retention.parse("keep-last=1").marks(backups, NEWEST);
    assertThat(backups).map(marks::get).containsExactly("remove", "keep", "keep");
  }

  @Test
  void anArchiveWithTextAfterItsTimeIsRenamedAndDisplacesNoOther() {
    List<StoredFile> backups =
        Stream.of("01-18_00_00.keep.tar", "02-18_00_00.tar.zst", "03-18_00_00.tar.old.tar")
            .map(end -> VolumeId.parse("nas:backup/vzdump-qemu-100-2026_12_" + end))
            .map(id -> new StoredFile(id, Content.BACKUP, 1, 0, "", false))
            .toList();
    Map<StoredFile, String> marks = Retention.parse("keep-last=1").marks(backups, NEWEST);
    assertThat(backups).map(marks::get).containsExactly("renamed", "keep", "renamed");
  }

  private static List<LocalDateTime> everyTwelveHours(int count) {
    return Stream.iterate(NEWEST, time -> time.minusHours(12)).limit(count).toList();
  }

  @Test
  void eachRuleGoesOnWhereTheShorterOneEnded() {
    assertThat(kept("keep-last=3,keep-daily=2,keep-yearly=1", everyTwelveHours(12)))
        .containsExactly(
            "2026-12-30T18:00", // the next day
            "2026-12-31T18:00", // the first day that keep-last did not touch
            "2027-01-01T18:00",
            "2027-01-02T06:00",
            "2027-01-02T18:00");
  }

  @Test
  void withoutARuleAllStay() {
    List<LocalDateTime> backups = everyTwelveHours(5);
    assertThat(kept("", backups)).hasSize(5);
    assertThat(kept("keep-all=1", backups)).hasSize(5);
    for (Retention.Rule rule : Retention.Rule.values()) {
      for (String zero : List.of("0", "00", "000000")) {
        assertThat(kept(rule.word() + "=" + zero, backups)).as("%s=%s", rule, zero).hasSize(5);
      }
    }
  }

  @Test
  void whatIsNoRuleIsRefused() {
    for (String text : new String[] {"keep-last", "keep-last=x", "last=3", "keep-last=-1"}) {
      assertThatThrownBy(() -> Retention.parse(text)).hasMessageContaining("use keep-last=3");
    }
    assertThatThrownBy(() -> Retention.parse("keep-all=1,keep-last=1"))
        .hasMessage("keep-all=1 cannot be combined with other retention options");
  }

  @Test
  void aDatastoresBackupsCountInLocalDaysAndInTheirRealOrder() {
    TimeZone before = TimeZone.getDefault();
    TimeZone.setDefault(TimeZone.getTimeZone("Europe/Paris"));
    try {
      // 23:00 and 01:00, then 02:30, 02:50 and, after the end of daylight saving time, 02:30 again.
      List<StoredFile> backups =
          Stream.of("24T21:00", "24T23:00", "25T00:30", "25T00:50", "25T01:30")
              .map(time -> VolumeId.parse("store:backup/vm/100/2026-10-" + time + ":00Z"))
              .map(id -> new StoredFile(id, Content.BACKUP, 1, 0, "", false))
              .toList();
      LocalDateTime now = LocalDateTime.of(2026, 10, 25, 2, 30);

      assertThat(backups)
          .map(Retention.parse("keep-daily=2").marks(backups, now)::get)
          .containsExactly("keep", "remove", "remove", "remove", "keep");
      assertThat(backups)
          .map(Retention.parse("keep-last=3").marks(backups, now)::get)
          .containsExactly("remove", "remove", "keep", "keep", "keep");
    } finally {
      TimeZone.setDefault(before);
    }
  }

  @Test
  void backupsThatDoNotBootLeaveTheLastOneThatMay() {
    BackupDetails failed =
        new BackupDetails(
            "",
            Optional.empty(),
            Optional.of(new BootTest(BootTest.State.FAILED, 1, 1, Message.EMPTY)),
            List.of(),
            Optional.empty());
    List<StoredFile> backups =
        Stream.of(1, 2, 3, 4)
            .map(day ->
                new StoredFile(
                    VolumeId.parse("store:backup/vm/100/2026-10-0" + day + "T00:00:00Z"),
                    Content.BACKUP,
                    1,
                    0,
                    "",
                    false,
                    day > 2 ? failed : BackupDetails.NONE))
            .toList();

    assertThat(backups)
        .map(
            Retention.parse("keep-last=1").marks(backups, LocalDateTime.of(2026, 11, 1, 0, 0))::get)
        .containsExactly("remove", "keep", "remove", "keep");
  }

  @Test
  void theLastBackupThatBootedOutlastsThoseThatCouldNotBeTested() {
    List<StoredFile> backups =
        List.of(
            tested(1, BootTest.State.PASSED),
            tested(2, BootTest.State.PASSED),
            tested(3, BootTest.State.NOT_TESTED),
            tested(4, BootTest.State.NOT_TESTED));
    assertThat(backups)
        .map(Retention.parse("keep-last=1").marks(backups, NEWEST)::get)
        .containsExactly("remove", "keep", "remove", "keep");
  }

  @Test
  void aSuspectBackupDisplacesNoOtherAndIsPrunedLikeAnyOther() {
    BackupDetails suspect =
        new BackupDetails(
            "",
            Optional.empty(),
            Optional.empty(),
            List.of(),
            Optional.empty(),
            Optional.of(Message.verbatim("missed")));
    List<StoredFile> backups =
        Stream.of(1, 2, 3, 4)
            .map(day ->
                new StoredFile(
                    VolumeId.parse("store:backup/vm/100/2026-10-0" + day + "T00:00:00Z"),
                    Content.BACKUP,
                    1,
                    0,
                    "",
                    false,
                    day == 2 || day == 3 ? suspect : BackupDetails.NONE))
            .toList();
    assertThat(backups)
        .map(Retention.parse("keep-last=2").marks(backups, NEWEST)::get)
        .containsExactly("keep", "remove", "keep", "keep");
  }

  private static StoredFile tested(int day, BootTest.State state) {
    return new StoredFile(
        VolumeId.parse("store:backup/vm/100/2026-10-0" + day + "T00:00:00Z"),
        Content.BACKUP,
        1,
        0,
        "",
        false,
        new BackupDetails(
            "",
            Optional.empty(),
            Optional.of(new BootTest(state, 1, 1, Message.EMPTY)),
            List.of(),
            Optional.empty()));
  }
}
