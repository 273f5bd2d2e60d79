package org.quorate.ha;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceState;

/** HA leaves a guest alone while it is backed up, cloned or migrated, and nothing fails. */
class LockedGuestStoryTest {
  private final Stage stage = new Stage("node1", "node2", "node3");

  @BeforeEach
  void aGuestThatIsLocked() {
    stage.rechecks = true;
    stage.service("vm:100", "node2", RequestedState.STARTED);
    stage.locked.add(Stage.sid("vm:100"));
  }

  private void unlock() {
    stage.locked.clear();
    stage.rounds(2);
  }

  @Test
  void itsStartWaitsAndDoesNotCountAsFailed() {
    stage.rounds(10);
    assertThat(stage.runs("vm:100", "node2")).isFalse();
    assertThat(stage.state("vm:100")).isEqualTo(ServiceState.STARTED);
    assertThat(stage.record("vm:100").failedNodes()).isEmpty();
    unlock();
    assertThat(stage.runs("vm:100", "node2")).isTrue();
  }

  @Test
  void itsStopAndItsMoveWaitToo() {
    unlock();
    stage.locked.add(Stage.sid("vm:100"));
    stage.queue.add("migrate vm:100 node3");
    stage.rounds(5);
    assertThat(stage.runs("vm:100", "node2")).isTrue();
    unlock();
    assertThat(stage.runs("vm:100", "node3")).isTrue();

    stage.locked.add(Stage.sid("vm:100"));
    stage.request("vm:100", RequestedState.STOPPED);
    stage.rounds(5);
    assertThat(stage.runs("vm:100", "node3")).isTrue();
    assertThat(stage.state("vm:100")).isEqualTo(ServiceState.REQUEST_STOP);
    unlock();
    assertThat(stage.runs("vm:100", "node3")).isFalse();
  }

  @Test
  void onlyAStopByForceIsMeantToBreakTheOperation() {
    unlock();
    stage.locked.add(Stage.sid("vm:100"));
    stage.queue.add("stop vm:100 0");
    stage.rounds(3);
    assertThat(stage.runs("vm:100", "node2")).isFalse();
  }

  @Test
  void aSilentGuestIsNotRestartedUnderABackup() {
    unlock();
    stage.locked.add(Stage.sid("vm:100"));
    stage.unhealthy.put(Stage.sid("vm:100"), org.quorate.ha.lrm.Remedy.RESTART);
    stage.rounds(3);
    assertThat(stage.told).noneMatch(line -> line.contains("unhealthy"));
  }
}
