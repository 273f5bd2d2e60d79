package org.quorate.corosync.renewal;

import java.util.Set;
import org.quorate.corosync.conf.CorosyncConf;
import org.quorate.model.NodeName;

/**
 * What another node of the cluster answered, whose certificate proved its name.
 *
 * @param nodeId its number in Corosync
 * @param quorate whether its Corosync has quorum
 * @param members node ids in its quorum membership; empty while its Corosync does not run
 * @param conf the corosync.conf that its Corosync reads
 */
public record NodeReport(
    NodeName node, int nodeId, boolean quorate, Set<Integer> members, CorosyncConf conf) {
  public NodeReport {
    members = Set.copyOf(members);
  }

  long version() {
    return conf.configVersion();
  }
}
