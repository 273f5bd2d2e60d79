package org.quorate.ha.explain;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Field;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.quorate.ha.impairment.FaultTexts;
import org.quorate.ha.impairment.ResetTexts;
import org.quorate.ha.impairment.SensorTexts;
import org.quorate.ha.impairment.StayReason;
import org.quorate.ha.probe.ProbeReasons;
import org.quorate.ha.profile.ProfileReasons;
import org.quorate.ha.text.TextFormats;
import org.quorate.ha.watchdog.WatchdogState;
import org.quorate.model.Message;
import org.quorate.model.NodeName;

/** Sentences that nodes publish as text get their codes back. */
class PublishedTextsTest {
  @Test
  void noFormatHidesAnother() throws IllegalAccessException {
    readsBack(DecisionFormats.class, DecisionFormats::parse);
    readsBack(SensorTexts.class, SensorTexts::parse);
    readsBack(FaultTexts.class, FaultTexts::parse);
    readsBack(ResetTexts.class, ResetTexts::parse);
    readsBack(ProbeReasons.class, ProbeReasons::parse);
    readsBack(ProfileReasons.class, ProfileReasons::parse);
  }

  private static void readsBack(Class<?> owner, Function<String, Message> parse)
      throws IllegalAccessException {
    List<Field> formats =
        Stream.of(owner.getDeclaredFields())
            .filter(field -> field.getType() == TextFormats.Format.class)
            .toList();
    assertThat(formats).isNotEmpty();
    for (Field field : formats) {
      field.setAccessible(true);
      Message written = ((TextFormats.Format) field.get(null)).message("vm:1", "b", "c", "d");
      assertThat(parse.apply(written.text())).isEqualTo(written);
      for (int end = 0; end < written.text().length(); end++) {
        String cut = written.text().substring(0, end);
        assertThat(parse.apply(cut).text()).isEqualTo(cut);
      }
    }
  }

  @Test
  void nestedSentencesHaveCodesToo() {
    Message moved =
        DecisionFormats.parse(
            "requested to migrate to n2, because n1 has no uplink on bridge 'vmbr0'");
    assertThat(moved.arguments()).containsEntry("fault", FaultTexts.UPLINK.message("vmbr0"));
    String published = "armed by CRM and LRM, 9 s left, softdog; profile fast, configured";
    Message line = WatchdogState.line(new NodeName("n1"), published);
    assertThat(line.text()).isEqualTo("n1 (" + published + ")");
    assertThat(line.arguments().get("state")).extracting("code").isEqualTo("watchdog.armed");
    assertThat(line.arguments())
        .containsEntry(
            "profile", Message.verbatim("fast").then(", ", ProfileReasons.CONFIGURED.message()));
    Message busy = StayReason.BUSY.message();
    assertThat(ResetTexts.parse("vm:1 cannot leave: " + busy).arguments())
        .containsEntry("why", busy);
  }

  @Test
  void anUnknownSentenceStaysAsItIs() {
    String newer = "stopped by a manual command of root";
    assertThat(DecisionFormats.parse(newer)).isEqualTo(Message.verbatim(newer));
  }
}
