package org.quorate.operations.tasks;

import java.time.Duration;
import java.util.Set;
import org.quorate.model.Upid;
import org.quorate.model.UserId;

/**
 * Long-running work, which gets a UPID immediately, and a log and result that can be read later.
 */
@FunctionalInterface
public interface Tasks {
  /**
   * Starts the body on a thread of its own.
   *
   * @param type {@code qmstart}, {@code hastart}, … as Proxmox VE names them
   * @param id what it works on, may be empty
   * @return the task's id; the body may still have to begin
   */
  Upid start(String type, String id, UserId user, TaskBody body);

  /**
   * Waits until the tasks of these types that now work on {@code id} have ended, or for the limit.
   * The default suits tasks that end before {@link #start} returns.
   */
  default void awaitEnd(Set<String> types, String id, Duration limit) throws InterruptedException {}
}
