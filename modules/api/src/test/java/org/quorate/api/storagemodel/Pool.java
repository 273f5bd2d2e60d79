package org.quorate.api.storagemodel;

import java.io.IOException;
import java.util.Map;

/**
 * The place where a storage keeps its volumes, accessed without the product's code. Storages that
 * are aliases of each other have the same pool.
 */
interface Pool extends Space, AutoCloseable {
  /** The storage's type and options for storage.cfg, with {@code %s} for its id. */
  String definition();

  /** Every volume by its name, without snapshots. */
  Map<String, Content> read() throws IOException;

  /** Saved memory and cloud-init drives are large, and the model does not know their content. */
  static boolean isDisk(String name) {
    return !name.contains("-state-") && !name.contains("-cloudinit");
  }

  /** The path of the volume, or else its name in the storage. */
  default String location(String name) {
    return name;
  }

  /** Writes to a volume that no QEMU has open. */
  void write(String name, Content.Write write) throws IOException;

  /** Removes a volume without the product's knowledge. */
  void remove(String name) throws IOException;

  @Override
  void close() throws IOException;
}
