package org.quorate.guest.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.quorate.model.VmId;

class TopologyTest {
  private static final Topology BEFORE =
      new Topology(
          Map.of(
              "vmbr0",
              link("2", ""),
              "tap100i0",
              link("3", "vmbr0"),
              "veth200i1",
              link("4", "vmbr0")));

  private static Topology.Link link(String index, String master) {
    return new Topology.Link(index, master, false, false, false);
  }

  @Test
  void aNewOrUnpluggedPortConcernsOnlyItsGuest() {
    Topology now =
        new Topology(
            Map.of(
                "vmbr0",
                link("2", ""),
                "tap100i0",
                link("3", "vmbr0"),
                "veth200i1",
                link("4", ""),
                "tap101i0",
                link("5", "vmbr0")));
    assertThat(now.guestsChangedSince(BEFORE)).contains(Set.of(new VmId(101), new VmId(200)));
  }

  @Test
  void aRecreatedBridgeConcernsAllGuests() {
    Topology now = new Topology(Map.of("vmbr0", link("9", ""), "tap100i0", link("3", "vmbr0")));
    assertThat(now.guestsChangedSince(BEFORE)).isEmpty();
  }
}
