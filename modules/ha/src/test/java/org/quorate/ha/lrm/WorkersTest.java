package org.quorate.ha.lrm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.ha.lrm.OneRound.ONE;
import static org.quorate.ha.lrm.OneRound.TWO;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.ServiceId;
import org.quorate.model.config.Workers;

/** Which jobs wait for each other. */
class WorkersTest {
  private final OneRound round = new OneRound();
  private LrmMemory memory = LrmMemory.initial();

  WorkersTest() {
    round.records = new HashMap<>();
    round.services = new HashMap<>();
    round.running = new HashSet<>();
  }

  /** Orders more jobs than there are workers, and returns those that begin. */
  private List<LrmCommand> order(int firstId, ServiceState state) {
    return order(firstId, 6, state);
  }

  private List<LrmCommand> order(int firstId, int count, ServiceState state) {
    for (int id = firstId; id < firstId + count; id++) {
      ServiceId sid = ServiceId.parse((id % 2 == 0 ? "vm:" : "ct:") + id);
      ServiceRecord record = ServiceRecord.of(state, ONE, "uid" + id);
      boolean moves = state == ServiceState.MIGRATE || state == ServiceState.RELOCATE;
      round.records.put(sid, moves ? record.withTarget(TWO) : record);
      round.services.put(sid, ServiceConfig.of(RequestedState.STARTED, ONE));
      if (state != ServiceState.STARTED) {
        round.running.add(sid);
      }
    }
    var done = round.after(memory);
    memory = done.memory();
    return done.commands().stream().filter(LrmCommand.Work.class::isInstance).toList();
  }

  @ParameterizedTest
  @EnumSource(names = {"MIGRATE", "RELOCATE"})
  void startsDoNotWaitForMigrations(ServiceState move) {
    assertThat(order(100, move)).hasSize(Workers.DEFAULT);
    assertThat(order(200, ServiceState.REQUEST_STOP)).isEmpty();
    assertThat(order(300, ServiceState.STARTED))
        .hasSize(Workers.DEFAULT)
        .hasOnlyElementsOfType(LrmCommand.StartGuest.class);
  }

  @Test
  void migrationsWaitForStarts() {
    assertThat(order(100, ServiceState.STARTED)).hasSize(Workers.DEFAULT);
    assertThat(order(200, ServiceState.MIGRATE)).isEmpty();
  }

  @Test
  void stopsDoNotUseUpTheMigrationsOfASmallHost() {
    round.workers = Workers.forCpus(2);
    assertThat(order(100, 1, ServiceState.REQUEST_STOP)).hasSize(1);
    assertThat(order(200, ServiceState.MIGRATE)).hasSize(2);
  }
}
