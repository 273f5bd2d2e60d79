package org.quorate.api.remote.plans;

import java.io.IOException;
import java.util.Map;
import org.quorate.api.ApiException;
import org.quorate.api.Caller;
import org.quorate.api.Request;
import org.quorate.api.Verb;
import org.quorate.api.bulk.RootRequests;
import org.quorate.api.remote.link.NodeTunnels;
import org.quorate.guest.network.IsolatedLinks;
import org.quorate.model.NodeName;
import org.quorate.model.Secret;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.tree.remote.Tunnel;

/** Opens the tunnel that a node offers to the test networks of the others. */
public record TestLinkDialer(RootRequests nodes, NodeTunnels.Relay tunnels)
    implements IsolatedLinks.Dialer {
  @Override
  public Tunnel open(NodeName peer) throws IOException {
    Object ticket = nodes.call(Verb.POST, peer, RecoveryNodeMethods.LINK, Map.of());
    try {
      return tunnels.open(
          peer,
          new Request(Verb.GET, RecoveryNodeMethods.LINK, Map.of(), Caller.LOCAL_ROOT),
          Secret.of(String.valueOf(ticket)));
    } catch (ApiException refused) {
      throw new ExplainedIOException(refused.message(), refused);
    }
  }
}
