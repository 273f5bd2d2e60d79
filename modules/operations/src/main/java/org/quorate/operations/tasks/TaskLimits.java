package org.quorate.operations.tasks;

import java.util.Collection;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.Upid;
import org.quorate.model.UserId;

/**
 * How many tasks may run on a node. root@pam, as whom HA, jobs and commands work, has a quota of
 * its own that nobody else can use up, not even its API tokens.
 */
public final class TaskLimits {
  /** Far above normal use; a looping client is refused before it exhausts the host. */
  public static final int MAX_OF_ROOT = 200;

  /**
   * With the user's tokens. Above the 64 workers of a bulk action and Terraform's default of 10.
   */
  static final int MAX_PER_USER = 100;

  /** Of all but root@pam together; each task is a platform thread. */
  static final int MAX_OF_USERS = 400;

  private TaskLimits() {}

  /**
   * Refuses one more task of {@code caller} when a limit is reached.
   *
   * @throws Refused naming the limit
   */
  static void requireRoom(NodeName node, Collection<Upid> running, UserId caller) {
    String root = UserId.ROOT.toString();
    long ofRoot = running.stream().filter(task -> task.user().equals(root)).count();
    if (caller.equals(UserId.ROOT)) {
      require(node, ofRoot, MAX_OF_ROOT, Message.verbatim(root));
      return;
    }
    UserId user = caller.owner();
    long own =
        running.stream().map(Upid::user).filter(id -> !id.equals(root) && user.owns(id)).count();
    require(node, own, MAX_PER_USER, Message.of("task.of-user", "user '{user}'", user));
    require(
        node, running.size() - ofRoot, MAX_OF_USERS, Message.of("task.of-all-users", "all users"));
  }

  private static void require(NodeName node, long running, int limit, Message whose) {
    if (running >= limit) {
      throw new Refused(
          Message.of(
              "task.limit",
              "{limit} tasks of {whose} are running on {node}, which is the limit: wait until some have finished",
              limit,
              whose,
              node));
    }
  }
}
