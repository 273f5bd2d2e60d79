package org.quorate.api.cluster;

import org.jspecify.annotations.Nullable;
import org.quorate.api.Request;
import org.quorate.model.NodeName;

/** The way to one node's API where it is supposed to be. */
@FunctionalInterface
public interface NodeAt {
  /**
   * Asks it.
   *
   * @param host an address or a name
   * @throws org.quorate.api.ApiException when the node does not answer there, or refuses
   */
  @Nullable Object ask(String host, NodeName node, Request request);
}
