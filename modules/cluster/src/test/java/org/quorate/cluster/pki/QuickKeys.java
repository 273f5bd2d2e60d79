package org.quorate.cluster.pki;

import java.nio.file.Path;

/** For tests to which the size of a key does not matter: the real sizes take seconds. */
final class QuickKeys {
  static final int BITS = 1024;

  private QuickKeys() {}

  static ClusterKeys in(Path etcPve) {
    return new ClusterKeys(etcPve, _ -> KeyPairs.rsa(BITS));
  }
}
