package org.quorate.api;

import java.util.Optional;
import org.quorate.model.NodeName;

/** Chooses another node for a cluster-wide method that this one cannot answer. */
@FunctionalInterface
public interface Delegation {
  Delegation NONE = _ -> Optional.empty();

  /** Empty if this node answers. */
  Optional<NodeName> nodeFor(Method method);
}
