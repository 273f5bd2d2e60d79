package org.quorate.storage.download;

import java.io.IOException;
import java.net.InetAddress;
import java.util.Optional;
import org.quorate.model.Message;

/** Decides which addresses a download may connect to. */
@FunctionalInterface
public interface AddressGuard {
  /** Refuses the {@link ForbiddenAddresses}, with the interfaces that the node has at the time. */
  AddressGuard THIS_NODE = address -> ForbiddenAddresses.ofThisNode().refusal(address);

  /** Why the address is refused; empty if it is allowed. */
  Optional<Message> refusal(InetAddress address) throws IOException;
}
