package org.quorate.ha.lrm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.ha.lrm.OneRound.ONE;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.ServiceId;

/** An order waits while the input that it depends on is unknown. */
class UnreadableInputTest {
  @ParameterizedTest
  @CsvSource({"vm:100,false,true", "ct:100,true,true", "vm:100,true,false", "ct:100,false,false"})
  void anOrderIsNeitherBegunNorReportedAsFailed(
      String service, boolean maintenance, boolean resourcesInvalid) {
    ServiceId sid = ServiceId.parse(service);
    var services = Map.of(sid, ServiceConfig.of(RequestedState.STOPPED, ONE));
    OneRound round = new OneRound();
    round.records = Map.of(sid, ServiceRecord.of(ServiceState.REQUEST_STOP, ONE, "uid"));
    round.running = Set.of(sid);
    round.maintenance = maintenance;
    round.services = resourcesInvalid ? null : services;
    round.fresh = resourcesInvalid;

    LrmMemory memory = round.after(round.after(LrmMemory.initial()).memory()).memory();
    assertThat(memory.results()).isEmpty();
    assertThat(memory.running()).isEmpty();

    round.services = services;
    round.fresh = true;
    assertThat(round.after(memory).commands())
        .hasAtLeastOneElementOfType(LrmCommand.StopGuest.class);
  }

  private static OneRound started(ServiceId sid) {
    OneRound round = new OneRound();
    round.records = Map.of(sid, ServiceRecord.of(ServiceState.STARTED, ONE, "uid"));
    round.services = Map.of(sid, ServiceConfig.of(RequestedState.STARTED, ONE));
    return round;
  }

  @ParameterizedTest
  @CsvSource({"vm:100", "ct:100"})
  void aFailedStartKeepsItsRestarts(String service) {
    ServiceId sid = ServiceId.parse(service);
    OneRound round = started(sid);
    LrmMemory memory = round.after(LrmMemory.initial()).memory();
    round.finished = List.of(new FinishedJob(memory.running().get(sid), false));
    round.services = null;
    assertThat(round.after(memory).memory().results()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"vm:100", "ct:100"})
  void aNodeThatPowersOffStopsItsGuests(String service) {
    ServiceId sid = ServiceId.parse(service);
    OneRound round = started(sid);
    round.running = Set.of(sid);
    LrmMemory memory = round.after(LrmMemory.initial()).memory();
    round.services = null;
    round.shutdown =
        new ShutdownRequest(
            ShutdownRequest.Kind.POWER_OFF_NODE, ShutdownRequest.Policy.CONDITIONAL);
    assertThat(round.after(memory).commands())
        .hasAtLeastOneElementOfType(LrmCommand.StopGuest.class);
  }
}
