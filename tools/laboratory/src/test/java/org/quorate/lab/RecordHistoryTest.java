package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.quorate.lab.RecordHistory.Acknowledged;
import org.quorate.lab.plan.Site;

/** The checker of the suite {@code remote} finds what it is there for. */
class RecordHistoryTest {
  private final RecordHistory history = new RecordHistory();

  private void add(Site site, int second, String text) {
    history.add(Acknowledged.parse(site, Instant.ofEpochSecond(second), text));
  }

  @BeforeEach
  void threeRecords() {
    for (int number = 1; number <= 3; number++) {
      add(Site.FIRST, number, "a none 0 %d 1 0".formatted(number));
    }
  }

  @Test
  void aMigrationAndARestartLoseNothing() {
    add(Site.SECOND, 4, "a none 0 4 1 0");
    add(Site.FIRST, 5, "b a 5 6 6 0");
    assertThat(history.takeFaults()).isEmpty();
  }

  @Test
  void aBootFromAnOlderRecordIsALoss() {
    add(Site.SECOND, 4, "b a 2 3 3 0");
    assertThat(history.takeFaults()).singleElement().asString().startsWith("record 3 of boot a");
  }

  @Test
  void aFailoverMayLoseOnlyWhatFollowsItsPoint() {
    assertThat(history.giveUpAfter(Instant.ofEpochSecond(2))).isOne();
    add(Site.SECOND, 4, "b a 2 3 3 0");
    assertThat(history.takeFaults()).isEmpty();

    assertThat(history.giveUpAfter(Instant.ofEpochSecond(2))).isOne();
    add(Site.SECOND, 5, "c a 1 2 2 0");
    assertThat(history.takeFaults()).singleElement().asString().startsWith("record 2 of boot a");
  }

  @Test
  void aBootFromTheLostSitesDisksIsALoss() {
    add(Site.SECOND, 4, "b a 3 4 4 0");
    add(Site.FIRST, 5, "c a 9 10 10 0");
    assertThat(history.takeFaults()).singleElement().asString().startsWith("record 4 of boot b");
  }

  @Test
  void bothSidesOfAMigrationAreTwoWriters() {
    add(Site.SECOND, 4, "a none 0 3 1 0");
    assertThat(history.takeFaults()).singleElement().asString().startsWith("two writers");
  }

  @Test
  void aReplacedBootIsASecondWriter() {
    add(Site.SECOND, 4, "b a 3 4 4 0");
    add(Site.FIRST, 5, "a none 0 4 1 0");
    assertThat(history.takeFaults()).singleElement().asString().startsWith("two writers");
  }

  @Test
  void whatTheGuestReportsIsAFault() {
    add(Site.FIRST, 4, "a none 0 4 4 1");
    assertThat(history.takeFaults()).singleElement().asString().contains("missing or foreign");
  }
}
