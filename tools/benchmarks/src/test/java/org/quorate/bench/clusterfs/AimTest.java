package org.quorate.bench.clusterfs;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.bench.node.Measure;

class AimTest {
  @ParameterizedTest
  @CsvSource({
    "write,1,1,0.13,true",
    "write,1,99999,0.12,false",
    "create,8,1,0.05,true",
    "create,8,99999,0,false",
    "read,1,18000,0,true",
    "read,8,17999,1,false"
  })
  void changesAreComparedWithCorosyncAndReadsWithARate(
      String what, int writers, long perSecond, double share, boolean reached) {
    Measure measure = new Measure(what, writers, perSecond, 0, 1_000_000_000, 1, 1, 1);
    assertThat(Aim.of(measure, share).reached()).isEqualTo(reached);
  }

  @Test
  void aRoundIsFromItsFirstChangeOfModeToInStep() {
    assertThat(
            SyncLog.secondsOfLastRound(
                List.of(
                    "10:00:00.000 INFO  Engine: pve_dcdb_v1: START -> START_SYNC with 3 members",
                    "10:00:00.100 INFO  Engine: pve_kvstore_v1: START -> SYNCED with 3 members",
                    "10:00:01.250 INFO  Engine: pve_dcdb_v1: UPDATE -> SYNCED with 3 members")))
        .isEqualTo(1.25);
    assertThat(SyncLog.secondsOfLastRound(List.of())).isZero();
  }
}
