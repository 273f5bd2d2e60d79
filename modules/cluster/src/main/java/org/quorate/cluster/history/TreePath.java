package org.quorate.cluster.history;

import java.util.Set;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;

/**
 * Normalizes a path as users type it: with or without /etc/pve, and through the links in its root.
 */
public final class TreePath {
  private static final String MOUNT = "/etc/pve/";

  /** Links in the root that lead into the node's own directory. */
  private static final Set<String> OWN_DIRECTORIES = Set.of("qemu-server", "lxc", "openvz");

  private TreePath() {}

  /**
   * The path below /etc/pve with links resolved.
   *
   * @throws Refused if it is not a valid path
   */
  public static String of(String typed, NodeName me) {
    String path = typed.startsWith(MOUNT) ? typed.substring(MOUNT.length()) : typed;
    while (path.endsWith("/")) {
      path = path.substring(0, path.length() - 1);
    }
    for (String name : path.split("/", -1)) {
      if (name.isEmpty() || name.equals(".") || name.equals("..")) {
        throw Refused.parameter(
            "path",
            Message.of(
                "history.invalid-path",
                "'{path}' is not a file in /etc/pve, such as storage.cfg",
                Quoted.of(typed)));
      }
    }
    String first = path.split("/", 2)[0];
    if (first.equals("local")) {
      return "nodes/" + me + path.substring(first.length());
    }
    return OWN_DIRECTORIES.contains(first) ? "nodes/" + me + "/" + path : path;
  }
}
