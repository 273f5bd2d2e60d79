package org.quorate.model.tree;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Whether the cluster file system is mounted. While it is not, {@code /etc/pve} is an empty
 * directory, and a missing file says nothing about the cluster's configuration.
 */
public final class Mount {
  /** A virtual file that the cluster file system always has. */
  private static final String MARKER = ".version";

  private Mount() {}

  /** Whether the cluster file system is mounted at this directory. */
  public static boolean isAt(Path root) {
    return Files.exists(root.resolve(MARKER));
  }

  /**
   * Call after a file or directory was not found, before treating it as absent. Paths outside
   * {@code /etc/pve}, such as a copy of it, need no mount.
   *
   * @throws IOException if the path is in {@code /etc/pve} and that is not mounted
   */
  public static void confirmAbsent(Path path) throws IOException {
    confirmAbsent(Tree.ETC_PVE, path);
  }

  static void confirmAbsent(Path root, Path path) throws IOException {
    if (path.startsWith(root) && !isAt(root)) {
      throw new IOException(root + " is not mounted: see 'systemctl status quorate-clusterfs'");
    }
  }
}
