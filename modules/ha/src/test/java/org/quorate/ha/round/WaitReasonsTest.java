package org.quorate.ha.round;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.quorate.ha.status.StartReport;
import org.quorate.model.Message;
import org.quorate.model.ServiceId;

/** Which reasons of a waiting guest are logged. */
class WaitReasonsTest {
  private static final ServiceId VM = ServiceId.parse("vm:100");

  private final WaitReasons reasons = new WaitReasons();

  private Map<ServiceId, String> waits(String why) {
    Map<ServiceId, String> texts = new HashMap<>();
    reasons
        .news(new StartReport(Map.of(VM, Message.verbatim(why)), Set.of(VM), Set.of(), false))
        .forEach((sid, reason) -> texts.put(sid, reason.text()));
    return texts;
  }

  @Test
  void eachReasonIsLoggedOnceInAWait() {
    assertThat(waits("no API")).containsEntry(VM, "no API");
    assertThat(waits("no storage")).containsEntry(VM, "no storage");
    assertThat(waits("no storage")).isEmpty();
    assertThat(waits("no API")).isEmpty();
    assertThat(reasons.news(StartReport.EMPTY)).isEmpty();
    assertThat(waits("no storage")).containsEntry(VM, "no storage");
  }

  @Test
  void aChangingFigureDoesNotFloodTheLog() {
    assertThat(IntStream.range(0, 50).filter(free -> !waits(free + " MiB free").isEmpty()))
        .hasSize(WaitReasons.LOGGED_MAX);
  }
}
