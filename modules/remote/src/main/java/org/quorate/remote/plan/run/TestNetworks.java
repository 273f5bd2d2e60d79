package org.quorate.remote.plan.run;

import java.io.IOException;
import java.util.List;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;

/** The isolated networks of tests, on any node. A network is named by its test and a number. */
public interface TestNetworks {
  /** The bridge of a network, the same on all nodes. */
  String bridge(String test, int network);

  /** Creates those of the networks 0 to {@code count - 1} that are missing, spanning the nodes. */
  void create(String test, int count, List<NodeName> nodes) throws IOException;

  void remove(String test, NodeName node) throws IOException;

  /**
   * Runs a readiness check once, inside the copy's networks, and throws why it did not pass.
   *
   * @param others the checks of all copies, whose addresses the prober must not use itself
   * @param resolve whether the node may look up a host name in the check
   */
  void probe(VmId copy, String check, List<String> others, boolean resolve)
      throws IOException, InterruptedException;
}
