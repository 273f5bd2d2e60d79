package org.quorate.lab.nemesis;

import org.quorate.lab.history.Operation.Result;

/** Maps a system call's return value to the outcome that the client knows. */
final class Ending {
  private static final int EIO = 5;
  private static final int EBUSY = 16;

  /** The kernel's error for a request that was pending when the daemon died. */
  private static final int ECONNABORTED = 103;

  private Ending() {}

  /** EIO and EBUSY mean an unknown outcome; every other error means not done. */
  static Result of(long returned) {
    if (returned >= 0) {
      return Result.OK;
    }
    return switch ((int) -returned) {
      case EIO, EBUSY, ECONNABORTED -> Result.UNKNOWN;
      default -> Result.NOT_DONE;
    };
  }
}
