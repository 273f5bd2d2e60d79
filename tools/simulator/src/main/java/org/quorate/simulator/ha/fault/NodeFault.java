package org.quorate.simulator.ha.fault;

import org.quorate.model.NodeName;

/** A fault that is confined to one node. */
public interface NodeFault extends Fault {
  NodeName node();
}
