package org.quorate.storage.block;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.quorate.storage.DiskSize;
import org.quorate.storage.VolumeSnapshots;
import tools.jackson.databind.JsonNode;

/** Snapshots of an RBD image. */
final class RbdSnapshots implements VolumeSnapshots {
  private final RbdPool pool;
  private final String image;

  RbdSnapshots(RbdPool pool, String image) {
    this.pool = pool;
    this.image = image;
  }

  /** The rbd(8) entry of a snapshot; empty if it does not exist. */
  Optional<JsonNode> find(String name) throws IOException {
    for (JsonNode snapshot : pool.json(List.of("snap", "ls"), "--image", image)) {
      if (snapshot.path("name").asString("").equals(name)) {
        return Optional.of(snapshot);
      }
    }
    return Optional.empty();
  }

  @Override
  public boolean has(String name) throws IOException {
    return find(name).isPresent();
  }

  @Override
  public Optional<RawImage> open(String name) throws IOException {
    JsonNode snapshot = find(name).orElseThrow(() -> Pool.noSnapshot(image, name));
    DiskSize size = new DiskSize(snapshot.path("size").asLong(0));
    return Optional.of(new RawImage(pool.address(image + "@" + name), size, () -> {}));
  }

  @Override
  public void take(String name) throws IOException {
    pool.rbd(List.of("snap", "create"), "--image", image, "--snap", name, "--no-progress");
  }

  @Override
  public void delete(String name) throws IOException {
    runToEnd("rm", name);
  }

  @Override
  public void rollback(String name) throws IOException {
    runToEnd("rollback", name);
  }

  private void runToEnd(String action, String name) throws IOException {
    pool.rbdToEnd(List.of("snap", action), "--image", image, "--snap", name, "--no-progress");
  }
}
