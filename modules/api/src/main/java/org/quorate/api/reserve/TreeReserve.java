package org.quorate.api.reserve;

import java.util.Set;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.model.kernel.FileSystemSpace;

/**
 * Keeps the last quarter of /etc/pve from guest configurations: HA must always be able to write.
 */
final class TreeReserve {
  /** A quarter of the cluster file system's 128 MiB. */
  private static final long RESERVED_BYTES = 32L << 20;

  /** A quarter of its 262,144 files and directories. */
  private static final long RESERVED_FILES = 64L << 10;

  private static final String GUESTS = "/nodes/{node}/qemu";
  private static final String GUEST = GUESTS + "/{vmid}";

  /** The methods that create a guest configuration, or can add more than a few lines to one. */
  private static final Set<String> GROWING =
      Set.of(
          "POST " + GUESTS,
          "POST " + GUEST + "/clone",
          "POST " + GUEST + "/config",
          "PUT " + GUEST + "/config",
          "POST " + GUEST + "/snapshot",
          "PUT " + GUEST + "/snapshot/{snapname}/config",
          "POST " + GUEST + "/snapshot/{snapname}/rollback");

  /** The parameters of a configuration change that set nothing. */
  private static final Set<String> REMOVING =
      Set.of("delete", "revert", "digest", "force", "background_delay");

  private TreeReserve() {}

  /** Whether the call needs free space outside the reserve. */
  static boolean applies(Method method, Call call) {
    if (call.isRoot() || !GROWING.contains(method.verb() + " " + method.path())) {
      return false;
    }
    return !method.path().equals(GUEST + "/config") || !REMOVING.containsAll(call.all().keySet());
  }

  /**
   * Refuses when only the reserve is left.
   *
   * @throws ApiException naming what is used up
   */
  static void require(FileSystemSpace space) {
    if (space.freeBytes() < RESERVED_BYTES) {
      throw full(
          "%d of its %d MiB"
              .formatted((space.bytes() - space.freeBytes()) >> 20, space.bytes() >> 20));
    }
    // Some file systems report no number of files.
    if (space.files() > 0 && space.freeFiles() < RESERVED_FILES) {
      throw full("%d of its %d files".formatted(space.files() - space.freeFiles(), space.files()));
    }
  }

  private static ApiException full(String used) {
    return ApiException.failed(
        "cannot create or extend a guest configuration: /etc/pve uses "
            + used
            + ", and the rest is reserved for root@pam and HA. Delete unused guests, snapshots or"
            + " long options.");
  }
}
