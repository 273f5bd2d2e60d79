package org.quorate.storage;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** The states of one volume to which it can go back, as its storage keeps them. */
public interface VolumeSnapshots {
  /**
   * Whether they are inside the volume: while a guest uses it, its QEMU takes and deletes them. All
   * others are taken here, also of a volume in use to which nothing is written at that moment.
   */
  default boolean inside() {
    return false;
  }

  /** Whether newer ones are still there after the volume went back, so that it can return. */
  default boolean keepsNewer() {
    return true;
  }

  /**
   * A snapshot's content as a raw image. Closing it undoes what made it readable.
   *
   * @param address as {@link Storage#address}; open it read-only
   * @param size the volume's size when the snapshot was taken
   */
  record RawImage(String address, DiskSize size, Closeable release) implements Closeable {
    @Override
    public void close() throws IOException {
      release.close();
    }
  }

  /**
   * Makes an existing snapshot readable on this node.
   *
   * @return empty when snapshots are {@link #inside} the volume
   */
  default Optional<RawImage> open(String name) throws IOException, InterruptedException {
    return Optional.empty();
  }

  boolean has(String name) throws IOException, InterruptedException;

  /** Those that have to be deleted before the volume can go back to one that it has. */
  default List<String> inTheWay(String name) throws IOException, InterruptedException {
    return List.of();
  }

  /**
   * Keeps the volume as it is.
   *
   * @throws IOException also when it has one of that name
   */
  void take(String name) throws IOException, InterruptedException;

  void delete(String name) throws IOException, InterruptedException;

  /** Puts a volume that nobody uses back; one that this fails for is as it was. */
  void rollback(String name) throws IOException, InterruptedException;
}
