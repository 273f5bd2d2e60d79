package org.quorate.api;

import org.jspecify.annotations.Nullable;
import org.quorate.model.NodeName;

/** Forwards requests to the other nodes' APIs. */
@FunctionalInterface
public interface NodeForwarder {
  /**
   * Forwards a request to another node.
   *
   * @return its data, or a {@link Page}
   * @throws ApiException its error, or 595 and 596 if the request failed
   */
  @Nullable Object ask(NodeName node, Request request);
}
