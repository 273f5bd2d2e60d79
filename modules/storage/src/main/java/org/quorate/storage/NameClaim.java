package org.quorate.storage;

import java.io.IOException;

/**
 * Receives the ID of a new volume while nothing has that name, so that it can be recorded before
 * the volume exists. If another node takes the name first, the next call replaces this one.
 */
@FunctionalInterface
public interface NameClaim {
  /** Accepts every name and records none. */
  NameClaim ANY = _ -> true;

  /**
   * The storage may be locked during this call.
   *
   * @param volume without the prefix of a linked clone
   * @return false if the volume must have another name
   */
  boolean claim(VolumeId volume) throws IOException;
}
