package org.quorate.api;

import java.util.List;
import org.quorate.model.NodeName;

/** Chooses another node for a cluster-wide method that this one cannot answer. */
@FunctionalInterface
public interface Delegation {
  Delegation NONE = _ -> List.of();

  /** The nodes that can answer, in the order to try; empty if this node answers. */
  List<NodeName> nodesFor(Method method);
}
