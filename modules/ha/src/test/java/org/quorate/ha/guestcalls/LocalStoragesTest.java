package org.quorate.ha.guestcalls;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.quorate.ha.impairment.Facility;
import org.quorate.ha.impairment.SensorReading;
import org.quorate.model.NodeName;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class LocalStoragesTest {
  @Test
  void anActiveStorageWorksOnlyIfItIsVerified() {
    var sensor = new LocalStorages(new LocalApi(Path.of("unused")), new NodeName("node1"));
    JsonNode rows =
        JsonMapper.shared()
            .readTree(
                """
                [{"storage": "good", "active": 1, "reachability": "reachable"},
                 {"storage": "lost", "active": 1, "reachability": "unreachable", "reason": "timeout"},
                 {"storage": "new", "active": 1, "reachability": "unknown"}]
                """);
    for (int i = 0; i < LocalStorages.UNKNOWN_READINGS_MAX; i++) {
      assertThat(sensor.reading(rows))
          .isEqualTo(
              new SensorReading(
                  Map.of(Facility.storage("lost"), "timeout"),
                  Set.of(Facility.storage("good")),
                  Set.of(Facility.storage("new")),
                  false,
                  List.of()));
    }
    assertThat(sensor.reading(rows).notes()).singleElement().asString().contains("'new'");
  }

  @Test
  void theLossOfAnUplinkDemandsANewCheck() {
    var sensor = new LocalStorages(new LocalApi(Path.of("unused")), new NodeName("node1"));
    assertThat(sensor.parameters()).doesNotContainKey("verify-age");
    assertThat(sensor.uplinkLost()).isTrue();
    assertThat(sensor.parameters()).containsKey("verify-age");
  }
}
