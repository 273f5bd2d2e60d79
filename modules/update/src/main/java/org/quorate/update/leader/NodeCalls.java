package org.quorate.update.leader;

import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The requests that an update sends to the nodes. Each failure is an {@link IOException}. */
public interface NodeCalls {
  /** The response to {@code GET /nodes/NODE/PATH}. */
  @Nullable Object get(String node, String path, Map<String, String> parameters) throws IOException;

  /** The response to {@code POST /nodes/NODE/PATH}. */
  @Nullable Object post(String node, String path, Map<String, String> parameters)
      throws IOException;
}
