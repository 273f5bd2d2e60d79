package org.quorate.ha.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.quorate.ha.status.StartReport;
import org.quorate.model.Message;
import org.quorate.model.ServiceId;
import org.quorate.testing.Seeds;

/** The status value about guests that cannot start. */
class StartReportJsonTest {
  private static final int STATUS_VALUE_MAX = 32 << 10;

  private static Optional<StartReport> parse(String text) {
    return StartReportJson.parse(text.getBytes(StandardCharsets.UTF_8));
  }

  @Test
  void whatIsShownIsReadAgain() {
    ServiceId one = ServiceId.parse("vm:100");
    ServiceId two = ServiceId.parse("vm:101");
    StartReport report =
        new StartReport(
            Map.of(
                one,
                Message.of("a.b", "storage \"{id}\"", "nås"),
                two,
                Message.verbatim("no code")),
            Set.of(one),
            Set.of(ServiceId.parse("vm:102")),
            true);
    assertThat(parse(StartReportJson.text(report))).contains(report);
  }

  @Test
  void aThousandGuestsWithReasonsOfTheirOwnFit() {
    Map<ServiceId, Message> obstacles = new HashMap<>();
    for (int id = 1000; id < 2000; id++) {
      obstacles.put(
          ServiceId.parse("vm:" + id),
          Message.of("a.b", "volume 'nas:{id}/vm-{id}-disk-0.qcow2' does not exist", id));
    }
    String text =
        StartReportJson.text(new StartReport(obstacles, obstacles.keySet(), Set.of(), false));
    assertThat(text.length()).isLessThan(STATUS_VALUE_MAX);
    assertThat(parse(text).orElseThrow().obstacles()).hasSize(1000);
  }

  @Test
  void damagedValuesAreIgnored() {
    String whole =
        StartReportJson.text(
            new StartReport(
                Map.of(ServiceId.parse("vm:100"), Message.verbatim("x")),
                Set.of(),
                Set.of(),
                false));
    Random random = new Random(Seeds.ofRun());
    for (int i = 0; i < 2_000; i++) {
      StringBuilder text = new StringBuilder(whole);
      text.setCharAt(random.nextInt(text.length()), "{}[]\":,0x".charAt(random.nextInt(9)));
      assertThat(parse(text.toString())).as(Seeds.replay(getClass())).isNotNull();
    }
    assertThat(parse("{\"waiting\":[{}]}")).isEmpty();
    assertThat(parse("[]")).isEmpty();
  }

  @Test
  void anOutageOfThousandsOfGuestsKeepsThoseThatWaitHere() {
    Map<ServiceId, Message> obstacles = new HashMap<>();
    Set<ServiceId> waiting = new HashSet<>();
    for (int id = 1000; id < 6000; id++) {
      ServiceId sid = ServiceId.parse("vm:" + id);
      obstacles.put(sid, Message.verbatim("storage \"nas%d\" is offline".formatted(id)));
      if (id % 16 == 0) {
        waiting.add(sid);
      }
    }

    String text = StartReportJson.text(new StartReport(obstacles, waiting, Set.of(), false));

    assertThat(text.length()).isLessThan(STATUS_VALUE_MAX);
    StartReport read = parse(text).orElseThrow();
    assertThat(read.waiting()).isEqualTo(waiting);
    assertThat(read.obstacles().keySet()).containsAll(waiting).hasSizeGreaterThan(1000);
  }
}
