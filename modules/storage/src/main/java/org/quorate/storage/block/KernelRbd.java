package org.quorate.storage.block;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.quorate.storage.MountSource;
import tools.jackson.databind.JsonNode;

/**
 * A container's RBD image, mapped by the kernel (rbd(8)). Each mapping has a client of its own, so
 * that blocklisting one does not cut off the host's other containers.
 *
 * @param location {@code POOL/NAMESPACE}
 */
record KernelRbd(RbdPool pool, String location, String image, Optional<String> snapshot)
    implements MountSource.RbdImage {
  @Override
  public String name() {
    return location + "/" + image + "@" + snapshot.orElse("-");
  }

  @Override
  public Path map(boolean writable) throws IOException {
    List<String> options = new ArrayList<>(List.of("--image", image, "--options", "noshare"));
    snapshot.ifPresent(name -> options.addAll(List.of("--snap", name)));
    options.add(writable ? "--exclusive" : "--read-only");
    String device = pool.rbd(List.of("map"), options.toArray(String[]::new)).strip();
    if (!device.matches("/dev/rbd[0-9]+")) {
      throw new IOException("'rbd map' did not name a device for image '" + image + "'");
    }
    return Path.of(device);
  }

  private JsonNode locks() throws IOException {
    return pool.json(List.of("lock", "ls"), "--image", image);
  }

  @Override
  public boolean isLocked() throws IOException {
    return !locks().isEmpty();
  }

  @Override
  public void breakLock() throws IOException {
    for (JsonNode lock : locks()) {
      String id = lock.path("id").asString("");
      if (id.startsWith("auto ")) { // the others are advisory locks of an administrator
        // With --image, the positional arguments are the lock and its owner.
        pool.rbd(List.of("lock", "rm"), "--image", image, id, lock.path("locker").asString(""));
      }
    }
  }
}
