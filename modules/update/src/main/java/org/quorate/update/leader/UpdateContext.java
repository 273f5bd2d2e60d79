package org.quorate.update.leader;

import org.quorate.ceph.CephNode;
import org.quorate.ha.manage.live.Evacuation;
import org.quorate.health.checks.ClusterFacts;
import org.quorate.health.run.HealthMonitor;
import org.quorate.model.NodeName;

/**
 * What planning and leading an update need of the node and the cluster.
 *
 * @param ha queues commands for the HA manager
 */
public record UpdateContext(
    NodeName node,
    ClusterFacts cluster,
    HealthMonitor health,
    NodeCalls nodes,
    org.quorate.ha.manage.commands.CrmCommands ha,
    Evacuation evacuation,
    CephNode ceph) {}
