package org.quorate.cluster.acme.challenge;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import org.quorate.model.Message;

/** Where http-01 is answered: port 80 of all addresses, except in tests. */
public record ChallengePort(InetSocketAddress address, Filter filter) {
  public static final int HTTP = 80;

  /** The host firewall. */
  public interface Filter {
    /** Why it may keep the CA out; empty if it does not. */
    Optional<Message> obstacle() throws IOException;
  }
}
