package org.quorate.guest.bulk.action;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;

class MovedGuestsTest {
  @ParameterizedTest
  @CsvSource({
    "VM 100: started, 0",
    "CT 100 already running, 0",
    "VM 100: shut down after 3 s, 0",
    "VM 100 did not shut down within 9 s: stopped by force, 0",
    "VM 100: paused, 0",
    "VM 100: suspended to disk, 0",
    "CT 100: requested HA stop, 0",
    "VM 100: starting, 1",
    "VM 100 did not shut down within 9 s: wait longer or stop it, 1",
    "VM 1000: started, 1",
    "VM 100 no longer runs on this node, 1"
  })
  void aGuestWithoutAResultIsFollowedOnce(String line, int missed) {
    MovedGuests guests = new MovedGuests(Map.of(new VmId(100), new NodeName("node1")));
    guests.read("node1: " + line);
    Map<VmId, NodeName> moved = Map.of(new VmId(100), new NodeName("node2"));
    assertThat(guests.missed(moved)).hasSize(missed);
    assertThat(guests.missed(moved)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "VM 100: shut down after 3 s, node2, true",
    "VM 100 did not shut down within 9 s: wait longer or stop it, node2, false",
    "'VM 100: requested HA stop|the action failed for guest 100, 101: see the warnings', node2, false",
    "VM 100: requested HA stop|VM 101: requested HA stop, node1, false"
  })
  void aNodesFailureIsExcusedOnlyByGuestsThatHaveLeftIt(
      String lines, NodeName placeOf101, boolean excused) {
    NodeName node = new NodeName("node1");
    MovedGuests guests = new MovedGuests(Map.of(new VmId(100), node, new VmId(101), node));
    for (String line : lines.split("\\|", -1)) {
      guests.read("node1: " + line);
    }
    assertThat(guests.excuse(node, Map.of(new VmId(100), node, new VmId(101), placeOf101)))
        .isEqualTo(excused);
  }
}
