package org.quorate.cluster.acme.challenge;

import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.function.Supplier;
import org.quorate.model.Message;

/**
 * Where http-01 is answered: port 80 of all addresses, except in tests.
 *
 * @param filter says why the host firewall may keep the CA out; empty if it does not
 */
public record ChallengePort(InetSocketAddress address, Supplier<Optional<Message>> filter) {
  public static final int HTTP = 80;
}
