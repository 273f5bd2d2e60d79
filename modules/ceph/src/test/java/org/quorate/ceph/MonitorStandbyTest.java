package org.quorate.ceph;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.quorate.ceph.MonitorStandby.Act;
import org.quorate.ceph.MonitorStandby.Observation;
import tools.jackson.databind.json.JsonMapper;

/** Ceph continues at the site where the cluster does. */
class MonitorStandbyTest {
  private static final Observation WELL = new Observation(true, true);
  private static final Observation ELECTS = new Observation(false, false);

  private final MonitorStandby monitor = new MonitorStandby();

  private Act looks(int times, boolean quorate, boolean stopped, Observation seen) {
    Act last = Act.NONE;
    for (int i = 0; i < times; i++) {
      assertThat(last).isEqualTo(Act.NONE);
      last = monitor.step(quorate, stopped, Optional.of(seen));
    }
    return last;
  }

  @Test
  void theSiteWithoutQuorumLeavesCephToTheOther() {
    Observation withTheTiebreakerAlone = new Observation(true, false);
    assertThat(looks(MonitorStandby.ALONE_LOOKS, false, false, withTheTiebreakerAlone))
        .isEqualTo(Act.STOP);
    assertThat(looks(50, false, true, ELECTS)).isEqualTo(Act.NONE);
    assertThat(looks(MonitorStandby.STOPPED_LOOKS, true, true, ELECTS)).isEqualTo(Act.START);
  }

  @Test
  void cephGoesOnWhenOnlyCorosyncIsAway() {
    assertThat(looks(100, false, false, WELL)).isEqualTo(Act.NONE);
    for (int i = 0; i < 100; i++) {
      assertThat(monitor.step(false, false, Optional.empty())).isEqualTo(Act.NONE);
    }
  }

  /** Shortened from Ceph 16. */
  @Test
  void aMonitorTellsWhoDecides() {
    String status =
        """
        {"name":"node4","rank":1,"quorum":[1,2],"monmap":{"stretch_mode":true,
         "tiebreaker_mon":"tiebreaker","mons":[
         {"rank":0,"name":"node1","crush_location":"{datacenter=east}"},
         {"rank":1,"name":"node4","crush_location":"{datacenter=west}"},
         {"rank":2,"name":"tiebreaker","crush_location":"{datacenter=tiebreaker}"}]}}\
        """;
    JsonMapper json = JsonMapper.shared();
    assertThat(MonitorStandby.read(json.readTree(status))).contains(new Observation(true, false));
    assertThat(MonitorStandby.read(json.readTree(status.replace("[1,2]", "[0,1,2]"))))
        .contains(WELL);
    assertThat(MonitorStandby.read(json.readTree(status.replace(":true", ":false")))).isEmpty();
    String tiebreaker =
        status.replace("{\"name\":\"node4\",\"rank\":1", "{\"name\":\"tiebreaker\",\"rank\":2");
    assertThat(MonitorStandby.read(json.readTree(tiebreaker))).as("it never stands back").isEmpty();
  }
}
