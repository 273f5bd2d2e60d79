package org.quorate.cluster.membership;

import java.io.IOException;

/** Issues this node's certificate from the cluster's CA and starts to use it. */
@FunctionalInterface
public interface CertificateIssuer {
  void make() throws IOException;
}
