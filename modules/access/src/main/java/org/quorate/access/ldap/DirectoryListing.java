package org.quorate.access.ldap;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The users and groups of a directory.
 *
 * @param users by name, with their properties: {@code email}, {@code firstname}, …
 * @param groups the names of their members
 * @param skipped one message for each entry that could not be imported
 */
public record DirectoryListing(
    Map<String, Map<String, String>> users, Map<String, Set<String>> groups, List<String> skipped) {
  /** The user properties that a directory can supply, besides the name. */
  static final List<String> PROPERTIES =
      List.of("enable", "expire", "firstname", "lastname", "email", "comment", "keys");
}
