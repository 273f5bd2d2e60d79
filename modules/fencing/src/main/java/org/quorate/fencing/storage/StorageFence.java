package org.quorate.fencing.storage;

import java.io.IOException;
import java.util.Set;

/**
 * A storage that can be told to refuse a node. What it answers is proof only after it was asked
 * again.
 */
public interface StorageFence {
  /**
   * Does what has to stand before a node is lost; asked every few seconds.
   *
   * @return false when this host is refused
   */
  default boolean prepare() throws IOException {
    return true;
  }

  /**
   * From its return on nothing on the node writes to these volumes, nor to others of the storage.
   *
   * @param node the host's name
   * @param volumes of its guests
   * @throws IOException when it is not known whether that is so
   */
  void refuse(String node, Set<String> volumes) throws IOException;

  /**
   * The node's power is off: frees what it left open now instead of after the storage's own time
   * limits.
   *
   * @param node the host's name
   */
  default void release(String node) throws IOException {}

  /** Whether the storage refuses the node, by what it says itself. */
  boolean refuses(String node) throws IOException;

  /** Whether the storage refuses this host. */
  boolean refusesThisHost() throws IOException;

  /** Lets this host write again; call it when what ran here is gone. */
  void readmitThisHost() throws IOException;
}
