package org.quorate.container.rootfs;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** A POSIX access control list (acl(5)). */
record Acl(List<Entry> entries) {
  static final int ALL = 7;

  /**
   * One line of the list.
   *
   * @param tag the first letter of user, group, mask or other
   * @param qualifier empty unless the entry names a user or a group
   */
  record Entry(char tag, String qualifier, int permissions) {
    boolean isNamed() {
      return !qualifier.isEmpty();
    }

    String text() {
      return tag
          + ":"
          + qualifier
          + ":"
          + ((permissions & 4) == 0 ? '-' : 'r')
          + ((permissions & 2) == 0 ? '-' : 'w')
          + ((permissions & 1) == 0 ? '-' : 'x');
    }
  }

  /**
   * Removes named entries. An entry can deny access, so those that apply in its place are reduced
   * to what it granted: the groups and others for a user, and others for a group.
   */
  Acl without(Predicate<Entry> removed) {
    int mask = permissions('m', ALL);
    int groups =
        entries.stream()
            .filter(removed)
            .filter(entry -> entry.tag() == 'u')
            .mapToInt(Entry::permissions)
            .reduce(ALL, (a, b) -> a & b);
    int others =
        entries.stream()
            .filter(removed)
            .mapToInt(entry -> entry.permissions() & mask)
            .reduce(ALL, (a, b) -> a & b);
    return new Acl(
        entries.stream()
            .filter(removed.negate())
            .map(entry ->
                switch (entry.tag()) {
                  case 'g' -> new Entry('g', entry.qualifier(), entry.permissions() & groups);
                  case 'o' -> new Entry('o', "", entry.permissions() & others);
                  default -> entry;
                })
            .toList());
  }

  /** The bits that a file's mode may keep without granting more than this list. */
  int modeLimit() {
    Acl plain = without(Entry::isNamed);
    return 07700
        | ((plain.permissions('g', 0) & permissions('m', ALL)) << 3)
        | plain.permissions('o', 0);
  }

  String text() {
    return entries.stream().map(Entry::text).collect(Collectors.joining(","));
  }

  private int permissions(char tag, int absent) {
    return entries.stream()
        .filter(entry -> entry.tag() == tag && !entry.isNamed())
        .mapToInt(Entry::permissions)
        .findFirst()
        .orElse(absent);
  }
}
