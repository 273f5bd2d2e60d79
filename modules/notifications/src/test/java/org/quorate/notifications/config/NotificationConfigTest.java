package org.quorate.notifications.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.notifications.Fixture.event;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.model.config.Section;
import org.quorate.model.config.SectionConfig;
import org.quorate.notifications.Fixture;
import org.quorate.notifications.match.FieldRule;
import org.quorate.testing.Seeds;

/** Matchers select targets, and a mistake in the file affects only its own section. */
class NotificationConfigTest {
  private static final String FILE =
      """
      gotify: push
      \tserver http://127.0.0.1

      smtp: relay
      \tserver 127.0.0.1
      \tport 25
      \tfrom-address q@example.org
      \tmailto a@example.org
      \tmailto-user ann@pve

      webhook: hook
      \turl http://127.0.0.1/{{ url-encode title }}
      \tmethod post
      \theader name=A,value=Yg==

      matcher: trouble
      \tmatch-field exact:type=fencing,replication
      \tmatch-field regex:hostname=^node[0-9]+$
      \tmatch-severity warning,error
      \tmatch-calendar sun,mon-wed 9:30-17
      \ttarget relay
      \ttarget push
      \ttarget mail-to-root
      """;

  private static NotificationConfig parse(String text) {
    return new NotificationConfig(SectionConfig.parse(text));
  }

  private static List<String> route(String text) {
    return parse(text).route(event("a", "b"), ZoneOffset.UTC).stream().map(Section::id).toList();
  }

  @Test
  void eachTargetIsSelectedOnceWhateverTheLineEnds(@TempDir Path dir) throws IOException {
    try (Fixture site = new Fixture(dir)) {
      for (String text : List.of(FILE, "\uFEFF" + FILE.replace("\n", "\r\n"))) {
        Files.writeString(dir.resolve(NotificationConfig.FILE), text);
        NotificationConfig config = NotificationConfig.read(site.tree);
        assertThat(config.route(event("a", "b"), ZoneOffset.UTC))
            .extracting(Section::id)
            .containsExactly("mail-to-root", "push", "relay");
        assertThat(config.notices()).isEmpty();
      }
    }
  }

  @Test
  void anInvalidSectionDisablesOnlyItself() {
    String text =
        FILE
            + "\nmatcher: bad\n\tmatch-field regex:a=(\n\ttarget hook\n\ttarget lost\n\npager: new\n";
    assertThat(route(text)).isEqualTo(route(FILE));
    assertThat(parse(text).notices().toString())
        .contains("matcher 'bad' is not used", "pager 'new'");
  }

  @Test
  void aDisabledTargetIsNotSelected() {
    assertThat(route(FILE.replace("\tport", "\tdisable true\n\tport")))
        .containsExactly("mail-to-root", "push");
  }

  /** The event is an error of type fencing on node1, on a Monday at 10:00. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          true  | comment no rules
          false | disable 1
          false | invert-match true
          true  | match-field exact:type=vzdump, fencing
          false | match-field exact:type=fenc
          true  | match-field regex:type=enc
          false | match-field regex:job-id=.*
          true  | match-field regex:job-id=.*;invert-match true
          false | match-severity info,notice,unknown
          false | match-severity error;match-severity info
          true  | match-severity error;match-severity info;mode any
          false | match-severity info;match-calendar 0-1;mode any
          true  | match-calendar 10-12
          false | match-calendar 8-10
          true  | match-calendar 8:00-10:01
          true  | match-calendar sat-mon 0-24
          false | match-calendar sun,tue-wed,fri 9-17
          true  | match-calendar sun 22-11
          false | match-calendar mon 22-11
          false | match-calendar 9-25
          """)
  void rules(boolean matches, String rules) {
    assertThat(
            route(
                "matcher: default-matcher\n\ttarget mail-to-root\n\t" + rules.replace(";", "\n\t")))
        .hasSize(matches ? 1 : 0);
  }

  @Test
  void theCalendarUsesTheNodesTimeZone() {
    assertThat(parse(FILE).route(event("a", "b"), ZoneOffset.ofHours(9)))
        .extracting(Section::id)
        .containsExactly("mail-to-root");
  }

  @Test
  void anExpensiveExpressionEnds() {
    assertThat(FieldRule.parse("regex:a=(.*a){30}b").matches(Map.of("a", "a".repeat(60))))
        .isFalse();
  }

  @Test
  void damagedFilesNeverThrow() {
    List<String> pieces =
        List.of(
            "",
            "\n",
            "\t",
            "\r",
            "\0",
            " ",
            ",",
            "=",
            ":",
            "-",
            "{{",
            "}}",
            "(",
            "[",
            "\\",
            "@",
            "99999999999",
            "\uD83D",
            "\uFEFF",
            "é");
    for (int seed = 0; seed < Seeds.repetitions(400, 1500); seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      StringBuilder text = new StringBuilder(FILE);
      for (int edit = 0; edit < 6; edit++) {
        int at = random.nextInt(text.length());
        text.replace(at, at + random.nextInt(3), pieces.get(random.nextInt(pieces.size())));
      }
      org.assertj.core.api.Assertions.assertThatCode(
              () -> {
                assertThat(route(text.toString())).doesNotHaveDuplicates();
                assertThat(parse(text.toString()).notices()).doesNotContainNull();
              })
          .as("seed %d", seed)
          .doesNotThrowAnyException();
    }
  }
}
