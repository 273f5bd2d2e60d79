package org.quorate.operations.tasks;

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
}
