package org.quorate.fencing.storage;

import java.io.IOException;
import java.util.Set;

/** A storage that can fence a node. Its response counts as proof only after a read-back. */
public interface StorageFence {
  /**
   * Performs the setup that must exist before a node fails; called every few seconds.
   *
   * @return false if this host is fenced
   */
  default boolean prepare() throws IOException {
    return true;
  }

  /**
   * Fences the node. Once this returns, the node cannot write to these volumes or any other on the
   * storage.
   *
   * @param node the host's name
   * @param volumes of its guests
   * @throws IOException if the outcome is unknown
   */
  void refuse(String node, Set<String> volumes) throws IOException;

  /** Whether the storage itself reports the node as fenced. */
  boolean refuses(String node) throws IOException;

  /** Whether the storage has fenced this host. */
  boolean refusesThisHost() throws IOException;

  /** Lets this host write again; call only after its earlier guest processes are gone. */
  void readmitThisHost() throws IOException;
}
