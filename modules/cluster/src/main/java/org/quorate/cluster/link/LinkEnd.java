package org.quorate.cluster.link;

import org.jspecify.annotations.Nullable;
import org.quorate.model.NodeName;

/**
 * A node on a Corosync link.
 *
 * @param connected to all other nodes
 * @param latencyMs the round-trip time to the farthest node
 */
public record LinkEnd(
    int link, NodeName node, String address, boolean connected, @Nullable Double latencyMs) {}
