package org.quorate.access.users;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;

/** Paths in the permission tree: {@code /}, {@code /vms/100}. */
public final class AccessPath {
  private static final Pattern FORM = Pattern.compile("/|(/[^\\s:/,\\p{Cntrl}]{1,128}){1,8}");

  /** The paths of objects to which privileges can apply. */
  private static final Pattern KNOWN =
      Pattern.compile(
          "/|/access(/groups(/[^/]+)?|/realm(/[^/]+)?)?|/nodes(/[^/]+)?|/pool(/[^/]+){0,3}"
              + "|/storage(/[^/]+)?|/vms(/[1-9][0-9]{2,8})?|/sdn(/[^/]+){0,4}"
              + "|/mapping(/[^/]+){0,2}");

  private AccessPath() {}

  /**
   * The path without doubled or trailing slashes.
   *
   * @throws InvalidInput when it is not a valid path
   */
  public static String normal(String text) {
    String path = text.replaceAll("/+", "/");
    path = path.length() > 1 && path.endsWith("/") ? path.substring(0, path.length() - 1) : path;
    if (!FORM.matcher(path).matches()) {
      throw new InvalidInput(
          Message.of("access.path-invalid", "'{path}' is not a valid ACL path", Quoted.of(text)));
    }
    return path;
  }

  /**
   * As {@link #normal}, for a path on which privileges are to be granted.
   *
   * @throws InvalidInput when no object can have that path
   */
  public static String known(String text) {
    String path = normal(text);
    if (!KNOWN.matcher(path).matches()) {
      throw new InvalidInput(
          Message.of(
              "access.path-unknown",
              "unknown ACL path '{path}': use /, /vms/ID, /nodes/NAME, /storage/ID, /pool/NAME, /access/groups/NAME, /access/realm/NAME, /sdn/... or /mapping/...",
              Quoted.of(text)));
    }
    return path;
  }

  /** From the root down to the path itself. */
  static List<String> levels(String path) {
    List<String> levels = new ArrayList<>(List.of("/"));
    for (int slash = path.indexOf('/', 1); slash > 0; slash = path.indexOf('/', slash + 1)) {
      levels.add(path.substring(0, slash));
    }
    if (path.length() > 1) {
      levels.add(path);
    }
    return levels;
  }
}
