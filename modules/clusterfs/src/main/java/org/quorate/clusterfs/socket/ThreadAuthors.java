package org.quorate.clusterfs.socket;

import org.quorate.model.UserId;

/** Lets threads of other programs announce the user on whose behalf they change files. */
public interface ThreadAuthors {
  /**
   * Attributes this thread's changes to the user until the result is closed.
   *
   * @param thread its kernel thread ID, in this daemon's PID namespace
   */
  Announced announce(long thread, UserId user);

  /** An active announcement. */
  interface Announced extends AutoCloseable {
    @Override
    void close();
  }
}
