package org.quorate.cluster.status;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import org.quorate.clusterfs.client.status.GuestState;
import org.quorate.model.VmId;

/** The guests of this node as they are now. */
@FunctionalInterface
public interface GuestStates {
  /**
   * Those that are not simply stopped.
   *
   * @return {@code status}, and what is known of {@code cpu} (fraction of its cores), {@code mem}
   *     (bytes), {@code uptime} (seconds), and the keys of {@link GuestState}
   */
  Map<VmId, Map<String, Object>> now() throws IOException, InterruptedException;

  /**
   * A cheap value that differs after a change of state that does not wake the publisher; empty if
   * unknown.
   */
  default Optional<Object> polledState() {
    return Optional.empty();
  }
}
