package org.quorate.ha.probe;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.quorate.ha.lrm.Remedy;
import org.quorate.ha.probe.RemoteActions.PastAction;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/** The actions of other nodes age by this node's own clock. */
class RemoteActionsTest {
  private static final NodeName OTHER = new NodeName("node2");
  private static final ServiceId GUEST = ServiceId.parse("vm:100");

  private final RemoteActions elsewhere = new RemoteActions();

  private void see(long ageMs, long nowMs) {
    elsewhere.see(OTHER, List.of(new PastAction(GUEST, Remedy.RESTART, ageMs)), nowMs);
  }

  private long atMs() {
    return elsewhere.actions().getFirst().atMs();
  }

  @Test
  void anActionIsAsOldAsItWasShownAndGrowsOlderWhenNothingNewIsShown() {
    see(75_000, 1_000_000);
    assertThat(atMs()).isEqualTo(925_000);
    see(75_000, 1_200_000);
    assertThat(atMs()).as("the node went away").isEqualTo(925_000);
    see(110_000, 1_035_000);
    assertThat(atMs()).isEqualTo(925_000);
    elsewhere.see(OTHER, List.of(), 1_300_000);
    assertThat(elsewhere.actions()).isEmpty();
  }
}
