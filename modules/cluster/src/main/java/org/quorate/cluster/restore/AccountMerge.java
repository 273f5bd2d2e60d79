package org.quorate.cluster.restore;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Keeps revoked credentials out of a restored file of users, passwords, tokens or second factors.
 */
@FunctionalInterface
public interface AccountMerge {
  /** Reads a present file by its path below /etc/pve. */
  @FunctionalInterface
  interface Present {
    Optional<String> read(String path) throws IOException;
  }

  /**
   * The text to write instead of the saved one.
   *
   * @param sameCluster whether the present files are later versions of the saved ones
   * @param notes receives what is not restored
   */
  String text(String path, String saved, Present files, boolean sameCluster, List<String> notes)
      throws IOException;
}
