package org.quorate.cluster.acme.challenge;

import java.io.IOException;
import org.quorate.model.Progress;

/** Changes TXT records. Other values of the same name must stay. */
interface DnsProvider {
  enum Change {
    ADD,
    REMOVE
  }

  /**
   * Returns within a time limit; after a failure, the change may have been made.
   *
   * @param name without a final dot
   */
  void apply(Change change, String name, String value, Progress log)
      throws IOException, InterruptedException;
}
