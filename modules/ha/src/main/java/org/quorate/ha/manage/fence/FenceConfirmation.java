package org.quorate.ha.manage.fence;

import org.quorate.model.NodeName;

/** An administrator has confirmed that the node is powered off. */
public record FenceConfirmation(NodeName node, boolean confirmed) {}
