package org.quorate.access.acl;

import java.util.function.Predicate;
import org.quorate.access.users.UserEntry;
import org.quorate.access.users.UserFile;
import org.quorate.model.Message;
import org.quorate.model.Refused;

/**
 * How many permissions a limited account may grant. The size of user.cfg does not bound them: one
 * line gives each of its roles to each of its holders, and each pair is a row of the list.
 */
public final class AclLimits {
  /** Far more than a guest, storage or pool is shared with; groups serve larger numbers. */
  private static final int MAX_PER_PATH = 1000;

  /** Five for each of 10,000 users; their list takes some 20 MB of memory. */
  private static final int MAX_TOTAL = 50_000;

  private AclLimits() {}

  /**
   * Refuses a grant that adds permissions beyond a limit.
   *
   * @throws Refused naming the limit
   */
  public static void require(Grantor grantor, String path, UserFile before, UserFile after) {
    if (!grantor.managesPath() && exceeds(MAX_PER_PATH, before, after, path::equals)) {
      throw new Refused(
          Message.of(
              "access.acl-path-limit",
              "'{path}' would exceed the limit of {max} permissions: grant the roles to a group",
              path,
              MAX_PER_PATH));
    }
    if (!grantor.administrator() && exceeds(MAX_TOTAL, before, after, any -> true)) {
      throw new Refused(
          Message.of(
              "access.acl-limit",
              "the cluster would exceed the limit of {max} permissions: ask an administrator",
              MAX_TOTAL));
    }
  }

  private static boolean exceeds(int max, UserFile before, UserFile after, Predicate<String> on) {
    return count(after, on) > Math.max(max, count(before, on));
  }

  private static long count(UserFile file, Predicate<String> on) {
    return file.all(UserEntry.Acl.class).stream()
        .filter(acl -> on.test(acl.path()))
        .mapToLong(acl -> (long) acl.holders().size() * acl.roles().size())
        .sum();
  }
}
