package org.quorate.api.qemu;

import java.util.Optional;
import org.quorate.cluster.status.StartQuorum;
import org.quorate.guest.Quorum;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;

/** Provides the decision of {@link StartQuorum} to the guests. */
public record ClusterFsQuorum(StartQuorum quorum) implements Quorum {
  @Override
  public View look() {
    StartQuorum.View view = quorum.look();
    State state =
        switch (view.state()) {
          case PRESENT -> State.PRESENT;
          case SETTLING -> State.SETTLING;
          case MISSING -> State.MISSING;
        };
    return new View(state, view.because());
  }

  @Override
  public Optional<NodeName> runsOn(VmId vmid) {
    return quorum.runsOn(vmid);
  }
}
