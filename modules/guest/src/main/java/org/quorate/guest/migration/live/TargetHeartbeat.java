package org.quorate.guest.migration.live;

import java.io.IOException;
import java.time.Duration;
import org.quorate.guest.migration.Migration;
import org.quorate.guest.migration.OutgoingState;
import org.quorate.guest.migration.nodes.TargetNode;
import org.quorate.model.Refused;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells the target of a migration again and again that its source goes on. */
final class TargetHeartbeat {
  private static final Duration TELL_EVERY = Duration.ofSeconds(3);
  private static final Logger log = LoggerFactory.getLogger(TargetHeartbeat.class);

  private final TargetNode target;
  private final Migration migration;

  /** Whether it is told; from the target's first answer to the end of its part. */
  private volatile boolean telling;

  /** When the last word was sent that the target answered. */
  private volatile long toldMs;

  TargetHeartbeat(TargetNode target, Migration migration) {
    this.target = target;
    this.migration = migration;
  }

  static long now() {
    return System.nanoTime() / 1_000_000;
  }

  /**
   * @param askedMs when the target was asked what it has answered now
   */
  void begin(long askedMs) {
    toldMs = askedMs;
    telling = true;
    Thread.ofVirtual().name("migration-" + migration.vmid()).start(this::tell);
  }

  void end() {
    telling = false;
  }

  private void tell() {
    while (telling) {
      try {
        Thread.sleep(TELL_EVERY);
        if (telling) {
          tellOnce();
        }
      } catch (InterruptedException | Refused over) {
        telling = false;
      } catch (IOException again) {
        log.debug("VM {}: {}", migration.vmid(), again.getMessage());
      }
    }
  }

  private void tellOnce() throws IOException {
    long began = now();
    target.tell(migration);
    toldMs = began;
  }

  /**
   * Whether the target has been silent for too long.
   *
   * @param standsStill whether the guest waits for it
   */
  boolean isSilent(boolean standsStill) {
    return OutgoingState.silent(toldMs, now(), standsStill);
  }

  /** Makes sure that it is there for the commit. */
  void requireFresh() throws IOException {
    if (!OutgoingState.mayCommit(toldMs, now())) {
      tellOnce();
    }
  }
}
