package org.quorate.ha.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.ha.lrm.OneRound.ONE;
import static org.quorate.ha.lrm.OneRound.TWO;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.ha.lrm.OneRound;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.GuestType;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;

class MigrationWritesTest {
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "the source locks it, MIGRATE, node1, 100.conf, true, true",
    "it arrives, MIGRATE, node2, 100.conf, false, true",
    "a backup unlocks it before its job, MIGRATE, node1, 100.conf, false, false",
    "it is unlocked after the next order, STARTED, node2, 100.conf, true, false",
    "another guest changes, MIGRATE, node2, 1000.conf, true, false"
  })
  void aRoundIsLeftOutOnlyIfAnotherFollows(
      String story, ServiceState state, String node, String file, boolean hasJob, boolean leftOut) {
    for (GuestType type : GuestType.values()) {
      OneRound round = new OneRound();
      round.records =
          Map.of(type.service(new VmId(100)), ServiceRecord.of(state, ONE, "uid").withTarget(TWO));
      NodeName self = new NodeName(node);
      String path = type.configDirectory(self) + "/" + file;
      assertThat(MigrationWrites.include(path, self, round.reading().managerStatus(), _ -> hasJob))
          .isEqualTo(leftOut);
    }
  }
}
