package org.quorate.cluster.membership;

import java.io.IOException;
import org.quorate.cluster.pki.Fingerprint;

/** The certificate of a future peer, for the administrator to confirm. */
public final class PeerCertificate {
  private PeerCertificate() {}

  /**
   * Connects to the host's port 8006 for the TLS handshake only.
   *
   * @throws IOException if it does not respond
   */
  public static Fingerprint fingerprintOf(String host) throws IOException, InterruptedException {
    return PeerClient.learn(host);
  }
}
