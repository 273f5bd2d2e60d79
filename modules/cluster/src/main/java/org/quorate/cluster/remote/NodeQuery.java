package org.quorate.cluster.remote;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.quorate.model.NodeName;

/** Fetches one kind of report from another node. It changes nothing there. */
@FunctionalInterface
public interface NodeQuery {
  /**
   * Returns the decoded JSON of the report.
   *
   * @throws IOException if the node is unreachable or answers with an error
   */
  @Nullable Object ask(NodeName node) throws IOException;
}
