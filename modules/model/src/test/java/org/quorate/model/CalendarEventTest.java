package org.quorate.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when jobs run next; 19 December 2026 is a Saturday. */
class CalendarEventTest {
  private static final LocalDateTime NOW = LocalDateTime.of(2026, 12, 19, 18, 7, 30);

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          */15                   | 2026-12-19T18:15
          0/5                    | 2026-12-19T18:10
          *:00                   | 2026-12-19T19:00
          *                      | 2026-12-19T18:08
          02:00                  | 2026-12-20T02:00
          mon..fri 02:00         | 2026-12-21T02:00
          sat..mon 18:00         | 2026-12-20T18:00
          Sunday,wed 22:30       | 2026-12-20T22:30
          mon..fri 8..17,22:0/15 | 2026-12-21T08:00
          sat 12,18:5/20         | 2026-12-19T18:25
          sat *-1..7 15:00       | 2027-01-02T15:00
          *-05                   | 2027-01-05T00:00
          2028-02-29 23:59:00    | 2028-02-29T23:59
          *-2-29                 | 2028-02-29T00:00
          daily                  | 2026-12-20T00:00
          monthly                | 2027-01-01T00:00
          quarterly              | 2027-01-01T00:00
          02:00:30               | 2026-12-20T02:00:30
          *:*:0/20               | 2026-12-19T18:07:40
          18:07:10,30            | 2026-12-20T18:07:10
          *:7:15                 | 2026-12-19T19:07:15
          12/2:30                | 2026-12-19T18:30
          """)
  void theNextTimeIsFound(String text, LocalDateTime next) {
    assertThat(CalendarEvent.parse(text).after(NOW)).contains(next);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          02:00 UTC        | 2026-12-20T11:00
          daily utc        | 2026-12-20T09:00
          sat 20:00:05 UTC | 2026-12-20T05:00:05
          sun UTC          | 2026-12-20T09:00
          02:00            | 2026-12-20T02:00
          """)
  void utcIsIndependentOfTheHostsZone(String text, LocalDateTime next) {
    ZoneId tokyo = ZoneId.of("Asia/Tokyo");
    assertThat(CalendarEvent.parse(text).after(NOW, tokyo)).contains(next);
    assertThat(CalendarEvent.parse(text).after(NOW.atZone(tokyo).toInstant(), tokyo))
        .contains(next.atZone(tokyo).toInstant());
  }

  @ParameterizedTest
  @ValueSource(strings = {"*/15", "*/15 UTC", "01:15 UTC", "02:30", "*:*:30 UTC"})
  void theNextTimeIsLaterAlsoWhenTheClockChanges(String text) {
    ZoneId berlin = ZoneId.of("Europe/Berlin");
    CalendarEvent event = CalendarEvent.parse(text);
    for (String change : new String[] {"2026-10-25T01:00:00Z", "2026-03-29T01:00:00Z"}) {
      for (int minute = -90; minute < 90; minute += 7) {
        Instant now = Instant.parse(change).plusSeconds(60L * minute);
        LocalDateTime local = LocalDateTime.ofInstant(now, berlin);
        assertThat(event.after(now, berlin).orElseThrow()).isAfter(now);
        assertThat(event.after(local, berlin).orElseThrow()).isAfter(local);
      }
    }
  }

  @Test
  void whatIsOverNeverComes() {
    assertThat(CalendarEvent.parse("2020-01-01 00:00").after(NOW)).isEmpty();
    assertThat(CalendarEvent.parse("*-2-30").after(NOW)).isEmpty();
    assertThat(CalendarEvent.parse("23:59").after(LocalDateTime.of(2026, 12, 31, 23, 59)))
        .contains(LocalDateTime.of(2027, 1, 1, 23, 59));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "25:00",
        "12:60",
        "mon..",
        "foo 02:00",
        "mon 02:00 x",
        "*/0",
        "5..3",
        "1-2-3-4",
        "a:b",
        "02:00:60",
        "UTC",
        "UTC 02:00",
        "02:00 UTC UTC",
        "-",
        "99999999999",
        "monkey"
      })
  void whatNamesNoTimeIsRefused(String text) {
    assertThatThrownBy(() -> CalendarEvent.parse(text))
        .isInstanceOf(InvalidInput.class)
        .hasMessageContaining("is not a valid schedule");
  }
}
