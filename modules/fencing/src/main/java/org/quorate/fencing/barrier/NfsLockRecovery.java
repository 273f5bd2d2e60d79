package org.quorate.fencing.barrier;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.quorate.model.io.DurableFile;
import org.quorate.model.io.ReadLimit;

/**
 * Lets the kernel take lost NFSv4 locks again while guests are held. A VM cannot drop its image
 * locks while the server is unreachable, and once they have expired, all its I/O would fail. HA
 * itself decides whether it may continue. Source: {@code nfs.recover_lost_locks} in the kernel's
 * admin-guide/kernel-parameters. For one thread.
 */
public final class NfsLockRecovery {
  public static final Path PARAMETER = Path.of("/sys/module/nfs/parameters/recover_lost_locks");

  /** An idle client notices the loss only at its next renewal, after TCP's back-off. */
  static final long LINGER_MS = 300_000;

  private final Path parameter;
  private final Path changed;

  /** When a guest was last held, or this daemon started. */
  private long heldMs;

  /**
   * @param changed exists while the administrator's setting is overridden
   */
  public NfsLockRecovery(Path parameter, Path changed, long nowMs) {
    this.parameter = parameter;
    this.changed = changed;
    this.heldMs = nowMs;
  }

  /** Call every few seconds. */
  public void follow(boolean holding, long nowMs) throws IOException {
    if (holding) {
      heldMs = nowMs;
      if (Files.exists(parameter) && ReadLimit.DEFAULT.readString(parameter).startsWith("N")) {
        DurableFile.writeUnsynced(changed, "");
        Files.writeString(parameter, "Y");
      }
    } else if (nowMs - heldMs >= LINGER_MS && Files.exists(changed)) {
      if (Files.exists(parameter)) {
        Files.writeString(parameter, "N");
      }
      Files.delete(changed);
    }
  }
}
