package org.quorate.access.ldap;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Whom a directory knows.
 *
 * @param users by their names, with what it says of them: {@code email}, {@code firstname}, …
 * @param groups the names of their members
 * @param skipped what could not be taken, a sentence each
 */
public record DirectoryListing(
    Map<String, Map<String, String>> users, Map<String, Set<String>> groups, List<String> skipped) {
  /** What a directory can say of a user, besides his name. */
  static final List<String> PROPERTIES =
      List.of("enable", "expire", "firstname", "lastname", "email", "comment", "keys");
}
