package org.quorate.metrics.query;

import java.util.Collection;
import java.util.List;
import org.quorate.metrics.rrd.Timeframe;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.VmId;

/**
 * The other nodes, each of which has the history of what ran there. A request may block or fail.
 */
public interface MetricPeers {
  /**
   * The other members of the cluster.
   *
   * @throws Refused when the membership is unknown
   */
  List<NodeName> members();

  /** The rows that one node has of a guest. */
  List<?> guestHistory(NodeName node, VmId vmid, Timeframe frame, boolean peaks);

  /**
   * The data points of one node's last hour that are later than {@code start}, in epoch seconds.
   */
  Collection<?> lastHour(NodeName node, long start);
}
