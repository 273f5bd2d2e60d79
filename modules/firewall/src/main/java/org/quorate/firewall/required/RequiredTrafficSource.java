package org.quorate.firewall.required;

import java.util.List;
import org.quorate.firewall.rules.RequiredTraffic;
import org.quorate.model.NodeName;

/** Derives a node's own traffic from the configuration. Thread-safe. */
@FunctionalInterface
public interface RequiredTrafficSource {
  /** In a stable order. A source that cannot be read contributes what it did last time. */
  List<RequiredTraffic> of(NodeName node);
}
