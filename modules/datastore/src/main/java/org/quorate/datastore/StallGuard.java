package org.quorate.datastore;

import java.io.IOException;

/** Runs an access to a datastore so that its caller can give up when the file system hangs. */
public interface StallGuard {
  /** Runs it on the caller's thread. */
  StallGuard NONE = Access::run;

  /** One access, which may still be running when {@link #call} has thrown. */
  @FunctionalInterface
  interface Access<T> {
    T run() throws IOException;
  }

  /** Throws what the access throws, or gives it up. */
  <T> T call(Access<T> access) throws IOException;

  /** An {@link Access} without a result. */
  @FunctionalInterface
  interface Change {
    void run() throws IOException;
  }

  default void run(Change change) throws IOException {
    var unused =
        call(() -> {
          change.run();
          return true;
        });
  }

  /** Runs a cleanup once every access that was given up has ended. */
  default void release(Runnable cleanup) {
    cleanup.run();
  }
}
