package org.quorate.datastore;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.quorate.linux.process.MountEntry;
import org.quorate.model.Message;
import org.quorate.model.io.ExplainedIOException;

/** Whether a writer has to distrust the kernel's cached file names. */
final class ClientCache {
  private ClientCache() {}

  /** True unless the file system is known to be local. Refuses a mount that never revalidates. */
  static boolean needsRevalidation(Path root) throws IOException {
    if (isLocal(root)) {
      return false;
    }
    requireCloseToOpen(root);
    return true;
  }

  private static boolean isLocal(Path root) {
    try {
      return MountEntry.isLocal(Files.getFileStore(root).type());
    } catch (IOException unknown) {
      return false;
    }
  }

  static void requireCloseToOpen(Path root) throws IOException {
    requireCloseToOpen(root.toRealPath().toString(), MountEntry.of(Path.of("/proc/self")));
  }

  static void requireCloseToOpen(String path, List<MountEntry> mounts) throws IOException {
    Optional<MountEntry> innermost =
        mounts.stream()
            .filter(mount -> path.startsWith(mount.point() + "/") || path.equals(mount.point()))
            .reduce((earlier, later) ->
                later.point().length() >= earlier.point().length() ? later : earlier);
    if (innermost.isPresent() && innermost.get().options().contains("nocto")) {
      throw new ExplainedIOException(
          Message.of(
              "datastore.nocto",
              "'{path}' is mounted with 'nocto', which hides other nodes' changes to a datastore: mount it without that option",
              innermost.get().point()));
    }
  }
}
