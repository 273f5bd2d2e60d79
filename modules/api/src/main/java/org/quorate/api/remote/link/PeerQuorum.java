package org.quorate.api.remote.link;

import java.util.function.BooleanSupplier;
import org.quorate.api.ApiException;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.model.Message;

/**
 * Keeps a node without quorum from answering another cluster on behalf of its own. It declines
 * before it does anything, so that {@link RemoteClient} may repeat the call at the next address.
 */
public record PeerQuorum(BooleanSupplier quorate) {
  /** The methods that any node may answer. Those of a named node have no alternative. */
  private static final String PATH = "/cluster/remote-peer/";

  private static final int UNAVAILABLE = 503;
  private static final Message NO_QUORUM =
      Message.of("remote.node-without-quorum", "the node has no quorum in its own cluster");

  /** The same methods, of which those for other clusters need quorum. */
  public MethodSet guard(MethodSet set) {
    return () -> set.methods().stream().map(this::guard).toList();
  }

  private Method guard(Method method) {
    return method.path().startsWith(PATH) ? method.guardedBy(this::require) : method;
  }

  private void require() {
    if (!quorate.getAsBoolean()) {
      throw new ApiException(UNAVAILABLE, NO_QUORUM);
    }
  }

  /** The status alone proves nothing: a proxy may send it after it has passed the request on. */
  static boolean hasDeclined(ApiException error) {
    return error.status() == UNAVAILABLE && error.message().code().equals(NO_QUORUM.code());
  }
}
