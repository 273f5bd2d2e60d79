package org.quorate.api;

import org.jspecify.annotations.Nullable;
import org.quorate.model.NodeName;

/** Forwards requests to the other nodes' APIs. */
@FunctionalInterface
public interface NodeForwarder {
  /** The status of a request that was not sent. */
  int CONNECT_FAILED = 595;

  /** The status of a request that may have been executed, but has no usable answer. */
  int ANSWER_FAILED = 596;

  /**
   * Forwards a request to another node.
   *
   * @return its data, or a {@link Page}
   * @throws ApiException its error, or 595 and 596 if the request failed
   */
  @Nullable Object ask(NodeName node, Request request);
}
