package org.quorate.api.remote.link;

import java.io.IOException;
import org.quorate.api.Request;
import org.quorate.model.NodeName;

/** Finds what serves a tunnel that another cluster requests. */
@FunctionalInterface
public interface TunnelOpener {
  TunnelOpener NONE =
      (node, _) -> {
        throw new IOException("node " + node + " offers no tunnels");
      };

  /** Counts against the limits until it is closed. */
  interface Backend extends AutoCloseable {
    void serve(FramedTunnel tunnel) throws IOException, InterruptedException;

    @Override
    void close();
  }

  /**
   * @param request authenticated, with the parameter {@code ticket}
   */
  Backend open(NodeName node, Request request) throws IOException;
}
