package org.quorate.storage;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** The snapshots of one volume, as its storage implements them. */
public interface VolumeSnapshots {
  /**
   * Whether snapshots are internal to the image, so that a running guest's QEMU creates and deletes
   * them. All others are created here, also for a volume in use while its writes are paused.
   */
  default boolean inside() {
    return false;
  }

  /** Whether newer snapshots survive a rollback, so that the volume can return to them. */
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

  /** The snapshots that must be deleted before a rollback to the given existing one. */
  default List<String> inTheWay(String name) throws IOException, InterruptedException {
    return List.of();
  }

  /** The paths of nested btrfs subvolumes with content that the snapshot shows as empty. */
  default List<String> emptiedByRollback(String name) throws IOException {
    return List.of();
  }

  /**
   * Creates a snapshot.
   *
   * @throws IOException also when a snapshot of that name exists
   */
  void take(String name) throws IOException, InterruptedException;

  void delete(String name) throws IOException, InterruptedException;

  /** Rolls back a volume that is not in use; on failure the volume is unchanged. */
  void rollback(String name) throws IOException, InterruptedException;
}
