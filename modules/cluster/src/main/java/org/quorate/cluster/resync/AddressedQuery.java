package org.quorate.cluster.resync;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.quorate.model.NodeName;

/** Fetches a node's {@link MemberConfiguration} report from one of its possible addresses. */
@FunctionalInterface
public interface AddressedQuery {
  /**
   * Returns the decoded JSON of the report.
   *
   * @param host an address or a name
   * @throws IOException if the node is unreachable there or answers with an error
   */
  @Nullable Object ask(String host, NodeName node) throws IOException;
}
